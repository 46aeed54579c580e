package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * Writes one file of a backup repository. The file gets its final name only once it is durable. An {@linkplain #finish
 * unfinished} file is deleted on close, and ignored after a crash. Not thread-safe.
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
     * Creates a file.
     *
     * @param keys the encryption keys; null for no encryption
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

    /** Deletes the temporary file that an earlier writer left behind. */
    public static void discard(Folder folder, BackupFile kind) throws IOException {
        if (folder.list().contains(kind.unborn())) {
            folder.delete(kind.unborn());
        }
    }

    /** Returns the number of the file. */
    public long number() {
        return header.number();
    }

    /** Appends a record, and returns its offset. */
    public long add(int type, PackedRecord record) throws IOException {
        try {
            long at = blocks.add(type, record.form(), record.data());
            end = at + Frame.size(record.length() + (header.key().isEmpty() ? 0 : FileCipher.OVERHEAD));
            return at;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Returns the offset of the next record. */
    public long end() {
        return end;
    }

    /** Appends the last record, which indexes the others. Then fsyncs the file and gives it its final name. */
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
                // Closes the blocks and the file, even if closing one of them throws.
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
    }

    /** Closes the file, and deletes it if it is unfinished. */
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
