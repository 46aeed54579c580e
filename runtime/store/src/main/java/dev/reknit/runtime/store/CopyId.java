package dev.reknit.runtime.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.HexFormat;

/**
 * The file that distinguishes a restored or copied store from its original, since both have the same journal id. The
 * file has one line: the journal's id, followed by a space and a random id if the folder holds a copy. A store without
 * the file is an original.
 */
final class CopyId {
    static final String FILE = "copy-id";

    private static final int MAX_BYTES = 64;

    /** Stands for the content of an empty file, which is damaged and must not count as an original. */
    private static final String EMPTY_FILE = "truncated";

    private CopyId() {}

    /**
     * Returns the <em>copy id</em>: the whole line for a copied store, or an empty string for an original. A damaged
     * file yields a different id, but never the empty id of an original.
     */
    static String of(Folder folder) throws IOException {
        String line = read(folder);
        boolean isOriginal = line.isEmpty() || line.matches("\\p{XDigit}{16}\n");
        return isOriginal ? "" : line;
    }

    /**
     * Records that the store in a folder is an original, unless it is already marked as a copy. Called before a restore
     * replaces the store, so that {@link #assign} can tell afterwards whether the folder held the same journal.
     */
    static void keep(Folder folder) throws IOException {
        long journal = StoreLayout.id(folder);
        if (journal != 0 && read(folder).isEmpty()) {
            write(folder, original(journal));
        }
    }

    /**
     * Assigns a new copy id to the store that was written into a folder, unless the folder previously held the same
     * journal.
     */
    static void assign(Folder folder) throws IOException {
        String journal = hex(StoreLayout.id(folder));
        if (!read(folder).startsWith(journal)) {
            write(folder, journal + " " + hex(StoreEncryption.randomId()) + "\n");
        }
    }

    /**
     * Durably sets the copy id of a folder. The id must be a value that {@link #of} has returned for another folder.
     */
    static void set(Folder folder, String id) throws IOException {
        if (read(folder).isEmpty() || !of(folder).equals(id)) {
            write(folder, id.isEmpty() ? original(StoreLayout.id(folder)) : id);
        }
    }

    private static String original(long journal) {
        return hex(journal) + "\n";
    }

    private static String hex(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    /** Returns the content; empty only if there is no file. */
    private static String read(Folder folder) throws IOException {
        try (DataFile file = folder.open(FILE)) {
            ByteBuffer bytes = ByteBuffer.allocate(MAX_BYTES);
            file.read(0, bytes);
            return bytes.position() == 0
                    ? EMPTY_FILE
                    : StandardCharsets.ISO_8859_1.decode(bytes.flip()).toString();
        } catch (NoSuchFileException original) {
            return "";
        }
    }

    private static void write(Folder folder, String line) throws IOException {
        AtomicFiles.replace(folder, FILE, line.getBytes(StandardCharsets.ISO_8859_1));
    }
}
