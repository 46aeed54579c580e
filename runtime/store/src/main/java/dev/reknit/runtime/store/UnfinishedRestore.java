package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The folder of a store during a restore. Other readers see an invalid first segment, and reject the store. So no
 * application can start from a partial restore, no matter when the restore is interrupted.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnfinishedRestore implements Folder {
    /** The magic number of the restore marker: "RKNITRST" in ASCII. */
    static final long MAGIC = 0x524B4E4954525354L;

    private static final String MARK = Segments.name(0);
    private static final String TEMPORARY = "restore.tmp";

    private final Folder folder;

    /**
     * Creates a view of a folder that hides the restore marker, if there is one. Closing the view leaves the folder
     * open.
     */
    public UnfinishedRestore(Folder folder) {
        this.folder = folder;
    }

    /** Returns whether a folder has or had a store, so that a restore to it replaces that store, and is no copy. */
    public static boolean isInPlace(Folder folder) throws IOException {
        return folder.list().stream()
                .anyMatch(each ->
                        StoreLayout.isData(each) || StoreLayout.isBounds(each) || each.equals(StoreLayout.TICKET));
    }

    /** Returns the note that an unfinished restore passed to {@link #begin}; null if there is no such restore. */
    public @Nullable String note() throws IOException {
        if (!folder.list().contains(MARK)) {
            return null;
        }
        try (DataFile file = folder.open(MARK)) {
            ByteBuffer magic = ByteBuffer.allocate(Long.BYTES);
            file.read(0, magic);
            if (magic.getLong(0) == StoreLayout.REPAIR_MAGIC) {
                // The marker is that of an interrupted repair, and has no note. Only the whole store can be replaced
                // then.
                return "";
            }
            ByteBuffer note = ByteBuffer.allocate((int) Math.max(0, file.size() - Long.BYTES));
            file.read(Long.BYTES, note);
            return new String(note.array(), StandardCharsets.UTF_8);
        }
    }

    /** Pauses the workflows of the store, and records its identity. Precedes any change to its data. */
    public void prepare() throws IOException {
        List<String> names = folder.list();
        if (names.contains(StoreLayout.WORKFLOWS)) {
            folder.delete(StoreLayout.WORKFLOWS);
            folder.sync();
        }
        if (!names.contains(MARK)) {
            CopyId.keep(folder);
        }
    }

    /** {@linkplain #prepare Prepares} the folder, and marks it as being restored. */
    public void begin(String note) throws IOException {
        prepare();
        if (folder.list().contains(TEMPORARY)) {
            folder.delete(TEMPORARY);
        }
        byte[] text = note.getBytes(StandardCharsets.UTF_8);
        try (DataFile file = folder.create(TEMPORARY)) {
            file.write(
                    0,
                    ByteBuffer.allocate(Long.BYTES + text.length)
                            .putLong(MAGIC)
                            .put(text)
                            .flip());
            file.force();
        }
        folder.rename(TEMPORARY, MARK);
        folder.sync();
    }

    /** Deletes the log, its history and the snapshots. */
    public void clear() throws IOException {
        StoreLayout.deleteBounds(this);
        HistoryFiles.delete(this);
        for (long each : Snapshots.numbers(this)) {
            delete(Snapshot.file(each));
        }
        for (long each : Segments.in(this)) {
            delete(Segments.name(each));
        }
        sync();
    }

    /** Completes the restore and removes the marker, so that the store can be opened. */
    public void finish() throws IOException {
        folder.sync();
        JournalBounds.reset(this);
        CopyId.assign(this);
        folder.delete(MARK);
        folder.sync();
    }

    @Override
    public List<String> list() throws IOException {
        List<String> names = new ArrayList<>(folder.list());
        names.removeAll(List.of(MARK, TEMPORARY));
        return names;
    }

    @Override
    public DataFile create(String name) throws IOException {
        return folder.create(name);
    }

    @Override
    public DataFile open(String name) throws IOException {
        return folder.open(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        folder.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        folder.delete(name);
    }

    @Override
    public void sync() throws IOException {
        folder.sync();
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return folder.toString();
    }
}
