package dev.reknit.runtime.encoding;

import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.internal.Internal;
import java.util.IdentityHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the calls that {@link CallEncoding} wrote. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class CallDecoding {
    private final ObjectLoader graph;

    /** Keyed by identity, since comparing the shapes' contents for each call would be slow. */
    private final Map<CallShape, Known> known = new IdentityHashMap<>();

    /** Creates a decoder that may instantiate the given types. */
    public CallDecoding(StateTypes types) {
        this(new ObjectLoader(types));
    }

    @Internal
    public CallDecoding(ObjectLoader graph) {
        this.graph = graph;
    }

    private record Known(CallShape today, StoredClass shape) {}

    /** Adds the class descriptions that {@link ClassTable#describe} returned. */
    public void classes(byte[] description) {
        graph.record(RecordSink.CLASSES, description);
    }

    /**
     * Decodes the arguments of a call.
     *
     * @param bytes contains the call; not retained
     * @param stored the parameters at the time the call was written
     * @param today the current parameters, matched by name; one that was not stored gets 0 or null
     * @param there existing objects to use, by their numbers within the call
     * @throws StateReadException if the arguments cannot be decoded
     */
    public @Nullable Object[] arguments(
            byte[] bytes, int from, int to, CallShape stored, CallShape today, Map<Integer, Object> there) {
        Known call = known.get(stored);
        if (call == null || call.today != today) {
            call = new Known(today, stored.mappedTo(today));
            known.put(stored, call);
        }
        return graph.arguments(
                bytes, from, to, call.shape, today.shapes().get(0).fields(), there);
    }

    /** Returns whether the arguments of the last call had other fields than their current classes. */
    @Internal
    public boolean hasSkippedField() {
        return graph.hasSkippedField();
    }
}
