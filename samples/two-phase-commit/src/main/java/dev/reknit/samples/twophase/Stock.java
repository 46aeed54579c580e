package dev.reknit.samples.twophase;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import java.util.ArrayList;
import java.util.List;

/** The durable object: the orders for which goods are set aside. */
@Checkpointed(recoverFinals = true)
final class Stock {
    private final List<Integer> reserved = new ArrayList<>();

    @Journaled
    void reserve(int order) {
        reserved.add(order);
    }

    List<Integer> reserved() {
        return List.copyOf(reserved);
    }
}
