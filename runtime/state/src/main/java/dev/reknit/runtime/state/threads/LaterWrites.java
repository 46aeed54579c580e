package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.Undo;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An index of the writes that other threads have made under one lock, with the version of the last for each key. */
final class LaterWrites {
    private static final Object ANY_KEY = new Object();

    private final Map<Object, Map<@Nullable Object, Long>> versions = new IdentityHashMap<>(0);
    private final List<LoggedWrite> all = new ArrayList<>(0);

    /** The writes up to this version are not known. */
    private long unknownUpTo;

    LaterWrites(long unknownUpTo) {
        this.unknownUpTo = unknownUpTo;
    }

    void add(List<LoggedWrite> writes, long version) {
        all.addAll(writes);
        for (LoggedWrite each : writes) {
            Map<@Nullable Object, Long> ofObject = versions.computeIfAbsent(each.object(), _ -> new HashMap<>());
            ofObject.put(each.key(), version);
            ofObject.put(ANY_KEY, version);
        }
    }

    /** Assumes that anything may have been written. */
    void addUnknown() {
        unknownUpTo = Long.MAX_VALUE;
    }

    boolean hasNone(long since) {
        return all.isEmpty() && unknownUpTo <= since;
    }

    /** Returns whether a key of an object, or any part of it for {@link Undo#WHOLE}, was written after a version. */
    boolean has(Object object, @Nullable Object key, long since) {
        Map<@Nullable Object, Long> ofObject = versions.get(object);
        return unknownUpTo > since
                || (ofObject != null
                        && (ofObject.getOrDefault(key == Undo.WHOLE ? ANY_KEY : key, 0L) > since
                                || ofObject.getOrDefault(Undo.WHOLE, 0L) > since));
    }

    List<LoggedWrite> all() {
        return all;
    }
}
