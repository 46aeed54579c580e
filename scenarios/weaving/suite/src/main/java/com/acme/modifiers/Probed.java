package com.acme.modifiers;

import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import java.util.List;

/** A pool whose members are probed. */
public final class Probed {
    /** The interface of the pool's members. */
    public interface Server {
        String name();

        @Probe(interval = 100, fall = 1)
        boolean isHealthy();
    }

    private final List<Server> servers;

    @Redundant(from = "servers")
    @SuppressWarnings("NullAway.Init") // set by Reknit
    @Idempotent
    private Server server;

    public Probed(List<Server> servers) {
        this.servers = servers;
    }

    /** Returns the name of the member that answers. */
    public String name() {
        return server.name();
    }
}
