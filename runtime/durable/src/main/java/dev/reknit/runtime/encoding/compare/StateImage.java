package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.ObjectTable;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An immutable full checkpoint in memory, used to copy the state of one object to another. Taking an image does not
 * affect change tracking.
 */
public final class StateImage {
    private final StateTypes types;
    private final List<Part> records = new ArrayList<>();
    private long rootNumber;
    private long valuesNumber;

    /** One record of the checkpoint, as a {@link RecordSink} receives it. */
    private record Part(int type, ByteBuffer bytes) {}

    private StateImage(StateTypes types) {
        this.types = types;
    }

    /**
     * Takes an image of an object. The caller holds the object's lock.
     *
     * @param values additional values to copy; they may belong to the state, or refer to it
     * @throws dev.reknit.StateCaptureException if a value cannot be saved
     */
    public static StateImage of(Object self, StateTypes types, @Nullable Object... values) {
        StateImage image = new StateImage(types);
        GraphEncoding encoding = encoding(
                types,
                (type, bytes, length) ->
                        image.records.add(new Part(type, ByteBuffer.wrap(Arrays.copyOf(bytes, length)))));
        image.rootNumber = encoding.root(self);
        image.valuesNumber = encoding.root(values);
        encoding.finish();
        return image;
    }

    private static GraphEncoding encoding(StateTypes types, RecordSink sink) {
        ObjectTable table = ObjectTable.lookingOn(); // Leaves the marks of the objects unchanged.
        table.allow(types);
        return new GraphEncoding(table, sink, /* whole= */ true);
    }

    /** Returns a mutable object that both states contain, or null if there is none. */
    public static @Nullable Object shared(Object one, Object other, StateTypes types) {
        Set<Object> parts = Collections.newSetFromMap(new IdentityHashMap<>());
        parts.addAll(partsOf(one, types));
        return partsOf(other, types).stream()
                .filter(each -> parts.contains(each) && canChange(each))
                .findFirst()
                .orElse(null);
    }

    private static List<Object> partsOf(Object self, StateTypes types) {
        GraphEncoding encoding = encoding(types, (type, bytes, length) -> {});
        long _ = encoding.root(self);
        return encoding.written();
    }

    /** Returns whether an object is itself mutable, regardless of the objects that it refers to. */
    public static boolean canChange(Object part) {
        Serializer serializer = Serializers.of(part);
        Descriptor described = serializer.descriptor();
        if (part.getClass().isArray()) {
            return Array.getLength(part) > 0;
        }
        return described.kind() == Kind.OBJECT
                ? described.finals() < described.fields().size()
                : serializer.fillsLater(); // True if contents can be added after creation.
    }

    /**
     * Restores this state into an object of the same class.
     *
     * @return copies of the additional values, which refer to the state of that object
     * @throws StateReadException if the state cannot be restored; the object may then be partly filled
     */
    public @Nullable Object[] fill(Object self) {
        GraphDecoding decoding = new GraphDecoding(types);
        records.forEach(each -> decoding.record(each.type, each.bytes.array()));
        decoding.fill(self, rootNumber);
        return (Object[]) decoding.read(valuesNumber);
    }

    /** Returns the size of the image in bytes. */
    public long bytes() {
        return records.stream().mapToLong(each -> each.bytes.capacity()).sum();
    }

    /** Returns whether another image has the same bytes. Equal states may differ through the order of hash tables. */
    public boolean isSame(StateImage other) {
        return records.equals(other.records);
    }
}
