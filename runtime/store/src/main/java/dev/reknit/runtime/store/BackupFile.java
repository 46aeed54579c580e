package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The kinds of file in a backup repository. Each is a self-contained file of records, like a snapshot.
 *
 * @hidden Internal; not part of the API.
 */
public enum BackupFile {
    /** Chunks of files. The last record is their index. */
    PACK(FileHeader.Kind.PACK),

    /** The manifest of one backup. */
    BACKUP(FileHeader.Kind.BACKUP);

    /** The name of the empty file that an operator creates to declare a location a backup repository. */
    public static final String INITIALIZED = "initialized";

    private static final Pattern STORED =
            Pattern.compile("\\d{20}\\.(pack|backup)(\\.(deleted|done|damaged|suspect))?");

    final FileHeader.Kind kind;

    BackupFile(FileHeader.Kind kind) {
        this.kind = kind;
    }

    /** Returns the name of the file with a number. */
    public String name(long number) {
        return Segments.name(number, kind.suffix);
    }

    /** Returns the temporary name that a file has until it is durable. */
    public String unborn() {
        return kind.suffix.substring(1) + ".tmp";
    }

    /** Returns whether a file belongs to the contents of a repository. */
    public static boolean isStored(String name) {
        return name.equals(INITIALIZED) || STORED.matcher(name).matches();
    }

    /** Returns the numbers of the files of this kind in a folder, in ascending order. Does not check their contents. */
    public List<Long> in(Folder folder) throws IOException {
        return Segments.numbers(folder, kind.suffix);
    }
}
