package dev.reknit.benchmarks.store;

import dev.reknit.Checkpointed;
import dev.reknit.Durability;
import dev.reknit.Journaled;
import dev.reknit.Key;
import java.util.HashMap;
import java.util.Map;

/** A durable object whose state is a map. It is checkpointed only on request and at shutdown. */
@Checkpointed(name = "warehouse", store = Warehouse.STORE, keep = 1)
final class Warehouse {
    static final String STORE = "benchmark";

    private static final int RECEIVERS = 100_000;
    private static final int HEAVIEST = 20_000;
    private static final int STATES = 7;

    @Key
    private final String place;

    private final Map<Long, Crate> crates = new HashMap<>();

    Warehouse(String place) {
        this.place = place;
    }

    /** Adds entries with the keys 0, 1, 2 and so on. Not journaled. */
    void fill(int entries) {
        for (long id = 0; id < entries; id++) {
            crates.put(id, new Crate(id, "receiver " + id % RECEIVERS, id * 31 % HEAVIEST, (int) (id % STATES)));
        }
    }

    /** Adds one entry. The call is journaled, and does not wait for the disk. */
    @Journaled(durability = Durability.ASYNC)
    void put(long id, String receiver, long grams, int state) {
        crates.put(id, new Crate(id, receiver, grams, state));
    }

    /** Adds one entry, and returns when it and all earlier calls are durable. */
    @Journaled
    void putLast(long id, String receiver, long grams, int state) {
        crates.put(id, new Crate(id, receiver, grams, state));
    }

    int size() {
        return crates.size();
    }

    /** Returns a hash of the whole state. */
    long hash() {
        return crates.values().stream().mapToLong(Crate::hash).sum() + place.hashCode();
    }
}
