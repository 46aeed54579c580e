package dev.reknit.runtime.quorum;

/**
 * A member's reply to a request.
 *
 * @param register the register's state after the request
 * @param ageMillis how long the member has held the register's value
 * @param trouble why the member cannot vote, as a clause for an error message; empty if it can
 */
record Reply(Verdict verdict, MemberMetadata metadata, Register register, long ageMillis, String trouble) {
    enum Verdict {
        GRANTED,
        /** The member has seen a higher ballot or a newer membership. */
        OVERTAKEN,
        /** The store is not part of the sender's membership. */
        STRANGER,
        /** The store cannot be read or written. */
        FAILED
    }

    static final Reply SILENCE = failed("it does not answer");

    static Reply of(Verdict verdict, MemberMetadata metadata) {
        return new Reply(verdict, metadata, Register.BLANK, 0, "");
    }

    static Reply stranger(MemberMetadata metadata, String why) {
        return new Reply(Verdict.STRANGER, metadata, Register.BLANK, 0, why);
    }

    static Reply failed(String why) {
        return new Reply(Verdict.FAILED, MemberMetadata.EMPTY, Register.BLANK, 0, why);
    }

    boolean isGranted() {
        return verdict == Verdict.GRANTED;
    }
}
