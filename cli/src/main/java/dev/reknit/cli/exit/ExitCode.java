package dev.reknit.cli.exit;

/** The exit codes of commands, other than 0. */
public final class ExitCode {
    /** The command completed, and found damage or a difference. */
    public static final int FOUND = 1;

    /** The arguments are wrong. */
    public static final int USAGE = 2;

    /** The command failed. */
    public static final int CANNOT = 3;

    private ExitCode() {}
}
