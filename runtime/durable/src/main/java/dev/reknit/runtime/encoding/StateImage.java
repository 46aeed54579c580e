package dev.reknit.runtime.encoding;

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
 * A full checkpoint in memory, by which one object gets the state of another. To take it changes nothing of what is
 * known of the state. Immutable once taken.
 *
 * @hidden Internal; not part of the API.
 */
public final class StateImage {
    private final StateTypes types;
    private final List<Part> parts = new ArrayList<>();
    private long root;
    private long values;

    private record Part(int type, ByteBuffer bytes) {}

    private StateImage(StateTypes types) {
        this.types = types;
    }

    /**
     * Takes one. For whoever has the object's lock.
     *
     * @param values to be taken along; they may be parts of the state, or refer to such
     * @throws dev.reknit.StateCaptureException if something cannot be saved
     */
    public static StateImage of(Object self, StateTypes types, @Nullable Object... values) {
        StateImage image = new StateImage(types);
        GraphEncoding encoding = encoding(
                types,
                (type, bytes, length) ->
                        image.parts.add(new Part(type, ByteBuffer.wrap(Arrays.copyOf(bytes, length)))));
        image.root = encoding.root(self);
        image.values = encoding.root(values);
        encoding.finish();
        return image;
    }

    private static GraphEncoding encoding(StateTypes types, RecordSink sink) {
        ObjectTable table = ObjectTable.lookingOn();
        table.allow(types);
        return new GraphEncoding(table, sink, true);
    }

    /** An object that can change and is in the states of both; null if there is none. */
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
        long unused = encoding.root(self);
        return encoding.written();
    }

    /** Whether an object itself can change, whatever it refers to. */
    public static boolean canChange(Object part) {
        Serializer serializer = Serializers.of(part);
        Descriptor described = serializer.descriptor();
        if (part.getClass().isArray()) {
            return Array.getLength(part) > 0;
        }
        return described.kind() == Kind.OBJECT
                ? described.finals() < described.fields().size()
                : serializer.fillsLater();
    }

    /**
     * Gives an object of the same class this state.
     *
     * @return the values that were taken along, with that object's parts in the places of the first one's
     * @throws StateReadException if it cannot be filled; it may have a part of the state then
     */
    public @Nullable Object[] fill(Object self) {
        GraphDecoding decoding = new GraphDecoding(types);
        parts.forEach(each -> decoding.record(each.type, each.bytes.array()));
        decoding.fill(self, root);
        return (Object[]) decoding.read(values);
    }

    /** How large it is. */
    public long bytes() {
        return parts.stream().mapToLong(each -> each.bytes.capacity()).sum();
    }

    /** Whether another has the same bytes. Equal states may differ in them, by the order of hash tables. */
    public boolean isSame(StateImage other) {
        return parts.equals(other.parts);
    }
}
