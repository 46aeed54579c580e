package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.CallNumbers;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the parameters that a JDK collection in a final field has received at its creation with the saved ones: a
 * comparator, a capacity or length, fairness, access order. Filling the collection changes none of them. So if they
 * differ, the filled collection is not the one that the store describes, and later changes must not build on its
 * record. Used once.
 *
 * <p>Only a proven difference counts. A value that cannot be compared, such as a lambda or a collection within a
 * comparator, <i>may match</i>.
 */
final class ConstructionParameters {
    private final ObjectLoader loader;
    private final StoredGraph stored;
    private final BitSet visited = new BitSet(0);

    private ConstructionParameters(ObjectLoader loader) {
        this.loader = loader;
        this.stored = loader.stored();
    }

    /** Returns whether a constructed collection is of the saved class, but has other parameters. */
    static boolean differ(ObjectLoader loader, int slot, Object existing, Serializer current) {
        // The length of a bit set follows its contents. An enum collection stores a sample of its keys, whose type the
        // field declares.
        if (existing instanceof BitSet || existing instanceof EnumMap<?, ?> || existing instanceof EnumSet<?>) {
            return false;
        }
        return current.descriptor().equals(loader.stored().typeOf(slot).descriptor)
                && !new ConstructionParameters(loader).fieldsMayMatch(slot, existing, current);
    }

    /**
     * Compares the fields of a live object with its record. The size of a collection is no parameter, and is ignored.
     */
    private boolean fieldsMayMatch(int slot, Object existing, Serializer current) {
        boolean isCollection = current.descriptor().contents() != Contents.NONE;
        Fields live = new Fields();
        if (isCollection) {
            current.writeFields(existing, /* size= */ 0, live);
        } else {
            current.write(existing, live);
        }
        // The record has all fields in order. Of the live object, the references and the primitives are kept apart.
        Iterator<@Nullable Object> liveReferences = live.values.iterator();
        ByteInput livePrimitives = new ByteInput(live.bytes(), 0, live.length());
        ByteInput savedBytes = stored.input(slot);
        savedBytes.at = stored.slots().starts[slot];
        for (Shape.Field each : current.descriptor().fields()) {
            boolean isSame = each.letter() == 'L'
                    ? liveReferences.hasNext() && mayMatch(liveReferences.next(), takeValue('L', savedBytes))
                    : Arrays.equals(
                            bytes(takeValue(each.letter(), livePrimitives)),
                            bytes(takeValue(each.letter(), savedBytes)));
            if (!isSame && !(isCollection && each.name().equals("size"))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a comparator, or a part of one, may be the saved one. */
    private boolean mayMatch(@Nullable Object value, ByteInput saved) {
        ByteInput in = new ByteInput(saved.bytes, saved.at, saved.end);
        byte tag = in.one();
        if (tag == Tag.OBJECT) {
            return value != null && objectMayMatch(value, stored.slot(in.number()));
        }
        if (tag == Tag.VALUE && stored.stored(in.count()).descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
            return value != null; // A lambda is saved only as the name of its field.
        }
        if (tag == Tag.NULL || value == null) {
            return tag == Tag.NULL && value == null;
        }
        if (value.getClass().isAnnotationPresent(Checkpointed.class)) {
            return true; // Reading a reference to a durable object would construct that object.
        }
        StateReader reader = new StateReader(loader);
        reader.enter(saved.bytes, saved.at, saved.end, /* slotOfObject= */ -1);
        try {
            return value.equals(reader.boxed('L'));
        } catch (StateReadException gone) {
            return true; // The saved constant no longer exists, so the constructed one replaces it.
        }
    }

    /** Compares a value with the object in a slot: by identity if the slot has one, and otherwise with its record. */
    private boolean objectMayMatch(Object value, int slot) {
        Object bound = stored.slots().objects[slot];
        if (bound != null) {
            return bound == value;
        }
        if (visited.get(slot)) {
            return true; // The slot is compared elsewhere, perhaps further up in a cycle.
        }
        visited.set(slot);
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer current = Serializers.of(value);
        return saved.equals(current.descriptor())
                && (saved.contents() != Contents.NONE || fieldsMayMatch(slot, value, current));
    }

    /** Advances over a value, and returns an input that has only that value. */
    private ByteInput takeValue(char letter, ByteInput in) {
        int start = in.at;
        stored.valueSkipper().skip(letter, in, /* numbers= */ null);
        return new ByteInput(in.bytes, start, in.at);
    }

    private static byte[] bytes(ByteInput in) {
        return Arrays.copyOfRange(in.bytes, in.at, in.end);
    }

    /** Encodes primitive values, and collects references. */
    private static final class Fields extends StateWriter {
        final List<@Nullable Object> values = new ArrayList<>(1);

        Fields() {
            super(new ClassTable(), new CallNumbers());
        }

        @Override
        public void putReference(@Nullable Object value) {
            values.add(value);
        }
    }
}
