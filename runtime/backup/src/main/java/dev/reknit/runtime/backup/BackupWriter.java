package dev.reknit.runtime.backup;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** What one backup is written with: the packs, its list of files, and the counts of both. */
final class BackupWriter {
    /** Told of after so many bytes or files, whichever comes first. */
    private static final long TOLD_BYTES = 1 << 20;

    private static final long TOLD_FILES = 1_000;

    private final PackWriter packs;
    private final EntryWriter list;
    private final ContentWriter contents;
    private final Consumer<BackupProgress> progress;
    private LongSupplier expected;
    private final Set<String> missed = new LinkedHashSet<>();
    private List<String> excluded = List.of();
    private long files;
    private long bytes;
    private long read;

    /** Bytes that were read of files that are not added yet. */
    private long pending;

    private long toldBytes;
    private long toldFiles;

    BackupWriter(
            PackWriter packs, EntryWriter list, boolean isStore, Consumer<BackupProgress> progress, long expected) {
        this.packs = packs;
        this.list = list;
        this.contents = new ContentWriter(packs, isStore);
        this.progress = progress;
        this.expected = () -> expected;
    }

    /** Says how many bytes there will be, unless an earlier backup did. */
    void expect(LongSupplier estimate) {
        if (expected.getAsLong() == 0) {
            expected = estimate;
        }
    }

    /** Adds something that has no content, or one that is known. */
    void add(Entry entry) throws IOException {
        count(entry);
        packs.then(() -> list.add(entry));
    }

    /** Stores the content of a file, to be {@linkplain #add added} afterwards. */
    ContentWriter.Stored store(ContentWriter.Source source, long expectedBytes) throws IOException {
        return contents.write(
                (into, from, length) -> {
                    int more = source.read(into, from, length);
                    read += Math.max(0, more);
                    pending += Math.max(0, more);
                    tell();
                    return more;
                },
                expectedBytes);
    }

    private void count(Entry entry) {
        files++;
        bytes += entry.size();
        pending = Math.max(0, pending - entry.size());
        tell();
    }

    private void tell() {
        long done = bytes + pending;
        if (done - toldBytes >= TOLD_BYTES || files - toldFiles >= TOLD_FILES) {
            toldBytes = done;
            toldFiles = files;
            long all = expected.getAsLong();
            progress.accept(new BackupProgress(files, done, all == 0 ? 0 : Math.max(all, done), read));
        }
    }

    /** Notes a file that could not be read, or a folder of which not all could. */
    void miss(String path) {
        missed.add(path);
    }

    List<String> missed() {
        return List.copyOf(missed);
    }

    void exclude(List<String> patterns) {
        excluded = patterns;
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
        return read;
    }
}
