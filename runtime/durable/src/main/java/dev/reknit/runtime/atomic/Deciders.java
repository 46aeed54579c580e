package dev.reknit.runtime.atomic;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The registry of an environment's {@link Decider}s: the databases whose transactions commit together with durable
 * objects. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class Deciders {
    /** The prefix that distinguishes the names of database transactions from those of stores. */
    public static final String PREFIX = "transaction in ";

    /** Precedes the name of an application's own participant in the journal, so that it is not taken for a store. */
    public static final String CUSTOM_PREFIX = "custom participant ";

    /** The sources that every environment may ask for an outcome. Guarded by itself. */
    private static final Set<Source> SHARED = Collections.newSetFromMap(new WeakHashMap<>(2));

    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private volatile @Nullable String unseenTransactions;

    /** A data source, which may route to several databases. */
    public interface Source {
        /** As {@link Decider#current}. */
        @Nullable
        OuterTransaction current();

        /**
         * Throws if this thread is in a transaction that no source has reported. Called if no source has a
         * {@link #current} transaction.
         */
        default void rejectForeignTransaction(Site method) {}

        /** Returns whether the application has declared this thread's transaction as read-only. */
        default boolean isReadOnly() {
            return false;
        }

        /**
         * Returns the database that {@linkplain Decider#knows knows} a name; null if this source has no such database.
         *
         * @throws StoreException if a database cannot be queried
         */
        @Nullable
        Decider find(String name);
    }

    private record Single(Decider decider) implements Source {
        @Override
        public @Nullable OuterTransaction current() {
            return decider.current();
        }

        @Override
        public @Nullable Decider find(String name) {
            return decider.knows(name) ? decider : null;
        }
    }

    private Deciders() {}

    /** Returns the deciders of an environment. */
    public static Deciders of(Environment environment) {
        return environment.part(Deciders.class, own -> new Deciders());
    }

    /** Adds a single database. */
    public void add(Decider decider) {
        add(new Single(decider));
    }

    /** Sets why no store may join transactions, since some of them cannot be seen; null if all can. */
    public void refuseJoining(@Nullable String reason) {
        unseenTransactions = reason;
    }

    /** Rejects a durable object of a store that joins transactions, if it could miss one. */
    public void checkJoining(String type, String store) {
        if (unseenTransactions != null) {
            throw new RefusedCallException(type + " cannot join " + unseenTransactions + ", so a rollback would keep"
                    + " its changes. Let its calls commit by themselves, by reknit.store." + store
                    + ".joinTransactions = off, and make them after the commit");
        }
    }

    /** Adds a data source. */
    public void add(Source source) {
        sources.add(source);
        CheckpointGate.expectTransactions();
    }

    /**
     * Sets whether every environment may ask a source for outcomes. A test needs that to recover a store in an
     * environment of its own, if its data source was created outside of that environment. The source is held weakly.
     */
    public static void share(Source source, boolean isShared) {
        synchronized (SHARED) {
            if (isShared) {
                SHARED.add(source);
            } else {
                SHARED.remove(source);
            }
        }
    }

    /** Removes a source whose application or store has closed. */
    public void remove(Source source) {
        sources.remove(source);
    }

    /** Returns whether this thread is in a transaction that is not declared as read-only. */
    public boolean isInWritingTransaction() {
        return sources.stream().anyMatch(each -> !each.isReadOnly() && each.current() != null);
    }

    /** Returns the number of data sources. */
    public int size() {
        return sources.size();
    }

    /** Returns the transaction that this thread has begun, preferring one that has written; null if there is none. */
    public @Nullable OuterTransaction current() {
        OuterTransaction first = null;
        for (Source each : sources) {
            OuterTransaction current = each.current();
            if (current != null && current.changes() > 0) {
                return current;
            }
            first = first == null ? current : first;
        }
        return first;
    }

    /**
     * As {@link #current}, for an atomic method that is about to be called.
     *
     * @throws dev.reknit.RefusedCallException if this thread is in a transaction that the method cannot join
     */
    public @Nullable OuterTransaction surrounding(Site method) {
        OuterTransaction current = current();
        if (current == null) {
            for (Source each : sources) {
                each.rejectForeignTransaction(method);
            }
        }
        return current;
    }

    /**
     * Returns the database that has decided an object transaction. If no source of this environment leads to it, the
     * {@linkplain #share shared} ones are asked. The name has the database's identity, so each source that knows it gives the same answer.
     *
     * @param name of the deciding participant; for anything but a database, the result is null
     * @throws StoreException if no data source leads to that database, or one cannot be asked
     */
    public @Nullable Decider find(String name) {
        Decider own = findOwn(name);
        if (own != null || !name.startsWith(PREFIX)) {
            return own;
        }
        List<Source> others;
        synchronized (SHARED) {
            others = new ArrayList<>(SHARED);
        }
        others.removeAll(sources);
        StoreException unreachable = null;
        try {
            Decider shared = search(others, name);
            if (shared != null) {
                return shared;
            }
        } catch (StoreException failure) {
            unreachable = failure; // It may concern the database of an unrelated test.
        }
        throw new StoreException(
                "A " + name + " decides the outcome of an atomic call, and no AtomicDataSource leads to that database."
                        + " Pass its pool to AtomicDataSource.of before the first durable object is constructed",
                unreachable);
    }

    /**
     * Returns the database with a name, if a source of this environment leads to it; otherwise null.
     *
     * @throws StoreException if it may be a database that cannot be asked
     */
    public @Nullable Decider findOwn(String name) {
        return name.startsWith(PREFIX) ? search(sources, name) : null;
    }

    private static @Nullable Decider search(List<Source> sources, String name) {
        StoreException unreachable = null;
        for (Source each : sources) {
            try {
                Decider found = each.find(name);
                if (found != null) {
                    return found;
                }
            } catch (StoreException failure) {
                unreachable = failure;
            }
        }
        if (unreachable != null) {
            throw unreachable;
        }
        return null;
    }
}
