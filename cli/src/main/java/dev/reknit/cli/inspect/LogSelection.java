package dev.reknit.cli.inspect;

import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.store.RecordReader;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Which records of a log are shown. Marks and runs have no time of their own; they are taken to be of the time of the call before. For one
 * pass over a log, from its beginning.
 */
public final class LogSelection {
    private final Holdings holdings;
    private final Predicate<Identity> objects;
    private final @Nullable PointInTime from;
    private final PointInTime to;
    private Instant time = Instant.MIN;

    /**
     * Creates one.
     *
     * @param objects which objects
     * @param from the first of the records; null for the first there is
     * @param to the last of them
     */
    public LogSelection(Holdings holdings, Predicate<Identity> objects, @Nullable PointInTime from, PointInTime to) {
        this.holdings = holdings;
        this.objects = objects;
        this.from = from;
        this.to = to;
    }

    /** The same, with nothing before the last so many of what is shown. */
    public LogSelection last(int count, Consumer<RecordReader> records) {
        Queue<Long> last = new PriorityQueue<>();
        records.accept((position, type, data) -> {
            if (has(position, type, data)) {
                last.add(position);
                if (last.size() > count) {
                    last.remove();
                }
            }
        });
        Long first = last.isEmpty() ? null : last.peek();
        return new LogSelection(holdings, objects, first == null ? from : PointInTime.of(first), to);
    }

    /** Whether a record is shown. */
    public boolean has(long position, int type, ByteBuffer data) {
        if (RecordType.isCall(type)) {
            time = Instant.ofEpochMilli(data.getLong(data.position() + Long.BYTES + Integer.BYTES));
        }
        if (type == RecordType.UNIT) {
            UnitRecord unit = UnitRecord.read(data.duplicate());
            time = Instant.ofEpochMilli(unit.millis());
            return unit.parts().stream().anyMatch(each -> isOfThem(each.object())) && isBetween(position);
        }
        if (type == RecordType.COMMIT) {
            CommitRecord commit = CommitRecord.read(data);
            time = Instant.ofEpochMilli(commit.millis());
            return (commit.isOfCall()
                            || commit.sections().stream()
                                    .anyMatch(each ->
                                            !each.isInline() || each.data().hasRemaining()))
                    && commit.sections().stream().anyMatch(each -> isOfThem(each.object()))
                    && isBetween(position);
        }
        return switch (type) {
            case RecordType.CALL, RecordType.RETURNED, RecordType.ABORT ->
                isOfThem(data.getLong(data.position())) && isBetween(position);
            case RecordType.OBJECTS -> isBetween(position) && !removed(data).isEmpty();
            case RecordType.RUN -> isBetween(position);
            default -> false;
        };
    }

    /** Returns the selected objects whose tombstones are in a record. */
    List<Identity> removed(ByteBuffer data) {
        List<Identity> all = new ArrayList<>();
        CheckpointDirectory.forEachRemoved(data.duplicate(), (identity, numbers) -> all.add(identity));
        return all.stream().filter(objects).toList();
    }

    boolean isOfThem(long number) {
        return objects.test(holdings.identity(number));
    }

    private boolean isBetween(long position) {
        return (from == null || from.isAtOrBefore(time, position)) && to.isAtOrAfter(time, position);
    }
}
