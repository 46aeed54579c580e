package dev.reknit.runtime.quorum;

/**
 * What a member is asked. Each may arrive late, several times, or never.
 *
 * @param membership the latest that the sender knows
 * @param name of the register, if it is about one
 */
record Request(Step step, Membership membership, String name, Ballot ballot, Value value) {
    enum Step {
        /** Draw an incarnation, if you have none. */
        ENLIST,
        /** Say who you are, and which registers you have. */
        DESCRIBE,
        /** Say what you have accepted. */
        READ,
        /** The same, and promise to accept no lower ballot. */
        PREPARE,
        /** Take this value. */
        ACCEPT
    }

    static Request of(Step step, Membership membership) {
        return new Request(step, membership, "", Ballot.NONE, Value.NONE);
    }
}
