package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a backup repository keeps in its folder, beside each other: files of records, like snapshots, each of which can
 * be read by itself.
 *
 * @hidden Internal; not part of the API.
 */
public enum BackupFile {
    /** Pieces of files; its last record says where each stands. */
    PACK(FileHeader.Kind.PACK),

    /** What one backup has. */
    BACKUP(FileHeader.Kind.BACKUP);

    /** The empty file by which an operator declares that a place is a repository. */
    public static final String INITIALIZED = "initialized";

    private static final Pattern STORED = Pattern.compile("\\d{20}\\.(pack|backup)(\\.(deleted|done|damaged))?");

    final FileHeader.Kind kind;

    BackupFile(FileHeader.Kind kind) {
        this.kind = kind;
    }

    /** The name of the file with a number. */
    public String name(long number) {
        return Segments.name(number, kind.suffix);
    }

    /** What one is called until all of it is safe. */
    public String unborn() {
        return kind.suffix.substring(1) + ".tmp";
    }

    /** Returns whether a file belongs to the contents of a repository. */
    public static boolean isStored(String name) {
        return name.equals(INITIALIZED) || STORED.matcher(name).matches();
    }

    /** The numbers of those in a folder, rising, in whatever state they are. */
    public List<Long> in(Folder folder) throws IOException {
        return Segments.numbers(folder, kind.suffix);
    }
}
