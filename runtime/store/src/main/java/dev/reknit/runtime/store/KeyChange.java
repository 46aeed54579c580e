package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encrypts the files of a closed store with the current key. Every record keeps its size and offset, so the indexes of
 * packs stay valid, and no knowledge of the content is needed. Each file is replaced atomically: after a crash it has
 * one of the two keys, and the change can be repeated.
 */
final class KeyChange {
    private static final int CHUNK = 1 << 20;

    private KeyChange() {}

    /**
     * Returns the names of the data files, grouped by the ids of their keys. Unencrypted files are listed under the
     * empty id.
     */
    static SortedMap<String, List<String>> filesByKey(Folder folder) throws IOException {
        SortedMap<String, List<String>> files = new TreeMap<>();
        for (FileHeader each : headers(folder)) {
            files.computeIfAbsent(each.key(), any -> new ArrayList<>()).add(each.file());
        }
        return files;
    }

    /** Returns the headers of all data files. Damaged headers are left out, because verification reports them. */
    private static List<FileHeader> headers(Folder folder) throws IOException {
        List<FileHeader> headers = new ArrayList<>();
        for (FileHeader.Kind kind : List.of(FileHeader.Kind.SEGMENT, FileHeader.Kind.SNAPSHOT)) {
            for (long number : Segments.numbers(folder, kind.suffix)) {
                try (DataFile file = folder.open(Segments.name(number, kind.suffix))) {
                    FileHeader header = FileHeader.read(file, kind, number);
                    if (header != null) {
                        headers.add(header);
                    }
                } catch (NoSuchFileException pruned) {
                    // The store is in use, and its owner has deleted the file.
                }
            }
        }
        return headers;
    }

    /** Changes the key of all encrypted files, and returns their names. Changes nothing in a damaged store. */
    static List<String> run(Folder folder, KeyProvider keys) throws IOException {
        if (folder.list().contains(FolderStore.STANDBY)) {
            throw new IOException("it is a standby; change the key of its primary");
        }
        for (Flaw each : Verification.of(folder, keys).flaws()) {
            if (each.isDamage()) {
                throw new StoreCorruptException(folder.toString(), each);
            }
        }
        StoreEncryption secrets = new StoreEncryption(keys);
        List<String> changed = new ArrayList<>();
        for (FileHeader each : headers(folder)) {
            if (!each.key().isEmpty() && !each.key().equals(secrets.currentId())) {
                replace(folder, each, secrets);
                changed.add(each.file());
            }
        }
        return changed;
    }

    private static void replace(Folder folder, FileHeader header, StoreEncryption secrets) throws IOException {
        FileHeader next = secrets.withCurrentKey(header);
        SegmentErasure.deleteTemporary(folder);
        try (DataFile from = folder.open(header.file());
                DataFile to = folder.create(SegmentErasure.TEMPORARY)) {
            to.write(0, next.bytes());
            long first = header.kind() == FileHeader.Kind.SEGMENT ? header.number() : 1;
            Frames frames = new Frames(from, from.size(), header.id(), first);
            copy(
                    frames,
                    Objects.requireNonNull(secrets.cipher(header)),
                    Objects.requireNonNull(secrets.cipher(next)),
                    to);
            Segments.zero(to, frames.nextOffset(), from.size()); // Also drops a torn write, as opening would.
            to.force();
        } catch (GeneralSecurityException e) {
            throw new IOException(header.file() + " cannot be decrypted", e);
        }
        folder.rename(SegmentErasure.TEMPORARY, header.file());
        folder.sync();
    }

    private static void copy(Frames frames, FileCipher old, FileCipher current, DataFile to)
            throws IOException, GeneralSecurityException {
        ByteBuffer out = ByteBuffer.allocate(CHUNK);
        long written = FileHeader.BYTES;
        while (frames.next()) {
            ByteBuffer stored = frames.stored();
            int length = stored.remaining() - Frame.HEADER;
            if (out.remaining() < Frame.size(length)) {
                written += flush(out, current, to, written);
                out = out.capacity() < Frame.size(length) ? ByteBuffer.allocate(Frame.size(length)) : out;
            }
            int at = out.position();
            out.put(stored).put(new byte[Frame.size(length) - Frame.HEADER - length]);
            int form = Frame.form(out, at);
            if ((form & Frame.ENCRYPTED) != 0) {
                ByteBuffer plain = old.decrypt(
                        Frame.sequence(out, at), Frame.type(out, at), form, out.slice(at + Frame.HEADER, length));
                out.put(at + Frame.HEADER + FileCipher.NONCE, plain, 0, plain.remaining());
            }
        }
        flush(out, current, to, written);
    }

    private static int flush(ByteBuffer records, FileCipher cipher, DataFile to, long offset) throws IOException {
        int length = records.flip().remaining();
        cipher.encrypt(records);
        to.write(offset, records);
        records.clear();
        return length;
    }
}
