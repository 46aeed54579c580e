package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Folder;
import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.runtime.store.PackedRecord;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.StoreVerification;
import dev.reknit.runtime.store.internal.CopyAudit;
import dev.reknit.runtime.store.internal.CopyInfo;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Backs up a store that may be in use, and verifies the copy by reading it back. Immutable files that an earlier backup
 * contains are taken from that backup, so local damage to them does not propagate. From a remote repository, only the
 * new chunks are read back; {@link BackupRun} samples the others.
 *
 * <p>{@link #run} stores the files again if damage comes from an earlier backup: once for damaged chunks in the
 * repository, and once for files that were damaged when they were backed up. Damage that remains is in the store
 * itself, and is reported.
 */
final class StoreBackup {
    private static final int HEADER_BYTES = 128;

    private final Folder store;

    /** The store's files in the earlier backups, by name. Removing one has it read from the store again. */
    private final Map<String, Entry> earlierFiles;

    private final BackupWriter writer;

    /** The path of the store within the source; empty if the store is the source. */
    private final String path;

    private final ChunkReader reader;
    private final @Nullable KeyProvider keys;

    /** The last pack whose chunks need not be downloaded; 0 for none. */
    private final long lastKnownPack;

    /** The entries of the consistent set that {@link #storeFiles} has last stored, by name. */
    private final SortedMap<String, Entry> files = new TreeMap<>();

    /** The last position of the log that has been stored. */
    private long position;

    /** False if the copy could not be checked for missing files, because a key is missing. */
    private boolean audited = true;

    /** Set by {@link #ofReplaced}; null to derive it from the store. */
    private @Nullable CopyInfo givenInfo;

    /** The entry of each file that was stored or reused. It may include files that the final copy does not need. */
    private final Map<String, Entry> storedEntries = new HashMap<>();

    StoreBackup(
            Folder store,
            String path,
            Map<String, Entry> earlierFiles,
            BackupWriter writer,
            ChunkReader reader,
            @Nullable KeyProvider keys,
            long lastKnownPack) {
        this.lastKnownPack = lastKnownPack;
        this.store = store;
        this.path = path;
        this.earlierFiles = earlierFiles;
        this.writer = writer;
        this.reader = reader;
        this.keys = keys;
    }

    /**
     * Makes this the backup of a replaced store, whose segments are all read, since it may have diverged from its
     * backups.
     *
     * @param info null to read it from the store
     */
    StoreBackup ofReplaced(@Nullable CopyInfo info) {
        givenInfo = info;
        earlierFiles.keySet().removeIf(StoreLayout::isSegment);
        return this;
    }

    /** Stores the data files, and returns their entries by name, so that the caller can add them in traversal order. */
    SortedMap<String, Entry> run() throws IOException {
        if (path.isEmpty()) {
            long size = StoreFiles.bytes(store);
            writer.expect(() -> size);
        }
        Folder copy = storeFiles();
        List<Flaw> flaws;
        try {
            flaws = findDamage(copy);
        } catch (StoreException e) {
            // The copy cannot be read back. If reused chunks are damaged, verifying them drops them from the index, so
            // that a second copy stores them again.
            if (areChunksIntact()) {
                throw e;
            }
            writer.reportDamagedChunks();
            copy = storeFiles();
            flaws = findDamage(copy);
        }
        // An earlier backup may have a damaged file that has since been repaired.
        boolean forgotDamagedFiles =
                earlierFiles.keySet().removeAll(flaws.stream().map(Flaw::file).toList());
        if (forgotDamagedFiles) {
            copy = storeFiles();
            flaws = findDamage(copy);
        }
        flaws.addAll(StoreLayout.checkBounds(store));
        flaws.forEach(this::reportFlaw);
        writer.addStore(
                new Origin.StoreMark(path, StoreLayout.id(copy), position, info(copy), keysOf(copy)),
                files.values().stream().mapToLong(Entry::size).sum(),
                audited);
        return files;
    }

    private boolean areChunksIntact() throws IOException {
        List<ChunkId> pieces =
                files.values().stream().flatMap(each -> each.pieces().stream()).toList();
        return new BackupVerification(reader, new ArrayList<>()).areWhole(pieces);
    }

    private void reportFlaw(Flaw flaw) {
        writer.miss(FileNames.join(path, flaw.file()));
        writer.problem("The store in " + store + " is damaged: " + flaw.file() + ": " + flaw.text()
                + ". Its last complete backups are kept. Restore one, or run reknit repair --from.");
    }

    /** Returns the last position of the log that the backup has. */
    long position() {
        return position;
    }

    private CopyInfo info(Folder copy) throws IOException {
        // The final mark of a clean close is not shipped to sites, so it does not count as the last record.
        return givenInfo != null
                ? givenInfo
                : new CopyInfo(
                        History.of(store),
                        StoreFiles.endsWithClose(copy) ? position - 1 : position,
                        StoreLayout.copyId(store),
                        /* isRecorded= */ !History.isUnknown(store));
    }

    private static List<String> keysOf(Folder copy) throws IOException {
        return StoreLayout.filesByKey(copy).keySet().stream()
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /** Stores a consistent set of the store's files, and returns a view of them as the backup has them. */
    private Folder storeFiles() throws IOException {
        files.clear();
        for (StoreFiles.Part each : StoreFiles.read(store, this::storeOrReuse)) {
            files.put(each.name(), Objects.requireNonNull(storedEntries.get(each.name())));
            position = Math.max(position, each.next() - 1);
        }
        writer.flush();
        return new BackupFolder(files, reader, store.toString()).preferring(store, lastKnownPack);
    }

    private List<Flaw> findDamage(Folder copy) {
        List<Flaw> flaws = new ArrayList<>(StoreVerification.of(copy).flaws());
        flaws.removeIf(each -> each.kind() != Flaw.Kind.DAMAGED);
        try {
            if (flaws.isEmpty()) {
                CopyAudit.all().forEach(each -> flaws.addAll(each.missingFiles(copy, keys)));
            }
        } catch (RuntimeException e) {
            if (e instanceof StoreCorruptException || e.getCause() instanceof IOException) {
                throw e;
            }
            audited = false; // A key is missing; providers report that by exceptions of their own.
        }
        return flaws;
    }

    /**
     * Stores one file, or reuses the unchanged snapshot of an earlier backup. The entry gives three fields other
     * meanings:
     *
     * <ul>
     *   <li>{@code modified} is the end of the file's records.
     *   <li>{@code file} is the next log position or, for a snapshot, an identifying checksum.
     *   <li>{@code changed} is 0 for a segment, which therefore never counts as unchanged, and 1 for a snapshot.
     * </ul>
     */
    private void storeOrReuse(StoreFiles.Part part, DataFile file) throws IOException {
        boolean isSnapshot = part.next() == 0;
        long positionOrChecksum = isSnapshot ? identity(file) : part.next();
        Entry entry = new Entry(
                FileNames.join(path, part.name()),
                Entry.Kind.FILE,
                Entry.NO_MODE,
                /* user= */ 0,
                /* group= */ 0,
                /* modified= */ part.end(),
                /* changed= */ isSnapshot ? 1 : 0,
                /* file= */ positionOrChecksum,
                part.bytes(),
                /* target= */ "",
                List.of());
        Entry before = earlierFiles.get(part.name());
        if (before != null && entry.isAsIn(before) && reader.index().hasAll(before.pieces())) {
            storedEntries.put(part.name(), before);
            return;
        }
        ContentWriter.Stored stored = content(file, part.end(), writer);
        if (stored.bytes() < part.end()) {
            throw new IOException(part.name() + " became shorter while it was read");
        }
        storedEntries.put(part.name(), entry.with(stored.pieces()));
    }

    /** Stores the first bytes of a file. */
    static ContentWriter.Stored content(DataFile file, long end, BackupWriter writer) throws IOException {
        long[] at = {0};
        return writer.store(
                (into, from, length) -> {
                    int most = (int) Math.min(length, end - at[0]);
                    int read = most == 0 ? 0 : file.read(at[0], ByteBuffer.wrap(into, from, most));
                    at[0] += read;
                    return read == 0 ? -1 : read;
                },
                end,
                PackedRecord::of); // Avoid Zstandard, so that every application can read the backup.
    }

    /**
     * Returns a checksum that identifies a file. It covers the header, which has a random number and the time of
     * writing.
     */
    private static long identity(DataFile file) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        int _ = file.read(0, header);
        CRC32C checksum = new CRC32C();
        checksum.update(header.flip());
        return checksum.getValue();
    }
}
