package dev.reknit.runtime.shipping;

import dev.reknit.runtime.store.Checksummed;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.History;
import dev.reknit.runtime.store.internal.JournalCopy;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files of a folder at one moment, and the site objects that hold their bytes. A stored manifest is an
 * <i>index</i>, which begins a <i>generation</i>. Each {@link Tail} after it adds the changes of one shipment.
 *
 * @param name the name of its last index or tail
 * @param position the last journal position
 * @param millis everything acknowledged before this time is included, by the clock of the primary
 * @param writtenMillis when the index was written; later than {@code millis} in a takeover. The site keeps the previous
 *     generation for a <i>grace period</i> from then on
 * @param followsErasure whether earlier generations hold erased data, and so get no grace period
 * @param history the branch of the store's journal; the original one for a backup repository
 */
record Manifest(
        ObjectName name,
        long position,
        long millis,
        long writtenMillis,
        SortedMap<String, ShippedFile> files,
        boolean followsErasure,
        History history) {
    /** The version of tails, and of the indexes of a store that has its original history. */
    static final int VERSION = 2;

    /** The version of the other indexes, and the highest that can be read. */
    private static final int WITH_HISTORY = 3;

    /** Returns the state after the given tails, which follow this manifest in order. */
    Manifest with(List<Tail> tails) {
        SortedMap<String, ShippedFile> changed = new TreeMap<>(files);
        Manifest result = this;
        for (Tail each : tails) {
            each.applyTo(changed);
            result = new Manifest(
                    result.name.next(ObjectName.TAIL),
                    each.position(),
                    each.millis(),
                    writtenMillis,
                    changed,
                    /* followsErasure= */ false,
                    history);
        }
        return result;
    }

    /** Returns the extents of all files, grouped by the site object that holds them. */
    Map<String, List<Extent>> objects() {
        return files.values().stream()
                .flatMap(file -> file.extents().stream())
                .collect(Collectors.groupingBy(Extent::object));
    }

    long dataBytes() {
        return files.values().stream().mapToLong(ShippedFile::end).sum();
    }

    /**
     * Returns a time before which this state has every acknowledged call. An idle primary ships nothing, so its
     * heartbeat shows that the state is still current.
     */
    Instant asOf(Site site) throws IOException {
        Heartbeat beat = Heartbeat.read(site, name.token());
        return Instant.ofEpochMilli(
                Math.max(millis, beat != null && beat.position() == position ? beat.asOfMillis() : 0));
    }

    /** Opens this state of a store. Closing its files leaves the site open. */
    JournalCopy open(Download download, @Nullable String copyId) throws IOException {
        // The original history is certain only for the original store, whose copy id is empty; null means unknown.
        boolean isHistoryRecorded = !history.equals(History.ORIGINAL) || "".equals(copyId);
        return new JournalCopy(
                ForwardingFolder.borrow(new ShippedFolder(download, files)),
                new CopyInfo(history, position, copyId, isHistoryRecorded),
                asOf(download.site()));
    }

    byte[] bytes() {
        boolean isOriginal = history.equals(History.ORIGINAL);
        return Checksummed.write(isOriginal ? VERSION : WITH_HISTORY, out -> {
            out.writeLong(position);
            out.writeLong(millis);
            out.writeLong(writtenMillis);
            out.writeBoolean(followsErasure);
            writeFiles(out, files);
            if (!isOriginal) {
                history.write(out);
            }
        });
    }

    static Manifest of(byte[] bytes, ObjectName name) throws IOException {
        DataInputStream in = Checksummed.read(bytes, WITH_HISTORY, name.toString());
        int version = bytes[0]; // Version 1 has neither writtenMillis nor followsErasure.
        long position = in.readLong();
        long millis = in.readLong();
        long written = version > 1 ? in.readLong() : millis;
        boolean followsErasure = version > 1 && in.readBoolean();
        SortedMap<String, ShippedFile> files = readFiles(in, version);
        History history = version < WITH_HISTORY ? History.ORIGINAL : History.read(in);
        return new Manifest(name, position, millis, written, files, followsErasure, history);
    }

    static void writeFiles(DataOutputStream out, Map<String, ShippedFile> files) throws IOException {
        out.writeInt(files.size());
        for (Map.Entry<String, ShippedFile> file : files.entrySet()) {
            out.writeUTF(file.getKey());
            out.writeLong(file.getValue().size());
            Extent.writeAll(out, file.getValue().extents());
        }
    }

    static SortedMap<String, ShippedFile> readFiles(DataInputStream in, int version) throws IOException {
        SortedMap<String, ShippedFile> files = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            files.put(Extent.readName(in), new ShippedFile(in.readLong(), Extent.readAll(in, version)));
        }
        return files;
    }
}
