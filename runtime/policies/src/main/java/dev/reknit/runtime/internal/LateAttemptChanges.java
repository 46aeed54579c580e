package dev.reknit.runtime.internal;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * Lets a timeout learn whether a late attempt has changed state. The state module records that for each thread, once a
 * method with both a timeout and a state annotation has been called. Thread-safe.
 */
public abstract class LateAttemptChanges {
    private static volatile @Nullable LateAttemptChanges installed;

    /** Makes an instance answer the queries of this class. */
    public static void install(LateAttemptChanges record) {
        installed = record;
    }

    /** Returns whether the attempt of a method that has just returned on this thread has kept changes. */
    public static boolean areOf(Method method, @Nullable Object[] arguments) {
        LateAttemptChanges record = installed;
        return record != null && record.areKeptBy(method, arguments);
    }

    /** Like {@link #areOf}, but false if the changes belong to an open transaction, which may still roll them back. */
    public static boolean areCommittedBy(Method method, @Nullable Object[] arguments) {
        LateAttemptChanges record = installed;
        return record != null && record.areKeptBy(method, arguments) && !record.isInTransaction();
    }

    /** Records that an attempt of a method has kept changes outside of the method's own scope. */
    public static void add(Method method) {
        LateAttemptChanges record = installed;
        if (record != null) {
            record.keptBy(method);
        }
    }

    protected abstract boolean areKeptBy(Method method, @Nullable Object[] arguments);

    protected abstract void keptBy(Method method);

    protected abstract boolean isInTransaction();
}
