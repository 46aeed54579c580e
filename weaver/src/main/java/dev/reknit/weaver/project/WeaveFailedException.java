package dev.reknit.weaver.project;

import java.util.List;

/** Thrown when the build must fail. The individual problems have been logged, and no class has been written. */
public final class WeaveFailedException extends Exception {
    private static final long serialVersionUID = 1;

    /** Creates the exception from reasons that include their remedies. */
    public WeaveFailedException(List<String> reasons) {
        super("Reknit wove nothing: " + String.join("; ", reasons));
    }
}
