package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;
import java.util.SortedSet;
import java.util.regex.Pattern;

/**
 * Sees to it that the number of a deleted backup is not given to another, which somebody could take for it. While no backup has a higher number, its file
 * stays, under another name.
 */
final class BackupNumbers {
    private static final String DELETED = ".deleted";
    private static final Pattern MARK = Pattern.compile("00\\d{18}\\.backup\\.deleted");

    private BackupNumbers() {}

    /** The highest number that a deleted backup has left; 0 if there is none. */
    static long lastDeleted(Folder folder) throws IOException {
        return marks(folder).stream().mapToLong(BackupNumbers::number).max().orElse(0);
    }

    /** Deletes the files of backups, each at once, and returns when that is safe. */
    static void delete(Folder folder, SortedSet<Long> numbers) throws IOException {
        List<Long> all = BackupFile.BACKUP.in(folder);
        long last = Math.max(lastDeleted(folder), all.isEmpty() ? 0 : all.get(all.size() - 1));
        for (long each : numbers) {
            String name = BackupFile.BACKUP.name(each);
            if (each == last) {
                folder.rename(name, name + DELETED);
            } else {
                folder.delete(name);
            }
        }
        folder.sync();
    }

    /** Deletes what is left of those before a backup that is safe. */
    static void forgetBelow(Folder folder, long number) throws IOException {
        for (String each : marks(folder)) {
            if (number(each) < number) {
                folder.delete(each);
            }
        }
    }

    private static List<String> marks(Folder folder) throws IOException {
        return folder.list().stream().filter(MARK.asMatchPredicate()).toList();
    }

    private static long number(String mark) {
        return Long.parseLong(mark.substring(0, mark.indexOf('.')));
    }
}
