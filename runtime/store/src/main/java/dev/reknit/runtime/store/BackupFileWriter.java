package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes one file of a backup repository. It has its name when all of it is safe; what was not {@linkplain #finish finished} is gone when it is closed,
 * or worthless after a crash. For one thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class BackupFileWriter implements AutoCloseable {
    private final Folder folder;
    private final BackupFile kind;
    private final FileHeader header;
    private final DataFile file;
    private final SnapshotBlocks blocks;
    private long end = FileHeader.BYTES;
    private boolean closed;
    private boolean finished;

    private BackupFileWriter(Folder folder, BackupFile kind, FileHeader header, DataFile file, SnapshotBlocks blocks) {
        this.folder = folder;
        this.kind = kind;
        this.header = header;
        this.file = file;
        this.blocks = blocks;
    }

    /**
     * Begins a file.
     *
     * @param keys what it is encrypted with; null for not at all
     */
    public static BackupFileWriter begin(Folder folder, BackupFile kind, long number, @Nullable KeyProvider keys)
            throws IOException {
        StoreEncryption secrets = new StoreEncryption(keys);
        FileHeader header = secrets.header(kind.kind, number, 0);
        discard(folder, kind);
        DataFile file = folder.create(kind.unborn());
        return Segments.orClose(
                file,
                () -> new BackupFileWriter(
                        folder,
                        kind,
                        header,
                        file,
                        new SnapshotBlocks(file, header, new SnapshotForm(secrets, false))));
    }

    /** Deletes what an earlier one has left. */
    public static void discard(Folder folder, BackupFile kind) throws IOException {
        if (folder.list().contains(kind.unborn())) {
            folder.delete(kind.unborn());
        }
    }

    /** The number of the file. */
    public long number() {
        return header.number();
    }

    /** Adds a record; where it stands in the file. */
    public long add(int type, PackedRecord record) throws IOException {
        try {
            long at = blocks.add(type, record.form(), record.data());
            end = at + Frame.size(record.length() + (header.key().isEmpty() ? 0 : FileCipher.OVERHEAD));
            return at;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Where the next record will stand. */
    public long end() {
        return end;
    }

    /** Adds the last record, by which the others are found, and makes the file safe and seen. */
    public void finish(int type, PackedRecord last) throws IOException {
        long at = add(type, last);
        try {
            blocks.end();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        file.write(0, header.with(at).bytes());
        file.force();
        closeFile();
        folder.rename(kind.unborn(), header.file());
        finished = true;
        folder.sync();
    }

    private void closeFile() throws IOException {
        if (!closed) {
            closed = true;
            try (file;
                    blocks) {
                // Both are closed, whatever one of them throws.
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** Gives up what was not finished. */
    @Override
    public void close() throws IOException {
        try {
            closeFile();
        } finally {
            if (!finished) {
                discard(folder, kind);
            }
        }
    }
}
