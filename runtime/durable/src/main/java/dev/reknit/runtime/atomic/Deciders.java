package dev.reknit.runtime.atomic;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * What decides atomic units in an environment, besides the stores. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class Deciders {
    /** How the names of transactions begin, and those of stores do not. */
    public static final String PREFIX = "transaction in ";

    private final List<Decider> all = new CopyOnWriteArrayList<>();

    private Deciders() {}

    /** Those of an environment. */
    public static Deciders of(Environment environment) {
        return environment.part(Deciders.class, own -> new Deciders());
    }

    /** Adds one. */
    public void add(Decider decider) {
        all.add(decider);
    }

    /** The transaction that this thread has begun; null if there is none. */
    public @Nullable OuterTransaction current() {
        for (Decider each : all) {
            OuterTransaction current = each.current();
            if (current != null) {
                return current;
            }
        }
        return null;
    }

    /**
     * Who has decided a unit.
     *
     * @param name of the participant that has; null is returned for that of a store
     * @throws StoreException if it is not known yet
     */
    public @Nullable Decider find(String name) {
        if (!name.startsWith(PREFIX)) {
            return null;
        }
        StoreException unreachable = null;
        for (Decider each : all) {
            try {
                if (each.knows(name)) {
                    return each;
                }
            } catch (StoreException failure) {
                unreachable = failure;
            }
        }
        throw unreachable != null
                ? unreachable
                : new StoreException(
                        "A " + name
                                + " decides what became of an atomic method, and that database is not known yet. Connect to it by"
                                + " an AtomicDataSource that is created before the first durable object",
                        null);
    }
}
