package dev.reknit.runtime.encoding.read;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.StateReader;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.CallNumbers;
import dev.reknit.runtime.encoding.types.Serializers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the properties that a JDK collection receives at its creation with the saved ones: a comparator, a capacity
 * or length, fairness, access order. Filling the collection changes none of them. The collections within a comparator are
 * not compared. Used once.
 */
final class ConstructionParameters {
    private final ObjectLoader graph;
    private final StoredGraph stored;
    private final BitSet visited = new BitSet(0);

    private ConstructionParameters(ObjectLoader graph) {
        this.graph = graph;
        this.stored = graph.stored();
    }

    /** Returns whether a constructed collection of the saved class has the saved parameters. */
    static boolean areSaved(ObjectLoader graph, int slot, Object there, Serializer today) {
        // The length of a bit set follows its contents. An enum collection stores a sample of its keys, whose type the
        // field declares.
        return there instanceof BitSet
                || there instanceof EnumMap<?, ?>
                || there instanceof EnumSet<?>
                || !today.descriptor().equals(graph.stored().typeOf(slot).descriptor)
                || new ConstructionParameters(graph).hasSavedFields(slot, there, today);
    }

    private boolean hasSavedFields(int slot, Object there, Serializer today) {
        boolean isCollection = today.descriptor().contents() != Contents.NONE;
        Fields fields = new Fields();
        if (isCollection) {
            today.writeFields(there, 0, fields);
        } else {
            today.write(there, fields);
        }
        Iterator<@Nullable Object> references = fields.values.iterator();
        ByteInput now = new ByteInput(fields.bytes(), 0, fields.length());
        ByteInput then = stored.input(slot);
        then.at = stored.slots().starts[slot];
        for (Shape.Field each : today.descriptor().fields()) {
            boolean isSame = each.letter() == 'L'
                    ? references.hasNext() && isSaved(references.next(), next('L', then))
                    : Arrays.equals(bytes(next(each.letter(), now)), bytes(next(each.letter(), then)));
            if (!isSame && !(isCollection && each.name().equals("size"))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether a comparator, or a part of one, is the saved one. */
    private boolean isSaved(@Nullable Object value, ByteInput saved) {
        ByteInput in = new ByteInput(saved.bytes, saved.at, saved.end);
        byte tag = in.one();
        if (tag == Tag.OBJECT) {
            return value != null && isSaved(value, stored.slot(in.number()));
        }
        if (tag == Tag.VALUE && stored.stored(in.count()).descriptor.name().equals(Descriptor.CONSTRUCTOR_VALUE)) {
            return value != null; // Only the name of a lambda is saved.
        }
        if (tag == Tag.NULL || value == null) {
            return tag == Tag.NULL && value == null;
        }
        if (value.getClass().isAnnotationPresent(Checkpointed.class)) {
            return true; // Reading the name would construct that durable object.
        }
        StateReader reader = new StateReader(graph);
        reader.enter(saved.bytes, saved.at, saved.end, -1);
        try {
            return value.equals(reader.boxed('L'));
        } catch (StateReadException gone) {
            return true; // The saved constant no longer exists, so the constructed one succeeds it.
        }
    }

    private boolean isSaved(Object value, int slot) {
        Object bound = stored.slots().objects[slot];
        if (bound != null || visited.get(slot)) {
            return bound == null || bound == value;
        }
        visited.set(slot);
        Descriptor saved = stored.typeOf(slot).descriptor;
        Serializer today = Serializers.of(value);
        return saved.equals(today.descriptor())
                && (saved.contents() != Contents.NONE || hasSavedFields(slot, value, today));
    }

    /** Advances over a value, and returns an input that has only that value. */
    private ByteInput next(char letter, ByteInput in) {
        int start = in.at;
        stored.scan().skip(letter, in, null);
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
