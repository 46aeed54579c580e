package dev.reknit.workflow.internal.values;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/**
 * The exceptions that count as bugs in a workflow without {@code failOn}. The list is released behaviour, and must not
 * change.
 */
public final class ProgrammingErrors {
    private static final List<Class<?>> TYPES = List.of(
            NullPointerException.class,
            ClassCastException.class,
            IndexOutOfBoundsException.class,
            ArithmeticException.class,
            ArrayStoreException.class,
            NegativeArraySizeException.class,
            NumberFormatException.class,
            UnsupportedOperationException.class,
            ConcurrentModificationException.class,
            NoSuchElementException.class,
            TypeNotPresentException.class,
            EnumConstantNotPresentException.class);

    private static final int MAX_CAUSES = 20;

    private ProgrammingErrors() {}

    public static boolean isWrapper(Throwable failure) {
        return failure instanceof CompletionException
                || failure instanceof ExecutionException
                || failure instanceof InvocationTargetException
                || failure instanceof UndeclaredThrowableException;
    }

    /**
     * Returns whether an exception indicates such a bug. Code catches most of these types on purpose, and throws another
     * exception in their place. So a cause counts only within the JDK's generic wrappers, except for a null pointer or
     * a failed cast, which always counts.
     */
    public static boolean includes(Throwable thrown) {
        boolean isWrappedOnPurpose = false;
        Throwable each = thrown;
        for (int depth = 0; each != null && depth < MAX_CAUSES; depth++, each = each.getCause()) {
            if (isListed(each)
                    && (!isWrappedOnPurpose
                            || each instanceof NullPointerException
                            || each instanceof ClassCastException)) {
                return true;
            }
            isWrappedOnPurpose |= !isWrapper(each);
        }
        return false;
    }

    /** Excludes an application's own subclasses of the listed types, which it throws on purpose. */
    private static boolean isListed(Throwable failure) {
        if (!JdkFields.isPlatform(failure.getClass())
                && !failure.getClass().getPackageName().equals("kotlin")) {
            return false;
        }
        return TYPES.stream().anyMatch(each -> each.isInstance(failure))
                || failure.getClass().getName().equals("java.lang.MatchException");
    }
}
