package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.BackupFile;
import dev.reknit.runtime.store.Folder;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tracks the numbers of backups with empty marker files. Each finished backup has a marker, so that the loss of its
 * manifest is noticed. The newest deleted backup has a marker, so that its number is not reused. A pack
 * in which damage was found has a marker, so that later backups verify its chunks before they share them.
 */
final class BackupNumbers {
    private static final String DONE = ".done";
    private static final String DELETED = ".deleted";

    private static final String SUSPECT = ".suspect";

    private BackupNumbers() {}

    /** Returns the numbers of the backups that exist or should exist. */
    static NavigableSet<Long> expected(Folder folder) throws IOException {
        return numbers(folder, "(\\.done)?");
    }

    static NavigableSet<Long> finished(Folder folder) throws IOException {
        return numbers(folder, "\\.done");
    }

    /** Returns the highest number that was used; 0 if none was. */
    static long last(Folder folder) throws IOException {
        NavigableSet<Long> all = numbers(folder, "(\\.done|\\.deleted)?");
        return all.isEmpty() ? 0 : all.last();
    }

    /** Records that a backup is finished, once its manifest is durable. */
    static void finish(Folder folder, long number) throws IOException {
        mark(folder, BackupFile.BACKUP.name(number) + DONE);
        for (long each : numbers(folder, "\\.deleted").headSet(number)) {
            folder.delete(BackupFile.BACKUP.name(each) + DELETED);
        }
    }

    /**
     * Deletes the manifests of backups durably. Their markers are deleted first, so that a crash in between does not
     * look like the loss of a manifest.
     */
    static void delete(Folder folder, SortedSet<Long> numbers) throws IOException {
        long last = last(folder);
        if (numbers.contains(last)) {
            mark(folder, BackupFile.BACKUP.name(last) + DELETED);
        }
        Set<String> existing = Set.copyOf(folder.list());
        for (String suffix : List.of(DONE, "")) {
            for (long each : numbers) {
                if (existing.contains(BackupFile.BACKUP.name(each) + suffix)) {
                    folder.delete(BackupFile.BACKUP.name(each) + suffix);
                }
            }
            folder.sync();
        }
    }

    /** Returns the existing packs in which damage was found, and deletes the markers of packs that are gone. */
    static Set<Long> suspects(Folder folder) throws IOException {
        Set<Long> packs = new TreeSet<>();
        List<String> names = folder.list();
        for (String each : names) {
            if (each.endsWith(SUSPECT) && BackupFile.isStored(each)) {
                if (names.contains(each.substring(0, each.length() - SUSPECT.length()))) {
                    packs.add(Long.valueOf(each.substring(0, each.indexOf('.'))));
                } else {
                    folder.delete(each);
                }
            }
        }
        return packs;
    }

    static void suspect(Folder folder, Set<Long> packs) throws IOException {
        for (long each : packs) {
            mark(folder, BackupFile.PACK.name(each) + SUSPECT);
        }
    }

    static void mark(Folder folder, String name) throws IOException {
        if (!folder.list().contains(name)) {
            folder.create(name).close();
        }
    }

    private static NavigableSet<Long> numbers(Folder folder, String suffixes) throws IOException {
        return folder.list().stream()
                .filter(Pattern.compile("00\\d{18}\\.backup" + suffixes).asMatchPredicate())
                .map(each -> Long.valueOf(each.substring(0, each.indexOf('.'))))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
