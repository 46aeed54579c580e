package com.acme.async;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import java.util.List;

/** Two pools of the same members. */
final class Pools {
    final List<Client> members;

    @Redundant(from = "members")
    @Idempotent
    Client failover;

    @Redundant(from = "members", timeout = 1_000)
    @Idempotent
    Client timed;

    Pools(Client... members) {
        this.members = List.of(members);
    }
}
