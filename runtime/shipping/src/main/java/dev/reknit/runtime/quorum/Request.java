package dev.reknit.runtime.quorum;

/**
 * A request to a member. It may be delayed, duplicated or lost.
 *
 * @param membership the latest that the sender knows
 * @param name the register's name; empty if the request concerns no register
 */
record Request(Step step, Membership membership, String name, Ballot ballot, Value value) {
    enum Step {
        /** Generates an incarnation for the store unless it has one. */
        ENLIST,
        /** Returns the member's incarnation, membership and register names. */
        DESCRIBE,
        /** Returns the accepted ballot and value. */
        READ,
        /** Paxos phase 1: like {@code READ}, but also promises to accept no lower ballot. */
        PREPARE,
        /** Paxos phase 2: accepts the value. */
        ACCEPT
    }

    static Request of(Step step, Membership membership) {
        return new Request(step, membership, "", Ballot.NONE, Value.NONE);
    }
}
