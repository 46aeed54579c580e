package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownObject;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.ConstructorValues;
import dev.reknit.runtime.encoding.types.DeclaredConstants;
import dev.reknit.runtime.encoding.types.EnumSerializer;
import dev.reknit.runtime.encoding.types.FieldMapping;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.StateTypes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * Finds the stored objects that cannot be created because they refer, directly or indirectly, to a class or an enum
 * constant that this version of the application lacks. If such objects are reached through a removed field, they are
 * kept as {@link UnknownObject}s. Not thread-safe.
 *
 * <p>The answer is computed on demand, for an object and all that it leads to, and is remembered by <i>slot</i>, the
 * object's index in the stored graph.
 *
 * <p>The {@code scan} methods read only one object with its inline values, and collect the slots that it refers to in
 * {@code targets}. They stop and return true at the first unknown class or constant.
 */
final class UnknownParts {
    private final StoredGraph stored;
    private final StateTypes types;
    private final BiPredicate<StoredClass, ByteInput> canResolve;
    /** The slots that have been examined. */
    private final BitSet decided = new BitSet(0);
    /** Those of them whose objects cannot be created. */
    private final BitSet unknown = new BitSet(0);

    /** @param canResolve tests whether a comparator or clock that is saved by name can be found */
    UnknownParts(StoredGraph stored, StateTypes types, BiPredicate<StoredClass, ByteInput> canResolve) {
        this.canResolve = canResolve;
        this.stored = stored;
        this.types = types;
    }

    void clear() {
        decided.clear();
        unknown.clear();
    }

    /** Returns whether the object in a slot cannot be created. */
    boolean contains(int start) {
        if (!decided.get(start)) {
            decide(start);
        }
        return unknown.get(start);
    }

    /** Returns whether an inline value cannot be created. The input is positioned after the value's class number. */
    boolean containsValue(StoredClass type, ByteInput at) {
        List<Integer> targets = new ArrayList<>();
        return scanFields(type, new ByteInput(at.bytes, at.at, at.end), targets)
                || targets.stream().anyMatch(this::contains);
    }

    /**
     * Visits all objects reachable from a slot, and then spreads the result from each object that cannot be created to
     * the objects that refer to it.
     */
    private void decide(int start) {
        Map<Integer, List<Integer>> holders = new HashMap<>();
        Deque<Integer> toMarkUnknown = new ArrayDeque<>();
        Deque<Integer> toVisit = new ArrayDeque<>(List.of(start));
        decided.set(start);
        for (Integer slot = toVisit.poll(); slot != null; slot = toVisit.poll()) {
            List<Integer> targets = new ArrayList<>();
            boolean isUnknown = scanObject(slot, targets);
            if (isUnknown) {
                toMarkUnknown.add(slot);
            }
            for (int each : targets) {
                holders.computeIfAbsent(each, _ -> new ArrayList<>()).add(slot);
                if (unknown.get(each)) {
                    toMarkUnknown.add(slot);
                } else if (!decided.get(each)) {
                    decided.set(each);
                    toVisit.add(each);
                }
            }
        }
        for (Integer slot = toMarkUnknown.poll(); slot != null; slot = toMarkUnknown.poll()) {
            if (!unknown.get(slot)) {
                unknown.set(slot);
                toMarkUnknown.addAll(holders.getOrDefault(slot, List.of()));
            }
        }
    }

    /** Scans the fields and contents in a slot, unless its object exists already. */
    private boolean scanObject(int slot, List<Integer> targets) {
        Object made = stored.slots().objects[slot];
        if (made != null) {
            return made instanceof UnknownObject;
        }
        StoredClass type = stored.typeOf(slot);
        ByteInput in = stored.input(slot);
        return scanFields(type, in, targets) || scanContents(slot, type.descriptor.contents(), in, targets);
    }

    /** Scans the elements or entries that remain in an object's record, and those in its further chunks. */
    private boolean scanContents(int slot, Contents contents, ByteInput in, List<Integer> targets) {
        if (contents != Contents.ELEMENTS && contents != Contents.ENTRIES) {
            return false;
        }
        while (!in.atEnd()) {
            if (scanReference(in, targets)) {
                return true;
            }
        }
        for (StoredGraph.Chunk each : stored.chunks(slot)) {
            ByteInput more = stored.input(each);
            while (!more.atEnd()) {
                // A change by key begins with a flag: true for a put, false for a removal.
                boolean isPut = each.kind() == DescriptorTable.CHANGES && more.bool();
                boolean hasValue = isPut && contents == Contents.ENTRIES;
                if (scanReference(more, targets) || (hasValue && scanReference(more, targets))) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Scans the class and the fields of an object or value. Removed fields are ignored, since their values are
     * preserved separately.
     */
    private boolean scanFields(StoredClass type, ByteInput in, List<Integer> targets) {
        Serializer serializer = ResolvedClass.of(type).serializer(types);
        if (serializer instanceof UnknownSerializer) {
            return true;
        }
        if (serializer instanceof EnumSerializer constants) {
            int index = in.count();
            // An index beyond the stored constants is damage, which the reader reports.
            return index < type.descriptor.constants().size()
                    && constants.find(type.descriptor.constants().get(index)) == null;
        }
        if (serializer.type() == ConstructorValues.Name.class) {
            return !canResolve.test(type, in);
        }
        if (type.descriptor.name().equals(Descriptor.DECLARED_CONSTANT)) {
            DeclaredConstants declared = types.constants();
            return declared == null || !declared.has(in.text());
        }
        // The value of a StateCodec has no fields, but a count and that many components, which are only skipped. 'L' is
        // the JVM's type letter for a reference; any other letter is that of a primitive.
        if (type.descriptor.kind() == Kind.CODEC) {
            for (int left = in.countOfWhatIsLeft(); left > 0; left--) {
                stored.valueSkipper().skip('L', in, /* numbers= */ null);
            }
        }
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        for (int i = 0; i < type.fields().size(); i++) {
            char letter = type.fields().get(i).letter();
            boolean isRemoved = mapping != null && Arrays.binarySearch(mapping.unknown(), i) >= 0;
            if (letter != 'L' || isRemoved) {
                stored.valueSkipper().skip(letter, in, /* numbers= */ null);
            } else if (scanReference(in, targets)) {
                return true;
            }
        }
        return false;
    }

    /** Scans one reference. The slot of an object is only added to {@code targets}, to be examined later. */
    private boolean scanReference(ByteInput in, List<Integer> targets) {
        if (in.atEnd() || in.bytes[in.at] != Tag.VALUE) {
            stored.valueSkipper().skip('L', in, number -> targets.add(stored.slot(number)));
            return false;
        }
        in.at++; // Skips the tag.
        return scanFields(stored.stored(in.count()), in, targets);
    }
}
