package dev.reknit.workflow.internal.history;

import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The stored records of one call of {@code Workflows.map} or {@code forEach}. Not thread-safe.
 *
 * <p>A {@code MAP} record begins the call. Its items have the positions just below its own. Their records are those of
 * any step, but are packed into {@code ITEMS} records, so that items which end together share a commit. An item whose
 * function has called no step has an {@code END} record. A {@code RETRY} record discards the item's earlier ones, and
 * so does a result that an operator has appended to the history.
 */
public final class MapRecords {
    private static final int HEADER_BYTES = Integer.BYTES + 1;
    private static final Kind[] KINDS = Kind.values();

    private final StoredRecord start;
    private final List<StoredRecord> later = new ArrayList<>();

    /**
     * The state of a map, as of one {@code ITEMS} record.
     *
     * @param limit the number of items that may start; less than the map's size after a failure
     * @param isDirect whether the map has ended, and the result of each item is the immutable result of the same step
     */
    public record Status(int finished, int limit, boolean isDirect) {}

    MapRecords(StoredRecord start) {
        this.start = start;
    }

    void add(StoredRecord record) {
        later.add(record);
    }

    public StoredRecord start() {
        return start;
    }

    public int size() {
        return start.attempt();
    }

    /** Returns the position of the item with the index 0. */
    public int firstPosition() {
        return start.position() - size();
    }

    /** Returns the number of items that may run at a time, as the call has first requested it. */
    public int concurrency() {
        return ByteBuffer.wrap(start.payload()).getInt(StoredRecord.FINGERPRINT_BYTES);
    }

    /** Returns the latest status, without the number of finished items. */
    public Status status() {
        return later.reversed().stream()
                .filter(each -> each.kind() == Kind.ITEMS)
                .map(each -> ByteBuffer.wrap(each.payload()))
                .map(each -> new Status(/* finished= */ 0, each.getInt(), each.get() != 0))
                .findFirst()
                .orElse(new Status(/* finished= */ 0, size(), /* isDirect= */ false));
    }

    /** Returns the records of all items, in the order of their commits, with the discarded ones. */
    public Stream<StoredRecord> all() {
        return expand(later.stream());
    }

    /** Returns the valid records of each item, by its index. The caller may change the outer list. */
    public List<List<StoredRecord>> byItem() {
        List<List<StoredRecord>> items = new ArrayList<>(Collections.nCopies(size(), List.of()));
        all().forEach(each -> {
            int index = Math.abs(each.position()) - firstPosition();
            boolean discards = each.kind() == Kind.RETRY || BlockedStep.isGiven(each);
            // The time that the function has read before its step has a negative position, and stays valid.
            List<StoredRecord> records = new ArrayList<>(items.get(index));
            records.removeIf(earlier -> discards && earlier.position() > 0);
            if (each.kind() != Kind.RETRY) {
                records.add(each);
            }
            items.set(index, List.copyOf(records));
        });
        return items;
    }

    /** Returns whether a record ends the work of its item. */
    public static boolean finishes(StoredRecord ofItem) {
        return Replay.isOutcome(ofItem) || ofItem.kind() == Kind.END;
    }

    /** Replaces each {@code ITEMS} record by those of its items; by none if its encryption key is missing. */
    public static Stream<StoredRecord> expand(Stream<StoredRecord> history) {
        Map<String, String> names = new HashMap<>();
        return history.flatMap(each -> each.kind() == Kind.ITEMS ? unpack(each, names).stream() : Stream.of(each));
    }

    /** Leaves only the latest {@code ITEMS} record of each map, whose name has the progress. */
    public static List<StoredRecord> collapse(List<StoredRecord> history) {
        Map<Integer, Integer> latest = new HashMap<>();
        history.stream()
                .filter(each -> each.kind() == Kind.ITEMS)
                .forEach(each -> latest.put(each.position(), each.index()));
        return history.stream()
                .filter(each -> each.kind() != Kind.ITEMS || latest.getOrDefault(each.position(), 0) == each.index())
                .toList();
    }

    /** Returns the progress of a map whose latest record is given; empty for any other record. */
    public static String progress(StoredRecord last) {
        return switch (last.kind()) {
            case MAP -> progress(0, last.attempt());
            case ITEMS -> last.name();
            default -> "";
        };
    }

    private static String progress(int finished, int size) {
        return Math.min(finished, size) + " of " + size + " items";
    }

    /** Returns the {@code ITEMS} record with an index in the run's history. */
    public StoredRecord pack(int index, long time, Status status, List<StoredRecord> records) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeInt(status.limit);
            out.writeBoolean(status.isDirect);
            for (StoredRecord each : records) {
                out.writeInt(each.position());
                out.writeByte(each.kind().ordinal());
                out.writeUTF(each.name());
                out.writeLong(each.time());
                out.writeInt(each.attempt());
                out.writeUTF(each.error());
                out.writeInt(each.payload().length);
                out.write(each.payload());
            }
        } catch (IOException tooLong) {
            throw new UncheckedIOException(tooLong);
        }
        String name = progress(status.finished, size());
        return new StoredRecord(index, start.position(), Kind.ITEMS, name, time, 0, "", bytes.toByteArray());
    }

    /** Unpacks records, which get the index of their {@code ITEMS} record, and share equal names. */
    private static List<StoredRecord> unpack(StoredRecord packed, Map<String, String> names) {
        List<StoredRecord> records = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(packed.payload()))) {
            for (in.skipBytes(HEADER_BYTES); in.available() > 0; ) {
                records.add(new StoredRecord(
                        packed.index(),
                        in.readInt(),
                        KINDS[in.readByte()],
                        names.computeIfAbsent(in.readUTF(), each -> each),
                        in.readLong(),
                        in.readInt(),
                        names.computeIfAbsent(in.readUTF(), each -> each),
                        in.readNBytes(in.readInt())));
            }
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
        return records;
    }
}
