package dev.reknit.runtime.encoding.read;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Form;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.encoding.stored.StoredClass;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.FieldMapping;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Numbers;
import dev.reknit.runtime.encoding.types.ResolvedClass;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.encoding.types.UnwovenParts;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fills the mutable objects that a final field reaches through an immutable one: the list in a record, the dates in a
 * {@code List.of}, the array in an {@code Optional}. The objects that the constructor created are paired with the saved
 * ones by name, key or position. Not thread-safe.
 *
 * <p>{@link #refill} chooses the rule: the components of a record pair by name, the values of a map by key, the
 * elements of a set by class and final fields, and everything else by position. Each rule ends in {@link #pair}.
 *
 * <p>There are two modes. Without a {@link Pairing}, the immutable object stays, as the comparator of a constructed
 * collection does. Each mutable part must then be filled, and one without a counterpart fails the load. With a
 * {@code Pairing}, the immutable object will be replaced, so a part without a counterpart is simply created from its
 * record.
 */
final class FixedParts {
    private final ObjectLoader loader;
    private final StoredGraph stored;

    /** The slots from which no mutable object is reachable. */
    private final BitSet deeplyImmutable = new BitSet();

    /** Receives the pairs, and decides what to fill. If null, each mutable part must be paired, and is filled here. */
    private final @Nullable Pairing pairing;

    /** Receives the parts of an immutable object that is replaced, and therefore need not match the saved one. */
    interface Pairing {
        /** Receives the number of a saved part that leads to mutable state, and its constructed counterpart. */
        void paired(long saved, Object existing);

        /** Called if such a part has no definite counterpart among the constructed parts. */
        void ambiguous();
    }

    FixedParts(ObjectLoader loader, @Nullable Pairing pairing) {
        this.pairing = pairing;
        this.loader = loader;
        this.stored = loader.stored();
    }

    /**
     * Fills the parts of an object of the saved class, or of an equivalent collection.
     *
     * @throws StateReadException if the pairing is ambiguous, and there is no {@link Pairing} to notify
     */
    void refill(int slot, Object existing) {
        StoredClass type = stored.typeOf(slot);
        ByteInput in = stored.atFields(slot);
        if (Form.of(type.descriptor) != null) {
            refillForm(type, in, existing);
        } else if (existing instanceof Record record) {
            refillRecord(type, in, record);
        } else if (existing instanceof Map<?, ?> map && map.size() > 1) {
            refillMap(in, map); // A single entry has no order to differ in, and pairs by position below.
        } else {
            refillElements(type, in, existing);
        }
    }

    /** Returns whether a saved object, or any object reachable from it, is mutable. */
    boolean reachesMutable(long number) {
        Deque<Integer> toVisit = new ArrayDeque<>(List.of(stored.slot(number)));
        List<Integer> visited = new ArrayList<>();
        for (Integer slot = toVisit.poll(); slot != null; slot = toVisit.poll()) {
            if (!stored.typeOf(slot).descriptor.isFixed()) {
                visited.forEach(deeplyImmutable::clear); // They were set only provisionally, to end cycles.
                return true;
            }
            if (!deeplyImmutable.get(slot)) {
                deeplyImmutable.set(slot);
                visited.add(slot);
                stored.valueSkipper().object(stored, slot, each -> toVisit.add(stored.slot(each)));
            }
        }
        return false;
    }

    // ---- the rule for each kind of holder

    /**
     * Fills the parts of a serialized form, pairing them by position. That is correct only if the keys and other values
     * between the parts are unchanged.
     */
    private void refillForm(StoredClass type, ByteInput in, Object existing) {
        List<Long> saved = new ArrayList<>();
        ByteInput lookahead = new ByteInput(in.bytes, in.at, in.end);
        stored.valueSkipper().neededToCreate(type, lookahead, saved::add);
        if (hasSameValuesBetweenParts(in, FormSerializer.contents(existing))) {
            pair(saved, partsOf(existing), existing);
        } else {
            leaveUnpaired(saved, existing);
        }
    }

    /** Compares the values of a saved and a constructed form, except the first of each, which has the form's bytes. */
    private boolean hasSameValuesBetweenParts(ByteInput in, List<@Nullable Object> constructed) {
        stored.valueSkipper().skip('L', in, /* numbers= */ null);
        for (int i = 1; i < constructed.size(); i++) {
            if (in.atEnd() || !readAndMatch(in, constructed.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** Reads a saved value, and returns whether it fits a constructed one. Inline values must be equal. */
    private boolean readAndMatch(ByteInput in, @Nullable Object value) {
        boolean isSavedInline = !in.isAtObject() && in.bytes[in.at] != Tag.NULL;
        if (isSavedInline && Serializers.isInline(value)) {
            return loader.value(in).equals(value);
        }
        // Parts are not compared, but must be at the same positions in both forms.
        boolean isSavedPart = !readReferences('L', in).isEmpty();
        boolean isConstructedPart = !Serializers.isInline(value);
        return isSavedPart == isConstructedPart;
    }

    private void refillRecord(StoredClass type, ByteInput in, Record existing) {
        List<List<Long>> saved = new ArrayList<>();
        type.fields().forEach(each -> saved.add(readReferences(each.letter(), in)));
        FieldMapping mapping = ResolvedClass.of(type).mapping();
        RecordComponent[] components = existing.getClass().getRecordComponents();
        for (int i = 0; i < components.length; i++) {
            int source = mapping == null ? i : mapping.sources()[i];
            if (source >= 0 && !saved.get(source).isEmpty()) {
                Object value = get(components[i], existing);
                pair(saved.get(source), referredObjects(to -> to.putReference(value)), existing);
            }
        }
    }

    static @Nullable Object get(RecordComponent component, Record from) {
        try {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            return accessor.invoke(from);
        } catch (ReflectiveOperationException failed) {
            throw new StateReadException(component + " of " + from.getClass().getName() + " cannot be read", failed);
        }
    }

    private void refillMap(ByteInput in, Map<?, ?> existing) {
        while (!in.atEnd()) {
            ByteInput key = new ByteInput(in.bytes, in.at, in.end);
            List<Long> ofKey = readReferences('L', in);
            List<Long> saved = readReferences('L', in);
            leaveUnpaired(ofKey, existing); // A key that is an object cannot be looked up.
            if (saved.stream().anyMatch(this::reachesMutable)) {
                boolean isInlineKey = ofKey.isEmpty() && key.bytes[key.at] != Tag.NULL;
                Object value = isInlineKey ? existing.get(loader.value(key)) : null;
                pair(saved, referredObjects(to -> to.putReference(value)), existing);
            }
        }
    }

    /** Fills the objects that any other holder is created from: by position, or by likeness if it is a set. */
    private void refillElements(StoredClass type, ByteInput in, Object existing) {
        List<Long> saved = new ArrayList<>();
        stored.valueSkipper().neededToCreate(type, in, saved::add);
        List<Object> held = partsOf(existing);
        if (existing instanceof Set && (saved.size() > 1 || held.size() > 1)) {
            // A set has no order, so elements are matched by their classes and the values of their final fields.
            Map<StoredClass, IntFunction<List<Object>>> matches = new HashMap<>();
            for (long each : saved) {
                if (reachesMutable(each)) {
                    int slot = stored.slot(each);
                    IntFunction<List<Object>> ofClass =
                            matches.computeIfAbsent(stored.typeOf(slot), element -> index(element, held));
                    pair(List.of(each), ofClass.apply(slot), existing);
                }
            }
        } else {
            pair(saved, held, existing);
        }
    }

    /** Indexes those elements of a set that have a stored class. */
    private IntFunction<List<Object>> index(StoredClass type, List<Object> elements) {
        String name = type.descriptor.name();
        List<Object> ofClass = elements.stream()
                .filter(each -> Serializers.of(each).descriptor().name().equals(name)
                        || Serializers.of(each).formerDescriptor().name().equals(name))
                .toList();
        return ofClass.isEmpty() ? slot -> ofClass : FinalFields.byFinalValues(type, ofClass, loader);
    }

    // ---- pairing saved numbers with constructed objects

    /**
     * Pairs saved and constructed parts by position, which requires equally many of both. Saved parts that lead to
     * nothing mutable are skipped.
     */
    private void pair(List<Long> saved, List<Object> existing, Object holder) {
        boolean isOneToOne = saved.size() == existing.size();
        for (int i = 0; i < saved.size(); i++) {
            long number = saved.get(i);
            if (!reachesMutable(number)) {
                continue;
            }
            if (pairing == null) {
                if (!isOneToOne) {
                    throw ambiguous(holder, number);
                }
                loader.refill(number, existing.get(i));
            } else if (isOneToOne) {
                pairing.paired(number, existing.get(i));
            } else if (!existing.isEmpty()) {
                pairing.ambiguous();
            }
        }
    }

    /**
     * Handles saved parts without counterparts: throws if one leads to mutable state and there is no {@link Pairing}.
     */
    private void leaveUnpaired(List<Long> saved, Object holder) {
        pair(saved, List.of(), holder);
    }

    private StateReadException ambiguous(Object holder, long number) {
        return new StateReadException("A final field leads to a "
                + Serializers.of(holder).descriptor().name()
                + ", which cannot be filled, and it is ambiguous which of its elements is the "
                + stored.typeOf(stored.slot(number)).descriptor.name()
                + " of the saved state. Make the field not final.");
    }

    /** Reads one saved value, and returns the numbers of the objects that it refers to. 'L' denotes a reference. */
    private List<Long> readReferences(char letter, ByteInput in) {
        List<Long> numbers = new ArrayList<>(1);
        stored.valueSkipper().skip(letter, in, numbers::add);
        return numbers;
    }

    private static List<Object> partsOf(Object holder) {
        return referredObjects(to -> Serializers.of(holder).write(holder, to));
    }

    /** Returns the objects that a write action refers to, in the order in which they are written. */
    private static List<Object> referredObjects(Consumer<StateWriter> write) {
        List<Object> held = new ArrayList<>();
        // The writer asks for the number of each object. A made-up one keeps it from queuing the object, and the bytes
        // are discarded.
        StateWriter to = new StateWriter(new ClassTable(), new Numbers() {
            @Override
            public long find(Object object) {
                held.add(object);
                return held.size();
            }

            @Override
            public long add(Object object) {
                throw new AssertionError("each has a number");
            }
        });
        try {
            write.accept(to);
        } catch (Refusal refusal) {
            Class<?> type = refusal.type();
            throw type != null && UnwovenParts.isUnwovenAndUnsaveable(type)
                    ? UnwovenParts.noLongerWoven(type)
                    : new StateReadException("A final field leads to " + refusal.getMessage());
        }
        return held;
    }
}
