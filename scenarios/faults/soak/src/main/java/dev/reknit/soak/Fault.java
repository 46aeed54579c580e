package dev.reknit.soak;

/** The planned failure of a method body. */
final class Fault extends Exception {
    private static final long serialVersionUID = 1;

    Fault() {
        super("planned", null, false, false);
    }
}
