package dev.reknit.runtime.internal;

import java.io.File;

/** The conventions of the operating system that runs this JVM. */
public final class OperatingSystem {
    /** Whether paths, open files and shells follow the rules of Windows. */
    public static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private OperatingSystem() {}

    /**
     * On Windows, replaces the backslashes that separate names. A backslash still escapes the special characters that
     * a name can contain there. In a recorded pattern, it is an escape on every system.
     */
    public static String portableGlob(String pattern) {
        return IS_WINDOWS ? pattern.replaceAll("\\\\(?![\\[\\]{},])", "/") : pattern;
    }

    /** Quotes an argument of a command that is suggested to the user, if the system's shell requires it. */
    public static String shellArgument(String text) {
        if (IS_WINDOWS) {
            // Backslashes are literal, except before a quote, which includes the closing one.
            return text.matches("[\\w./:@+=~\\\\-]+")
                    ? text
                    : '"' + text.replaceAll("\\\\+(?=\"|$)", "$0$0").replace("\"", "\"\"") + '"';
        }
        return text.matches("[\\w./:@%+=,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
