package dev.reknit.workflow.internal.values;

import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.workflow.internal.values.ArgumentParts.Cell;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the changes that a step makes to its arguments, and repeats them in a replay. They are made in the same
 * objects, so the references of the body stay valid. So do those of the result, which is decoded after the changes.
 *
 * <p>The encoding is an array of four or six values:
 *
 * <ol>
 *   <li>{@link ArgumentParts#fields}, by which a replay recognizes that a class has only lost fields.
 *   <li>Five numbers for each changed cell: its label, its hash, whether it is captured, and how many of its first and
 *       of its last elements are unchanged.
 *   <li>The number in the contents and the label of each object that existed before the step.
 *   <li>The contents, which have the other elements of each cell, and then the {@link #attached} objects; or a string,
 *       the reason why they cannot be saved.
 *   <li>If the step's result shares data with its arguments, the number in the result and the label of each such
 *       object. The n-th attached object has the label -n.
 *   <li>The result without those objects.
 * </ol>
 *
 * <p>A deterministic body has each cell in its former state again. If a cell is missing or differs, the run is blocked,
 * except for a captured one: that may belong to a service, which must not be put back. Nor is a cell
 * written whose object has {@linkplain ChangedObjects outlived} an execution.
 */
public final class ArgumentChanges {
    private static final byte[] NONE = {};
    private static final int NUMBERS_PER_CELL = 5;

    /** Limits the size of a record whose contents cannot be saved. */
    private static final int MAX_UNSAVED_CELLS = 1000;

    private final ArgumentParts parts;
    private final Object execution;

    /** The new objects that the step has both put into its arguments and returned. */
    private List<Object> attached = List.of();

    /**
     * Reads the arguments before their step runs or is replayed.
     *
     * @param receivers objects or classes; that of the workflow comes first
     */
    public ArgumentChanges(@Nullable Object[] arguments, Values values, List<Object> receivers, Object execution) {
        parts = new ArgumentParts(arguments, values, receivers);
        this.execution = execution;
    }

    /** Encodes the changes so far, and the references of a result to the arguments; empty if there is neither. */
    public byte[] encode(@Nullable Object result) {
        LongStream.Builder changed = LongStream.builder();
        List<@Nullable Object[]> contents = new ArrayList<>();
        List<@Nullable Object[]> ofData = new ArrayList<>();
        changedCells().forEach(each -> {
            boolean _ = ChangedObjects.claim(each.cell.holder().object(), execution);
            @Nullable Object[] before = each.cell.before();
            int common = each.cell.hasFixedOrder() ? Math.min(before.length, each.now.length) : 0;
            int first = 0;
            while (first < common && Immutables.isSame(before[first], each.now[first])) {
                first++;
            }
            int last = 0;
            while (first + last < common
                    && Immutables.isSame(before[before.length - 1 - last], each.now[each.now.length - 1 - last])) {
                last++;
            }
            changed.add(each.cell.label()).add(each.cell.hash().get());
            changed.add(each.cell.holder().isCaptured() ? 1 : 0).add(first).add(last);
            contents.add(Arrays.copyOfRange(each.now, first, each.now.length - last, Object[].class));
            if (!each.cell.holder().isCaptured()) {
                ofData.add(contents.getLast());
            }
        });
        List<Object> returned = encodeResult(result, ofData);
        if (contents.isEmpty() && returned.isEmpty()) {
            return NONE;
        }
        contents.add(attached.toArray());
        int[] fields = parts.fields.stream().mapToInt(Integer::intValue).toArray();
        long[] cells = changed.build().toArray();
        List<Object> stored = new ArrayList<>(List.of(fields, cells));
        try {
            stored.addAll(encodeWithout(parts.labels, contents.toArray()));
        } catch (RuntimeException unsaveable) {
            // Only a replay needs the contents, so the run goes on until then.
            stored.set(1, Arrays.copyOf(cells, Math.min(cells.length, MAX_UNSAVED_CELLS * NUMBERS_PER_CELL)));
            stored.addAll(List.of(new long[0], Values.problemOfResult(unsaveable)));
        }
        stored.addAll(returned);
        return Values.pack(stored.toArray());
    }

    /** Returns the numbers and labels of the omitted objects, and the encoding of all others. */
    private List<Object> encodeWithout(Map<Object, Long> labels, Object[] values) {
        LongStream.Builder omitted = LongStream.builder();
        byte[] encoded = parts.encoding().encodeBeside(values, (object, number) -> {
            Long label = labels.get(object);
            if (label != null) {
                omitted.add(number).add(label);
            }
            return label != null;
        });
        return List.of(omitted.build().toArray(), encoded);
    }

    /**
     * Encodes a result without the objects that it shares with the arguments; empty if there are none. Java records and
     * immutable collections are copied, so a returned {@code Set.of} has its recorded order.
     *
     * @param added the values that the step has put into its arguments
     */
    private List<Object> encodeResult(@Nullable Object result, List<@Nullable Object[]> added) {
        attached = List.of();
        if (result == null || parts.cells.isEmpty() || Serializers.isInline(result)) {
            return List.of();
        }
        Set<Object> ofResult = objectsIn(new Object[] {result}, Map.of());
        ofResult.removeIf(each -> each instanceof Record || TableOrder.isJdkImmutable(each));
        Map<Object, Long> shared = new IdentityHashMap<>(4);
        for (Cell each : parts.cells) {
            if (!each.holder().isCaptured() && ofResult.contains(each.holder().object())) {
                shared.put(each.holder().object(), each.holder().label());
            }
        }
        if (!shared.isEmpty()) {
            Map<Long, Optional<Object>> byLabel = objectsByLabel();
            shared.values()
                    .removeIf(each -> Objects.requireNonNull(byLabel.get(each)).isEmpty());
        }
        if (!added.isEmpty()) {
            attached = objectsIn(added.toArray(), parts.labels).stream()
                    .filter(ofResult::contains)
                    .toList();
        }
        for (int i = 0; i < attached.size(); i++) {
            shared.put(attached.get(i), -1L - i);
        }
        return shared.isEmpty() ? List.of() : encodeWithout(shared, new Object[] {result});
    }

    /** Returns the objects that an encoding of some values would have, if it omitted the given ones. */
    private Set<Object> objectsIn(Object[] values, Map<Object, Long> omitted) {
        Set<Object> found = Collections.newSetFromMap(new IdentityHashMap<>());
        try {
            byte[] _ = parts.encoding()
                    .encodeBeside(values, (object, number) -> omitted.containsKey(object) || !found.add(object));
        } catch (RuntimeException unsaveable) {
            // The encoding that is stored reports that.
        }
        return found;
    }

    /** Returns a result that refers to the objects of the arguments; null if the step's result has none of them. */
    public @Nullable Object returned(byte[] recorded) {
        Object[] stored = Values.PLAIN.decodeArray(recorded, 0);
        return stored.length > 4 ? decode((long[]) stored[4], (byte[]) stored[5])[0] : null;
    }

    @SuppressWarnings("ArrayRecordComponent") // It is never compared.
    private record Change(Cell cell, @Nullable Object[] now) {}

    /** Omits an object that has only filled transient fields that were null, as a library's object caches a view. */
    private Stream<Change> changedCells() {
        List<Change> changes = new ArrayList<>();
        Set<Object> changedObjects = Collections.newSetFromMap(new IdentityHashMap<>(4));
        for (Cell each : parts.cells) {
            @Nullable Object[] now = readIfOther(each, each.before());
            if (now != null) {
                changes.add(new Change(each, now));
                var field = each.field();
                if (field == null || !Modifier.isTransient(field.getModifiers()) || each.before()[0] != null) {
                    changedObjects.add(each.holder().object());
                }
            }
        }
        return changes.stream()
                .filter(each -> changedObjects.contains(each.cell.holder().object()));
    }

    /** Returns the contents of a cell; null if they are the given ones, or if it is a view that is no longer valid. */
    private static @Nullable Object @Nullable [] readIfOther(Cell cell, @Nullable Object[] contents) {
        try {
            @Nullable Object[] now = cell.read().get();
            return now.length == contents.length
                            && IntStream.range(0, now.length).allMatch(i -> Immutables.isSame(now[i], contents[i]))
                    ? null
                    : now;
        } catch (RuntimeException unreadable) {
            return null;
        }
    }

    /**
     * Repeats recorded changes. Returns why that is impossible; null if they were made.
     *
     * @param toleratesLoss whether to omit the changes that cannot be repeated, and make the others
     */
    public @Nullable String apply(byte[] recorded, boolean toleratesLoss) {
        Object[] stored = Values.PLAIN.decodeArray(recorded, 0);
        Set<Integer> fields =
                new HashSet<>(IntStream.of((int[]) stored[0]).boxed().toList());
        boolean hasOnlyLostFields = fields.containsAll(parts.fields) && fields.size() > parts.fields.size();
        // A label that occurs twice, as for equal elements of an identity set, identifies nothing.
        Map<Long, Optional<Cell>> byLabel = new HashMap<>();
        parts.cells.forEach(each -> byLabel.merge(each.label(), Optional.of(each), (one, other) -> Optional.empty()));

        long[] cells = (long[]) stored[1];
        Object[] contents = null;
        List<Change> changes = new ArrayList<>();
        for (int at = 0; at < cells.length; at += NUMBERS_PER_CELL) {
            Cell cell = byLabel.getOrDefault(cells[at], Optional.empty()).orElse(null);
            if (toleratesLoss && (cell == null || cell.write() == null || stored[3] instanceof String)) {
                continue;
            }
            if (cell == null || cell.hash().get() != cells[at + 1]) {
                if (toleratesLoss || cells[at + 2] == 1 || (hasOnlyLostFields && !byLabel.containsKey(cells[at]))) {
                    continue;
                }
                return (cell == null ? "a changed object or field is missing" : describe(cell) + " had another value")
                        + ". Give a renamed field @FormerNames, or mark the class of a service @Ephemeral";
            }
            if (cell.write() == null) {
                return describe(cell) + " may have changed, and cannot be restored. Pass or return data instead,"
                        + " such as a list or a string, or keep a service in a field of the step's class";
            }
            if (stored[3] instanceof String problem) {
                return describe(cell) + " was changed, and cannot be saved: " + problem
                        + ". Return the new value from the step, or mark the class of a service @Ephemeral";
            }
            if (contents == null) {
                contents = decode((long[]) stored[2], (byte[]) stored[3]);
                attached = List.of((Object[]) contents[contents.length - 1]);
            }
            List<@Nullable Object> now = new ArrayList<>(Arrays.asList(cell.before()));
            now.subList((int) cells[at + 3], now.size() - (int) cells[at + 4]).clear();
            now.addAll((int) cells[at + 3], Arrays.asList((Object[]) contents[at / NUMBERS_PER_CELL]));
            changes.add(new Change(cell, now.toArray()));
        }
        changes.removeIf(each -> !ChangedObjects.claim(each.cell.holder().object(), execution));
        write(changes);
        return null;
    }

    /** Maps a label to nothing if it occurs twice. */
    private Map<Long, Optional<Object>> objectsByLabel() {
        Map<Long, Optional<Object>> byLabel = new HashMap<>();
        parts.labels.forEach(
                (each, label) -> byLabel.merge(label, Optional.of(each), (one, other) -> Optional.empty()));
        return byLabel;
    }

    /** Reverses {@link #encodeWithout}. */
    private Object[] decode(long[] numbersAndLabels, byte[] encoded) {
        Map<Long, Optional<Object>> byLabel = objectsByLabel();
        for (int i = 0; i < attached.size(); i++) {
            byLabel.put(-1L - i, Optional.of(attached.get(i)));
        }
        Map<Integer, Object> existing = new HashMap<>();
        for (int i = 0; i < numbersAndLabels.length; i += 2) {
            existing.put(
                    (int) numbersAndLabels[i],
                    byLabel.getOrDefault(numbersAndLabels[i + 1], Optional.empty())
                            .orElseThrow(() -> new IllegalStateException("an object of the arguments is missing")));
        }
        return parts.encoding().decodeBeside(encoded, existing);
    }

    /** Writes fields and inner cells first, since a table needs its keys. A view follows its source, or fails. */
    private static void write(List<Change> changes) {
        List<Change> failed = new ArrayList<>();
        Collections.reverse(changes);
        changes.sort((one, other) -> Boolean.compare(one.cell.field() == null, other.cell.field() == null));
        for (Change each : changes) {
            try {
                Objects.requireNonNull(each.cell.write()).accept(each.now);
            } catch (RuntimeException readOnly) {
                failed.add(each);
            }
        }
        for (Change each : failed) {
            if (readIfOther(each.cell, each.now) != null) {
                Objects.requireNonNull(each.cell.write()).accept(each.now);
            }
        }
    }

    private static String describe(Cell cell) {
        var field = cell.field();
        String type = cell.holder().object().getClass().getTypeName();
        return field == null ? "a " + type : "the field " + field.getName() + " of " + type;
    }
}
