package dev.reknit.runtime.internal;

import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The conflicts and outages that the transactions of atomic calls have met. They are known by identity, because any
 * other connection can throw the same SQL state. Thread-safe.
 */
public final class TransactionFailures {
    private static final Map<Throwable, Origin> ALL = Collections.synchronizedMap(new WeakHashMap<>());

    private TransactionFailures() {}

    /** A data source whose transactions join atomic calls. */
    public interface Source {
        /** Returns whether the files of a store are kept through the same connection pool. */
        boolean holds(@Nullable Object files);
    }

    /**
     * Where and why a transaction has failed.
     *
     * @param isOutage false for a deadlock or a serialization failure
     */
    public record Origin(Source source, boolean isOutage) {}

    /** Records an exception, for as long as it is reachable. */
    public static void add(Throwable failure, Source source, boolean isOutage) {
        ALL.put(failure, new Origin(source, isOutage));
    }

    /** Returns the origin of an exception, regardless of its causes; null if it has not been recorded. */
    public static @Nullable Origin originOf(Throwable failure) {
        return ALL.get(failure);
    }
}
