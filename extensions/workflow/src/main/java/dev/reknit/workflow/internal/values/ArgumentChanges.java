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
 * objects, so the references of the body stay valid.
 *
 * <p>The encoding is an array of four or five values:
 *
 * <ol>
 *   <li>{@link ArgumentParts#fields}, by which a replay recognizes that a class has only lost fields.
 *   <li>Five numbers for each changed cell: its label, its hash, whether it is captured, and how many of its first and
 *       of its last elements are unchanged.
 *   <li>The number in the contents and the label of each object that existed before the step.
 *   <li>The contents, which have the other elements of each cell; or a string, the reason why they cannot be saved.
 *   <li>The label of the step's result, if that is an argument or a part of one.
 * </ol>
 *
 * <p>A deterministic body has each cell in its former state again. If a cell is missing or differs, the run is blocked,
 * except for a captured one: that may belong to a service, which must not be put back.
 */
public final class ArgumentChanges {
    private static final byte[] NONE = {};
    private static final int NUMBERS_PER_CELL = 5;

    /** Limits the size of a record whose contents cannot be saved. */
    private static final int MAX_UNSAVED_CELLS = 1000;

    private final ArgumentParts parts;

    /** Reads the arguments before their step runs or is replayed. {@code receivers} are objects or classes. */
    public ArgumentChanges(@Nullable Object[] arguments, Values values, List<Object> receivers) {
        parts = new ArgumentParts(arguments, values, receivers);
    }

    /** Encodes the changes so far, and the place of a result among the arguments; empty if there is neither. */
    public byte[] encode(@Nullable Object result) {
        Long returned = labelOfResult(result);
        LongStream.Builder changed = LongStream.builder();
        List<@Nullable Object[]> contents = new ArrayList<>();
        changedCells().forEach(each -> {
            @Nullable Object[] before = each.cell.before();
            int common = each.cell.hasFixedOrder() ? Math.min(before.length, each.now.length) : 0;
            int first = 0;
            while (first < common && isSame(before[first], each.now[first])) {
                first++;
            }
            int last = 0;
            while (first + last < common
                    && isSame(before[before.length - 1 - last], each.now[each.now.length - 1 - last])) {
                last++;
            }
            changed.add(each.cell.label()).add(each.cell.hash().get());
            changed.add(each.cell.holder().isCaptured() ? 1 : 0).add(first).add(last);
            contents.add(Arrays.copyOfRange(each.now, first, each.now.length - last, Object[].class));
        });
        if (contents.isEmpty() && returned == null) {
            return NONE;
        }
        int[] fields = parts.fields.stream().mapToInt(Integer::intValue).toArray();
        long[] cells = changed.build().toArray();
        LongStream.Builder existing = LongStream.builder();
        try {
            byte[] encoded = parts.encoding().encodeBeside(contents.toArray(), (object, number) -> {
                Long label = parts.labels.get(object);
                if (label != null) {
                    existing.add(number).add(label);
                }
                return label != null;
            });
            return pack(returned, fields, cells, existing.build().toArray(), encoded);
        } catch (RuntimeException unsaveable) {
            // Only a replay needs the contents, so the run goes on until then.
            long[] some = Arrays.copyOf(cells, Math.min(cells.length, MAX_UNSAVED_CELLS * NUMBERS_PER_CELL));
            return pack(returned, fields, some, new long[0], Values.problemOfResult(unsaveable));
        }
    }

    private static byte[] pack(@Nullable Long returned, Object... values) {
        return Values.PLAIN.encode(
                Stream.concat(Stream.of(values), Stream.ofNullable(returned)).toArray());
    }

    /** Returns null unless a result is data of the arguments that a replay can find. */
    private @Nullable Long labelOfResult(@Nullable Object result) {
        Long label = parts.labels.get(result);
        boolean isData = label != null
                && parts.cells.stream()
                        .map(Cell::holder)
                        .anyMatch(each -> each.object() == result && !each.isCaptured());
        return isData && Collections.frequency(parts.labels.values(), label) == 1 ? label : null;
    }

    /** Returns the object of the arguments that a step has returned; null if the result was another one. */
    public @Nullable Object returned(byte[] recorded) {
        Object[] stored = Values.PLAIN.decodeArray(recorded, 0);
        return stored.length > 4 ? existing(new long[] {0, (Long) stored[4]}).get(0) : null;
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
                            && IntStream.range(0, now.length).allMatch(i -> isSame(now[i], contents[i]))
                    ? null
                    : now;
        } catch (RuntimeException unreadable) {
            return null;
        }
    }

    private static boolean isSame(@Nullable Object one, @Nullable Object other) {
        return one == other || (one != null && Serializers.isInline(one) && one.equals(other));
    }

    /** Repeats recorded changes. Returns why that is impossible; null if they were made. */
    public @Nullable String apply(byte[] recorded) {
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
            if (cell == null || cell.hash().get() != cells[at + 1]) {
                if (cells[at + 2] == 1 || (hasOnlyLostFields && !byLabel.containsKey(cells[at]))) {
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
            contents = contents != null
                    ? contents
                    : parts.encoding().decodeBeside((byte[]) stored[3], existing((long[]) stored[2]));
            List<@Nullable Object> now = new ArrayList<>(Arrays.asList(cell.before()));
            now.subList((int) cells[at + 3], now.size() - (int) cells[at + 4]).clear();
            now.addAll((int) cells[at + 3], Arrays.asList((Object[]) contents[at / NUMBERS_PER_CELL]));
            changes.add(new Change(cell, now.toArray()));
        }
        write(changes);
        return null;
    }

    private Map<Integer, Object> existing(long[] numbersAndLabels) {
        Map<Long, Optional<Object>> byLabel = new HashMap<>();
        parts.labels.forEach(
                (each, label) -> byLabel.merge(label, Optional.of(each), (one, other) -> Optional.empty()));
        Map<Integer, Object> existing = new HashMap<>();
        for (int i = 0; i < numbersAndLabels.length; i += 2) {
            existing.put(
                    (int) numbersAndLabels[i],
                    byLabel.getOrDefault(numbersAndLabels[i + 1], Optional.empty())
                            .orElseThrow(() -> new IllegalStateException("an object of the arguments is missing")));
        }
        return existing;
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
