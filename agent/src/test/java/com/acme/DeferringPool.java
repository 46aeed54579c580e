package com.acme;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.util.List;
import java.util.stream.Stream;

/** Has two pools, each with two methods whose results do their work later. */
public final class DeferringPool {
    /** A client. */
    public interface Commands {
        Stream<String> keys();

        Stream<String> values();
    }

    final List<Commands> servers = List.of();

    @Redundant(from = "servers")
    @Idempotent
    Commands reads;

    @Redundant(from = "servers")
    @Idempotent
    Commands writes;

    public static void main(String[] arguments) {}
}
