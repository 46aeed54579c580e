package dev.reknit.runtime.quorum;

/**
 * What a member answers.
 *
 * @param register as it is after the request
 * @param ageMillis for how long the member has had its value
 * @param trouble why it does not count, as the end of a sentence; empty if it does
 */
record Reply(Verdict verdict, Roll roll, Register register, long ageMillis, String trouble) {
    enum Verdict {
        GRANTED,
        /** It knows a higher ballot, or a later membership. */
        OVERTAKEN,
        /** It is not in the sender's membership. */
        STRANGER,
        /** It cannot be read or written. */
        FAILED
    }

    static final Reply SILENCE = failed("it does not answer");

    static Reply of(Verdict verdict, Roll roll) {
        return new Reply(verdict, roll, Register.BLANK, 0, "");
    }

    static Reply stranger(Roll roll, String why) {
        return new Reply(Verdict.STRANGER, roll, Register.BLANK, 0, why);
    }

    static Reply failed(String why) {
        return new Reply(Verdict.FAILED, Roll.EMPTY, Register.BLANK, 0, why);
    }

    boolean isGranted() {
        return verdict == Verdict.GRANTED;
    }
}
