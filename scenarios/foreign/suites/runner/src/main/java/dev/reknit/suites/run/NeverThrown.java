package dev.reknit.suites.run;

/** An exception that is never thrown, so that a policy restricted to it never acts. */
public final class NeverThrown extends RuntimeException {
    private static final long serialVersionUID = 1;

    private NeverThrown() {}
}
