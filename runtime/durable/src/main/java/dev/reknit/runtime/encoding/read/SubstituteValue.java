package dev.reknit.runtime.encoding.read;

import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * A placeholder for a comparator or clock that the constructor would have set, since a {@link ReadRehearsal} runs no
 * constructor. It orders keys by their first appearance, so that a sorted collection keeps and finds all distinct keys.
 * Not thread-safe.
 */
final class SubstituteValue extends Clock implements Comparator<Object> {
    private final Map<Object, Integer> ranks = new HashMap<>();

    @Override
    public int compare(Object one, Object other) {
        int earlier = rank(other); // Ranked first, so that it sorts first if both keys are new.
        return Integer.compare(rank(one), earlier);
    }

    private int rank(Object key) {
        Integer known = ranks.putIfAbsent(key, ranks.size());
        return known == null ? ranks.size() - 1 : known;
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return this;
    }

    @Override
    public Instant instant() {
        return Instant.EPOCH;
    }
}
