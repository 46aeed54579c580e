package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.OnDivergence;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Has replicas within one process, which vote on each result. */
@Checkpointed(onDivergence = OnDivergence.REFUSE)
@Redundant(replicas = 3, strategy = Strategy.VOTE)
class Tickets {
    private final List<UUID> issued = new ArrayList<>();

    @Journaled
    UUID issue() {
        UUID ticket = UUID.randomUUID();
        issued.add(ticket);
        return ticket;
    }

    String list() {
        return issued.toString();
    }
}
