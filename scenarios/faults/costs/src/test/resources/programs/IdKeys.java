package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.function.*;
import org.library.*;

/** One put into a map whose keys have a field that is not final. */
public class IdKeys {
    private final Map<ParcelId, Integer> weights = new HashMap<>();

    static class ParcelId {
        private String id;

        protected ParcelId() {}

        ParcelId(String id) { this.id = id; }

        @Override
        public boolean equals(Object other) { return other instanceof ParcelId that && id.equals(that.id); }

        @Override
        public int hashCode() { return id.hashCode(); }
    }

    @Checkpointed
    void weigh(int from, int to, int grams) {
        for (int i = from; i < to; i++) weights.put(new ParcelId("P" + i), grams);
    }

    public static IntConsumer workload(int size) {
        IdKeys parcels = new IdKeys();
        parcels.weigh(0, size, 0);
        return step -> parcels.weigh(step % size, step % size + 1, step);
    }
}
