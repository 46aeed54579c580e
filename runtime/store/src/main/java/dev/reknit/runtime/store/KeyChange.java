package dev.reknit.runtime.store;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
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
            files.computeIfAbsent(each.key(), _ -> new ArrayList<>()).add(each.file());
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
        for (Flaw each : StoreVerification.of(folder, keys).flaws()) {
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
        SegmentErasure.deleteTemporary(folder);
        try (DataFile from = folder.open(header.file());
                DataFile to = folder.create(SegmentErasure.TEMPORARY);
                InputStream bytes = new Reencryption(from, header, from.size(), secrets)) {
            for (long at = 0; at < from.size(); at += CHUNK) {
                to.write(at, ByteBuffer.wrap(bytes.readNBytes(CHUNK)));
            }
            to.force();
        }
        folder.rename(SegmentErasure.TEMPORARY, header.file());
        folder.sync();
    }
}
