package dev.reknit.weaver.model;

import net.bytebuddy.jar.asm.ClassTooLargeException;
import net.bytebuddy.jar.asm.MethodTooLargeException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a class cannot be woven at all: its file is damaged or of an unsupported Java version, or the woven class
 * would exceed a JVM limit. The caller must leave the class unchanged.
 */
public final class ClassFileException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean tooLarge;

    private ClassFileException(String message, boolean tooLarge, @Nullable Throwable cause) {
        super(message, cause);
        this.tooLarge = tooLarge;
    }

    /** Creates the exception for a class that would be too large once woven. */
    public static ClassFileException tooLarge(String what) {
        return new ClassFileException(
                "the class is too large once woven: " + what + "; guard fewer of its methods, or split it", true, null);
    }

    /**
     * Translates a failure of ASM.
     *
     * @param failure the failure to read or write a class file. A {@code VirtualMachineError} is rethrown, except for a
     *     stack overflow, which self-referential constants can cause
     */
    public static ClassFileException of(Throwable failure) {
        if (failure instanceof VirtualMachineError fatal && !(failure instanceof StackOverflowError)) {
            throw fatal;
        }
        if (failure instanceof ClassFileException known) {
            return known;
        }
        return failure instanceof MethodTooLargeException || failure instanceof ClassTooLargeException
                ? tooLarge(String.valueOf(failure.getMessage()))
                : new ClassFileException(
                        "the class file cannot be read: " + failure + "; compile it again, or exclude the class",
                        false,
                        failure);
    }

    /** Whether the original class is valid, but too large once woven. */
    public boolean isTooLarge() {
        return tooLarge;
    }
}
