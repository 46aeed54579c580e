package dev.reknit.cli.inspect;

import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.RecordReader;
import java.time.Instant;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Selects the journal records to show. Abort and run records have no timestamp, so they get the time of the preceding
 * call. An instance serves one pass over a journal, from its beginning.
 */
public final class LogSelection {
    private final StoreInventory inventory;
    private final Predicate<Identity> objects;
    private final @Nullable PointInTime from;
    private final PointInTime to;
    private Instant time = Instant.MIN;

    /**
     * Creates a selection.
     *
     * @param objects selects the objects
     * @param from the start of the range; null for the oldest record
     * @param to the end of the range
     */
    public LogSelection(
            StoreInventory inventory, Predicate<Identity> objects, @Nullable PointInTime from, PointInTime to) {
        this.inventory = inventory;
        this.objects = objects;
        this.from = from;
        this.to = to;
    }

    /** Returns this selection, restricted to the given number of last records. */
    public LogSelection last(int count, Consumer<RecordReader> records) {
        Queue<Long> last = new PriorityQueue<>();
        records.accept((position, type, data) -> {
            if (has(JournalRecord.read(position, type, data))) {
                last.add(position);
                if (last.size() > count) {
                    last.remove();
                }
            }
        });
        Long first = last.isEmpty() ? null : last.peek();
        return new LogSelection(inventory, objects, first == null ? from : PointInTime.of(first), to);
    }

    /** Returns whether a record is shown. */
    public boolean has(JournalRecord record) {
        if (record.millis() != 0) {
            time = Instant.ofEpochMilli(record.millis());
        }
        return isAboutThem(record) && isBetween(record.position());
    }

    private boolean isAboutThem(JournalRecord record) {
        if (record instanceof JournalRecord.Transaction outcome) {
            return outcome.transaction().parts().stream().anyMatch(each -> isOfThem(each.object()));
        }
        if (record instanceof JournalRecord.Commit redo) {
            List<CommitRecord.Section> sections = redo.commit().sections();
            return (redo.commit().isOfCall()
                            || sections.stream()
                                    .anyMatch(each ->
                                            !each.isInline() || each.data().hasRemaining()))
                    && sections.stream().anyMatch(each -> isOfThem(each.object()));
        }
        if (record instanceof JournalRecord.Call || record instanceof JournalRecord.Abort) {
            return isOfThem(((JournalRecord.OfObject) record).object());
        }
        return record instanceof JournalRecord.Run || !removed(record).isEmpty();
    }

    /** Returns the selected objects whose tombstones are in a record. */
    List<Identity> removed(JournalRecord record) {
        return DirectoryItem.in(record).stream()
                .filter(DirectoryItem::isRemoval)
                .map(DirectoryItem::identity)
                .filter(objects)
                .toList();
    }

    boolean isOfThem(long number) {
        return objects.test(inventory.identity(number));
    }

    private boolean isBetween(long position) {
        return (from == null || from.isAtOrBefore(time, position)) && to.isAtOrAfter(time, position);
    }
}
