package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.PackedRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Writes the packs and the file list of one backup, and counts its progress. */
final class BackupWriter {
    /** Progress is reported after this many bytes or {@link #PROGRESS_FILES} files, whichever comes first. */
    private static final long PROGRESS_BYTES = 1 << 20;

    private static final long PROGRESS_FILES = 1_000;

    private final PackWriter packs;
    private final EntryWriter list;
    private final ContentWriter contents;
    private final Consumer<BackupProgress> progress;
    private final Consumer<String> problems;
    private final List<Origin.StoreMark> stores = new ArrayList<>();

    /** False if a store could not be checked for missing files, for lack of its keys. */
    private boolean audited = true;

    /** Whether a folder is traversed, as opposed to the files of a store alone. */
    private boolean coversFolder;

    private boolean reportedDamage;

    /** The part of {@link #bytes} that belongs to stores. */
    private long storeBytes;

    /** The bytes that were read back from the repository. They count as activity in reports, but not as progress. */
    private long verifiedBytes;

    /** Estimates the total size for progress reports; 0 if it is unknown. */
    private LongSupplier expected;

    private final Set<String> missed = new LinkedHashSet<>();
    private List<String> excluded = List.of();

    // The number and size of the entries that were added, and the bytes that were read from the source.
    private long files;
    private long bytes;
    private long readBytes;

    /** The bytes read from files that have not been added yet. */
    private long pendingBytes;

    /** The bytes, including verified ones, at the last progress report. */
    private long reportedBytes;

    private long reportedFiles;

    BackupWriter(PackWriter packs, EntryWriter list, BackupOptions options, long expected) {
        this.packs = packs;
        this.list = list;
        this.contents = new ContentWriter(packs);
        this.progress = options.progress();
        this.problems = options.problems();
        this.expected = () -> expected;
    }

    /** Sets the estimate of the total size, unless an earlier backup has provided one. */
    void expect(LongSupplier estimate) {
        if (expected.getAsLong() == 0) {
            expected = estimate;
        }
    }

    /** Adds an entry that has no content, or whose content is already stored. */
    void add(Entry entry) throws IOException {
        count(entry);
        // Chunks are stored in the background, and the entry must not be listed before its chunks.
        packs.then(() -> list.add(entry));
    }

    /** Stores the content of a file, to be {@linkplain #add added} afterwards. */
    ContentWriter.Stored store(ContentWriter.Source source, long expectedBytes, Function<byte[], PackedRecord> packing)
            throws IOException {
        return contents.write(
                (into, from, length) -> {
                    int more = source.read(into, from, length);
                    readBytes += Math.max(0, more);
                    pendingBytes += Math.max(0, more);
                    reportProgress();
                    return more;
                },
                expectedBytes,
                packing);
    }

    private void count(Entry entry) {
        files++;
        bytes += entry.size();
        pendingBytes = Math.max(0, pendingBytes - entry.size());
        reportProgress();
    }

    private void reportProgress() {
        long done = bytes + pendingBytes;
        if (done + verifiedBytes - reportedBytes >= PROGRESS_BYTES || files - reportedFiles >= PROGRESS_FILES) {
            reportedBytes = done + verifiedBytes;
            reportedFiles = files;
            long all = expected.getAsLong();
            progress.accept(
                    new BackupProgress(files, done, all == 0 ? 0 : Math.max(all, done), readBytes + verifiedBytes));
        }
    }

    /** Records a file that could not be read, or a folder that could not be read completely. */
    void miss(String path) {
        missed.add(path);
    }

    void problem(String text) {
        problems.accept(text);
    }

    /** Reports, once, that chunks of earlier backups are damaged or missing. */
    void reportDamagedChunks() {
        if (!reportedDamage) {
            reportedDamage = true;
            problem(
                    "The repository has damaged or missing chunks. Those found were stored again from the source. To check all backups, run reknit verify.");
        }
    }

    /** Counts bytes that were read back from the repository. */
    void verified(long more) {
        verifiedBytes += more;
        reportProgress();
    }

    /** Makes all content so far readable. */
    void flush() throws IOException {
        packs.flush();
    }

    void addStore(Origin.StoreMark store, long size, boolean isAudited) {
        stores.add(store);
        storeBytes += size;
        audited &= isAudited;
    }

    /** Returns the origin for the manifest, with the stores and sizes that have been added so far. */
    Origin origin(long repository, String id, String host, long lastPack) {
        long otherBytes = coversFolder ? bytes - storeBytes : Origin.STORE_ONLY;
        return new Origin(repository, id, host, lastPack, audited, otherBytes, List.copyOf(stores));
    }

    List<String> missed() {
        return List.copyOf(missed);
    }

    /** Records that the backup covers a whole folder, except for the paths that match the patterns. */
    void beginFolder(List<String> patterns) {
        excluded = patterns;
        coversFolder = true;
    }

    List<String> excluded() {
        return excluded;
    }

    long files() {
        return files;
    }

    long bytes() {
        return bytes;
    }

    long read() {
        return readBytes;
    }
}
