package dev.reknit.weaver.project;

/** The parts of reporting that differ between Maven and Gradle. */
public interface BuildTool {
    /** Logs a problem that does not fail the build. */
    void warn(String line);

    /** Logs a problem that fails the build. */
    void error(String line);

    /** Logs the stack trace of a problem that has been reported. */
    void debug(String line, Throwable cause);

    /** Returns the instruction for adding one of Reknit's artifacts to the project. */
    String howToAdd(String artifact);
}
