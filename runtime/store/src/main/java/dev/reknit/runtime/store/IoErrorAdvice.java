package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;

/** Explains an operating system error, and suggests a remedy. */
final class IoErrorAdvice {
    private IoErrorAdvice() {}

    /** Returns the failure and its remedy, without a final full stop. */
    static String on(Throwable failure) {
        String describe = describe(failure);
        if (failure instanceof RemoteFolder.UnavailableException) {
            return describe; // The exception's message already includes a remedy.
        }
        String known = describe.toLowerCase(Locale.ROOT);
        if (known.contains("no space left") || known.contains("not enough space") || known.contains("quota")) {
            return describe + ". Free some space there";
        }
        if (known.contains("input/output error")) {
            return describe + ". The device is failing: check the system log before you use it again";
        }
        if (known.contains("read-only")) {
            return describe + ". Remount the file system for writing; many go read-only after an error of the device";
        }
        if (failure instanceof AccessDeniedException || known.contains("permission denied")) {
            return describe + ". Permission denied: give the user of this process read and write access to it";
        }
        if (failure instanceof NoSuchFileException) {
            return describe + ". A file or folder has been deleted, or the file system is gone: restore it, or give the"
                    + " store another folder";
        }
        return describe;
    }

    /**
     * Like {@link #on}, for a store that cannot be opened. Also suggests a different folder if this one is not
     * writable, as in a container with a read-only root.
     */
    static String onFolder(Throwable failure) {
        String known = describe(failure).toLowerCase(Locale.ROOT);
        boolean isClosed = known.contains("read-only")
                || failure instanceof AccessDeniedException
                || known.contains("permission denied");
        return on(failure)
                + (isClosed
                        ? ". Or give the store a writable folder (in a container, on a volume):"
                                + " reknit.store.<name>.folder"
                        : "");
    }

    private static String describe(Throwable failure) {
        String message = failure.getMessage();
        if (failure instanceof FileSystemException && !(message == null)) {
            return failure.getClass().getSimpleName() + ": " + message;
        }
        return failure instanceof IOException && message != null ? message : failure.toString();
    }
}
