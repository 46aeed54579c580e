package dev.reknit.workflow.internal;

import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;

/** The exceptions that indicate a bug in a body, rather than its decision to fail. */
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

    private ProgrammingErrors() {}

    /**
     * Returns whether an exception indicates such a bug.
     *
     * @param afterTimeout whether a wait for a message has just timed out, so that {@code orElseThrow()} is deliberate
     */
    static boolean includes(Throwable failure, boolean afterTimeout) {
        if (afterTimeout && failure instanceof NoSuchElementException) {
            return false;
        }
        return TYPES.stream().anyMatch(each -> each.isInstance(failure))
                || failure.getClass().getName().equals("java.lang.MatchException");
    }
}
