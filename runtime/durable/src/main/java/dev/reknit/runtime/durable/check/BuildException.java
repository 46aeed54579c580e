package dev.reknit.runtime.durable.check;

import java.util.Objects;

/** Thrown if the classes of a build cannot be used for a check. */
public final class BuildException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    BuildException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Creates the failure for a class that exists, but cannot be loaded or initialized. */
    public static BuildException notLoaded(String name, LinkageError failure) {
        String remedy = failure instanceof UnsupportedClassVersionError
                ? "Run the check on the application's version of Java."
                : failure instanceof ExceptionInInitializerError
                        ? "Give its static initializer what it needs, such as system properties."
                        : "Add all libraries of the application to the class path, and use its version of Reknit.";
        Throwable reason = failure instanceof ExceptionInInitializerError
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
        return new BuildException("Cannot load " + name + ": " + reason + ". " + remedy, failure);
    }
}
