package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The saved parts that a committing call has received as arguments. Its caller may have changed them by reflection, as
 * a JSON mapper does. So those that the call stores are audited, with all parts behind them. If the call has changed
 * nothing, all are. Guarded by the object's lock.
 */
public final class GivenParts implements LongConsumer {
    private final ObjectTable table;
    private final ArrayList<Marked> parts = new ArrayList<>(0);

    /** The numbers of the {@link #parts}; sorted while a record is encoded. */
    private long[] numbers = new long[4];

    /** The indexes of the {@link #numbers} that the record refers to. */
    private final BitSet stored = new BitSet();

    GivenParts(ObjectTable table) {
        this.table = table;
    }

    /** Adds the saved parts among arguments, and among the elements of those that are lists of the JDK. */
    public void addAll(List<Object> arguments) {
        for (int i = 0; i < arguments.size(); i++) {
            Object each = arguments.get(i);
            if (each instanceof List<?> list
                    && (list instanceof TrackedCollection || list.getClass().getClassLoader() == null)) {
                addElements(list);
            } else {
                add(each);
            }
        }
    }

    private void addElements(List<?> list) {
        UndoLog paused = UndoLog.pause();
        try {
            for (int i = 0; i < list.size() && !(list.get(i) instanceof String || list.get(i) instanceof Number); i++) {
                add(list.get(i));
            }
        } finally {
            UndoLog.resume(paused);
        }
    }

    private void add(@Nullable Object object) {
        if (object instanceof Marked part && !SaveableSerializer.isOwner(part) && table.isSaved(part)) {
            if (parts.size() == numbers.length) {
                numbers = Arrays.copyOf(numbers, 2 * numbers.length);
            }
            numbers[parts.size()] = table.number(part);
            parts.add(part);
        }
    }

    /** Returns the receiver of the numbers that the next record refers to; null if there are no parts. */
    @Nullable
    LongConsumer beginRecord() {
        if (parts.isEmpty()) {
            return null;
        }
        Arrays.sort(numbers, 0, parts.size());
        stored.clear();
        return this;
    }

    @Override
    public void accept(long referred) {
        int index = Arrays.binarySearch(numbers, 0, parts.size(), referred);
        if (index >= 0) {
            stored.set(index);
        }
    }

    /** Returns the changed parts that an encoded record lacks, and forgets the given ones. */
    List<Object> takeEdits(EncodedCheckpoint record, ReflectedWrites audit) {
        List<Object> toAudit = takeStored(record.records().chunkBytes() == 0);
        boolean hasWholeState = record.base() == 0;
        return toAudit.isEmpty() || hasWholeState ? List.of() : audit.findBehind(toAudit);
    }

    private List<Object> takeStored(boolean isRecordEmpty) {
        List<Object> found = parts.isEmpty() || (stored.isEmpty() && !isRecordEmpty) ? List.of() : new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            int index = Arrays.binarySearch(numbers, 0, parts.size(), table.number(parts.get(i)));
            if (isRecordEmpty || (index >= 0 && stored.get(index))) {
                found.add(parts.get(i));
            }
        }
        parts.clear();
        return found;
    }
}
