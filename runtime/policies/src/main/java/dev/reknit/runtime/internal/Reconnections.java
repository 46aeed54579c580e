package dev.reknit.runtime.internal;

import java.util.regex.Pattern;

/**
 * Recognizes that a JDBC driver has tried to connect again inside a method of a connection or statement. If that
 * fails, the drivers of MySQL and MariaDB throw only the new failure, which looks like a connection that was refused at
 * the start. Only the stack trace tells the two apart. Callers use the result solely to withhold a repetition.
 */
public final class Reconnections {
    private static final int MAX_CAUSES = 20;

    /** The methods that open a connection for the application. */
    private static final Pattern OPEN = Pattern.compile("\\.get(XA|Pooled)?Connection$|Driver\\.connect$");

    /** The JDBC methods that can commit, and the rollback, whose exception often replaces that of a commit. */
    private static final Pattern REQUEST =
            Pattern.compile("(Connection|Statement|\\$Proxy)[^.]*\\.(commit|rollback|setAutoCommit|execute\\w*)$");

    /** Any method of a connection or statement. Drivers and pools also call some while they open a connection. */
    private static final Pattern USE = Pattern.compile("((Connection|Statement)(Impl)?|\\$Proxy\\d+)\\.\\w+$");

    private static final Pattern CONNECT = Pattern.compile("[cC]onnect[^.]*$");

    private Reconnections() {}

    /** Returns whether an {@code SQLException} or one of its causes stems from such an attempt to connect. */
    public static boolean haveCaused(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++, cause = cause.getCause()) {
            if (connectsInsideRequest(cause.getStackTrace())) {
                return true;
            }
        }
        return false;
    }

    private static boolean connectsInsideRequest(StackTraceElement[] frames) {
        boolean connects = false;
        boolean isInUse = false;
        for (StackTraceElement each : frames) {
            String method = each.getClassName() + "." + each.getMethodName();
            if (OPEN.matcher(method).find()) {
                return false;
            }
            if (REQUEST.matcher(method).find()) {
                return connects;
            }
            isInUse |= connects && USE.matcher(method).find();
            connects |= CONNECT.matcher(method).find();
        }
        return isInUse;
    }
}
