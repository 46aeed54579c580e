package dev.reknit.workflow.internal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** The exceptions that indicate a bug in a body or step, rather than a decision to fail. */
final class ProgrammingErrors {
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

    private static final int MAX_WRAPPERS = 20;

    private ProgrammingErrors() {}

    /** Returns the exception that a future, a proxy or reflection has wrapped, or else the exception itself. */
    static Throwable unwrap(Throwable failure) {
        Throwable inner = failure;
        for (int depth = 0; depth < MAX_WRAPPERS && isWrapper(inner) && inner.getCause() != null; depth++) {
            inner = inner.getCause();
        }
        return inner;
    }

    private static boolean isWrapper(Throwable failure) {
        return failure instanceof CompletionException
                || failure instanceof ExecutionException
                || failure instanceof InvocationTargetException
                || failure instanceof UndeclaredThrowableException;
    }

    /** Returns whether an exception indicates such a bug. */
    static boolean includes(Throwable thrown) {
        Throwable failure = unwrap(thrown);
        return TYPES.stream().anyMatch(each -> each.isInstance(failure))
                || failure.getClass().getName().equals("java.lang.MatchException");
    }
}
