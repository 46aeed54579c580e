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
 * after it is deleted. Records that are appended later are hidden: they read as zeros.
 */
final class PinnedFolder extends ReadFolder {
    private static final int MAX_ATTEMPTS = 2_000;

    /** The time to wait for a record that is being written to become valid. */
    private static final long WRITE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Stands for the first position of no segment. */
    private static final long NO_SEGMENT = 0;

    /** An {@link #end} that hides nothing. */
    private static final long WHOLE_FILE = Long.MAX_VALUE;

    private final Folder folder;
    /** The open data files, by name. Other files are not pinned. */
    private final Map<String, DataFile> files = new HashMap<>();

    private List<String> names = List.of();

    /** The first position of the segment to which {@link #end} refers: the newest one, if its header is intact. */
    private long newest = NO_SEGMENT;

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
        closeOutdated(listed);
        names = listed;
        try {
            openNewestFirst(listed);
        } catch (NoSuchFileException deleted) {
            return false;
        }
        advanceEnd();
        return stableNames().equals(listed);
    }

    /** Closes the files of earlier attempts that are no longer listed, or may have been replaced. */
    private void closeOutdated(List<String> listed) throws IOException {
        Set<String> wanted = new HashSet<>(listed);
        // An erasure starts a new segment, and then replaces the older segments with files of the same names.
        boolean hasNewSegment =
                listed.stream().anyMatch(each -> StoreLayout.isSegment(each) && !files.containsKey(each));
        for (String each : List.copyOf(files.keySet())) {
            if (!wanted.contains(each) || (hasNewSegment && StoreLayout.isSegment(each))) {
                Objects.requireNonNull(files.remove(each)).close();
            }
        }
        if (hasNewSegment) {
            newest = NO_SEGMENT; // The end was found in a file that is now closed.
        }
    }

    /**
     * Opens the data files that are not open yet. A concurrent erasure first removes the records of a deleted object,
     * and then the newer record that marks it as deleted. If the oldest file were opened first, this method could get
     * an old file from before the erasure and a new one from after it, and the object would reappear.
     */
    private void openNewestFirst(List<String> listed) throws IOException {
        for (int i = listed.size() - 1; i >= 0; i--) {
            String name = listed.get(i);
            if (StoreLayout.isData(name) && !files.containsKey(name)) {
                files.put(name, folder.open(name));
            }
        }
    }

    private List<String> stableNames() throws IOException {
        return folder.list().stream().filter(each -> !each.endsWith(".tmp")).toList();
    }

    /** Moves {@link #end} past the valid records of the newest segment, from where the last attempt has left it. */
    private void advanceEnd() throws IOException {
        List<Long> segments = Segments.in(this);
        long last = segments.isEmpty() ? NO_SEGMENT : segments.getLast();
        if (last != newest) {
            newest = last;
            end = FileHeader.BYTES;
            nextRecord = last;
        }
        Frames frames = framesAtEnd();
        if (frames == null) {
            newest = NO_SEGMENT;
            return;
        }
        while (frames.next()) {
            end = frames.nextOffset();
            nextRecord = frames.nextSequence();
        }
    }

    /**
     * Decides whether non-zero bytes after the last record stay hidden. They stay hidden if the owner is writing them.
     * If the next record is still invalid after a pause, they are exposed as a flaw.
     */
    private void exposeDamage() throws IOException {
        Frames frames = framesAtEnd();
        if (frames != null && !frames.endsInZeros()) {
            LockSupport.parkNanos(WRITE_NANOS);
            if (!Objects.requireNonNull(framesAtEnd()).next()) {
                end = WHOLE_FILE;
            }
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
        boolean isNewestSegment = newest != NO_SEGMENT && name.equals(Segments.name(newest));
        return new FilePrefix(file, isNewestSegment ? end : WHOLE_FILE, /* ownsFile= */ false);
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
