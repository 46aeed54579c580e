package dev.reknit.samples.mirrorsync.server;

/** A way in which a mirror misbehaves. */
public enum Fault {
    /** Half of the body arrives, then nothing more. */
    STALL("stalled"),

    /** Half of the body arrives, then the connection is reset. */
    RESET("reset the connection"),

    /** The body has the correct length, but one byte is wrong. */
    CORRUPT("sent corrupted bytes"),

    /** Half of the body arrives, then the connection is closed. */
    TRUNCATE("sent too few bytes"),

    /** The answer is 503, with {@code Retry-After: 1}. */
    BUSY("answered 503"),

    /** The mirror dies half-way through a response, which the client sees as a reset. The mirror restarts later. */
    DIE("died"),

    /** The connection is refused because the mirror is down. Only the client counts this fault. */
    REFUSE("refused connections");

    private final String told;

    Fault(String told) {
        this.told = told;
    }

    /** Returns a past-tense phrase that describes this fault, such as "stalled". */
    public String told() {
        return told;
    }
}
