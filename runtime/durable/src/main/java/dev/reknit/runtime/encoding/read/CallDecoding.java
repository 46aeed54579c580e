package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Difference;
import dev.reknit.runtime.encoding.types.Renames;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.CallEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes the calls that {@link CallEncoding} wrote. Not thread-safe. */
public final class CallDecoding {
    private final ObjectLoader loader;

    /** Keyed by identity, since comparing the shapes' contents for each call would be slow. */
    private final Map<CallShape, Known> mappings = new IdentityHashMap<>();

    /** Creates a decoder that may instantiate the given types. */
    public CallDecoding(StateTypes types) {
        this(new ObjectLoader(types));
    }

    public CallDecoding(ObjectLoader loader) {
        this.loader = loader;
    }

    /** Caches the {@code shape} that maps a call's stored parameters to the current ones, {@code today}. */
    private record Known(CallShape today, StoredClass shape) {}

    /** Adds the class descriptions that {@link ClassTable#describe} returned. */
    public void classes(byte[] description) {
        loader.record(RecordSink.CLASSES, description);
    }

    /**
     * Decodes the arguments of a call.
     *
     * @param bytes contains the call; not retained
     * @param stored the parameters at the time the call was written
     * @param today the current parameters, matched by name; one that was not stored gets 0 or null
     * @param existing existing objects to use, by their numbers within the call
     * @throws StateReadException if the arguments cannot be decoded
     */
    public @Nullable Object[] arguments(
            byte[] bytes, int from, int to, CallShape stored, CallShape today, Map<Integer, Object> existing) {
        Known call = mappings.get(stored);
        if (call == null || call.today != today) {
            call = new Known(today, stored.mappedTo(today));
            mappings.put(stored, call);
        }
        return loader.arguments(
                bytes, from, to, call.shape, today.shapes().get(0).fields(), existing);
    }

    /** Returns the {@linkplain CallEncoding#note note} of a call, or an empty string. Decodes no argument. */
    public String note(byte[] bytes, int from, CallShape stored) {
        ByteInput in = new ByteInput(bytes, from, bytes.length);
        loader.stored().valueSkipper().fields(stored.descriptor(), in, /* numbers= */ null);
        while (!in.atEnd()) {
            long number = in.number();
            int type = in.count();
            int length = in.count();
            int start = in.skip(length);
            if (number == CallEncoding.NOTE && type == DescriptorTable.MORE) {
                return new String(bytes, start, length, StandardCharsets.UTF_8);
            }
        }
        return "";
    }

    /** Returns the stored fields that no field reads, and that {@linkplain Renames may have been renamed}. */
    @SuppressWarnings("exports") // Only Reknit's modules call this.
    public List<Difference> renames() {
        List<Difference> found = new ArrayList<>(0);
        loader.stored().classes().forEach(each -> found.addAll(Renames.ofFields(each, loader.types())));
        return found;
    }

    /** Like {@link #renames()} for some class descriptions, without decoding a value. */
    @SuppressWarnings("exports") // Only Reknit's modules call this.
    public static List<Difference> renames(byte[] description, ClassLoader classes) {
        StoredGraph stored = new StoredGraph();
        stored.record(RecordSink.CLASSES, description);
        List<String> names =
                stored.classes().stream().map(each -> each.descriptor.name()).toList();
        StateTypes types = StateTypes.of(classes, names, (type, key) -> {
            throw new AssertionError("no value is decoded");
        });
        List<Difference> found = new ArrayList<>();
        for (StoredClass each : stored.classes()) {
            try {
                var _ = ResolvedClass.of(each).serializer(types);
                found.addAll(Renames.ofFields(each, types));
            } catch (StateReadException changed) {
                found.add(new Difference(
                        Difference.Effect.REJECTED, each.descriptor.name(), String.valueOf(changed.getMessage())));
            }
        }
        return found;
    }

    public ObjectLoader loader() {
        return loader;
    }

    /** Returns whether the arguments of the last call were stored with fields that differ from the current ones. */
    public boolean hasSkippedField() {
        return loader.hasSkippedField();
    }
}
