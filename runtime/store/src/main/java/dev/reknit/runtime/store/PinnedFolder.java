package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The files of a store as of one moment, while its owner continues to write, compact and prune.
 *
 * <p>All data files are opened, and the end of the journal is fixed, between two equal listings of the folder. So the
 * journal extends to the position of every snapshot, and refers to no absent snapshot. An open file stays readable
 * after it is deleted.
 */
final class PinnedFolder extends ReadFolder {
    private static final int MAX_ATTEMPTS = 2_000;

    /** The time to wait for a record that is being written to become valid. */
    private static final long WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Folder folder;
    private final Map<String, DataFile> files = new HashMap<>();
    private List<String> names = List.of();

    /** The first position of the newest segment; 0 if there is no segment, or its header is damaged. */
    private long newest;

    /** The offset from which the newest segment reads as 0. */
    private long end;

    /** The position of the record that would begin at {@link #end}. */
    private long nextRecord;

    private PinnedFolder(Folder folder) {
        this.folder = folder;
    }

    static PinnedFolder of(Folder folder) throws IOException {
        PinnedFolder pinned = new PinnedFolder(folder);
        try {
            for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
                if (pinned.tryToPin()) {
                    pinned.exposeDamage();
                    return pinned;
                }
            }
            throw new IOException("its files are replaced faster than they can be opened; try again under lower load");
        } catch (IOException | RuntimeException e) {
            pinned.close();
            throw e;
        }
    }

    /**
     * Makes one attempt to pin the files, and returns whether it succeeded. Each attempt opens and scans only the files
     * and records that are new.
     */
    private boolean tryToPin() throws IOException {
        List<String> listed = stableNames();
        Set<String> wanted = new HashSet<>(listed);
        boolean hasNewSegment =
                listed.stream().anyMatch(each -> StoreLayout.isSegment(each) && !files.containsKey(each));
        for (String each : List.copyOf(files.keySet())) {
            // An erasure starts a new segment, and then replaces the older segments with files of the same names.
            if (!wanted.contains(each) || (hasNewSegment && StoreLayout.isSegment(each))) {
                Objects.requireNonNull(files.remove(each)).close();
            }
        }
        newest = hasNewSegment ? 0 : newest;
        names = listed;
        try {
            // Open the newest first. An erasure removes its tombstone last, so if the tombstone is gone, the older
            // segments are already erased.
            for (int i = listed.size() - 1; i >= 0; i--) {
                if (StoreLayout.isData(listed.get(i)) && !files.containsKey(listed.get(i))) {
                    files.put(listed.get(i), folder.open(listed.get(i)));
                }
            }
        } catch (NoSuchFileException deleted) {
            return false;
        }
        findEnd();
        return stableNames().equals(listed);
    }

    private List<String> stableNames() throws IOException {
        return folder.list().stream().filter(each -> !each.endsWith(".tmp")).toList();
    }

    private void findEnd() throws IOException {
        List<Long> segments = Segments.in(this);
        long last = segments.isEmpty() ? 0 : segments.get(segments.size() - 1);
        if (last != newest) {
            newest = last;
            end = FileHeader.BYTES;
            nextRecord = last;
        }
        Frames frames = framesAtEnd();
        while (frames != null && frames.next()) {
            end = frames.nextOffset();
            nextRecord = frames.nextSequence();
        }
        newest = frames == null ? 0 : newest;
    }

    /**
     * Decides whether non-zero bytes after the last record stay hidden. They stay hidden if the owner is writing them.
     * If the next record is still invalid after a pause, they are exposed as a flaw.
     */
    private void exposeDamage() throws IOException {
        Frames frames = framesAtEnd();
        if (frames != null && !frames.endsInZeros()) {
            LockSupport.parkNanos(WRITE_NANOS);
            end = Objects.requireNonNull(framesAtEnd()).next() ? end : Long.MAX_VALUE;
        }
    }

    private @Nullable Frames framesAtEnd() throws IOException {
        DataFile file = files.get(Segments.name(newest));
        FileHeader header = file == null ? null : FileHeader.read(file, FileHeader.Kind.SEGMENT, newest);
        if (file == null || header == null) {
            return null;
        }
        Frames frames = new Frames(file, Math.min(file.size(), header.extent()), header.id(), newest);
        frames.skipTo(end, nextRecord);
        return frames;
    }

    @Override
    public List<String> list() {
        return new ArrayList<>(names);
    }

    @Override
    public DataFile open(String name) throws IOException {
        DataFile file = files.get(name);
        if (file == null && StoreLayout.isData(name)) {
            throw new NoSuchFileException(name);
        }
        if (file == null) {
            return folder.open(name);
        }
        return new FilePrefix(file, newest != 0 && name.equals(Segments.name(newest)) ? end : Long.MAX_VALUE, false);
    }

    @Override
    public void close() throws IOException {
        try (folder) {
            for (DataFile each : files.values()) {
                each.close();
            }
        }
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
