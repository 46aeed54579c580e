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

    /** Why a transaction has failed. */
    public enum Reason {
        /** A deadlock or a serialization failure. */
        CONFLICT,
        /** There was no working connection to begin with. */
        NO_CONNECTION,
        /** A statement has lost the connection, through an outage or through the transaction's own doing. */
        LOST_CONNECTION
    }

    /** Where and why a transaction has failed. */
    public record Origin(Source source, Reason reason) {}

    /** Records an exception, for as long as it is reachable. */
    public static void add(Throwable failure, Source source, Reason reason) {
        ALL.put(failure, new Origin(source, reason));
    }

    /** Returns the origin of an exception, regardless of its causes; null if it has not been recorded. */
    public static @Nullable Origin originOf(Throwable failure) {
        return ALL.get(failure);
    }
}
