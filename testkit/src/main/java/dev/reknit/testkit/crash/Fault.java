package dev.reknit.testkit.crash;

/** A failure of a file operation that the process survives. */
public enum Fault {
    /** A device error; a write has no effect. */
    EIO("Input/output error"),

    /** A full disk; a write has no effect. */
    ENOSPC("No space left on device"),

    /** The disk fills up halfway through a write. Other operations fail as with {@link #ENOSPC}. */
    SHORT_WRITE("No space left on device");

    private final String message;

    Fault(String message) {
        this.message = message;
    }

    String message() {
        return message;
    }
}
