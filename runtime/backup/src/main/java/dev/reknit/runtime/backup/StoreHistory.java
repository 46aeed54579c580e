package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds in the backups of a store what it was at a moment: the snapshots of the last backup before, and the log from there on, of which later backups have
 * more. One whose log does not go on from what came before is of a store that was restored meanwhile, and is passed over.
 */
final class StoreHistory {

    private final List<Manifest.StorePart> oldestFirst;
    private final PieceReader reader;

    StoreHistory(List<Manifest.StorePart> oldestFirst, PieceReader reader) {
        this.oldestFirst = oldestFirst;
        this.reader = reader;
    }

    /**
     * What was found.
     *
     * @param base the last backup before the moment; null if the log has all from its beginning
     * @param files by their names
     * @param history these, and the snapshots of later backups
     */
    record Found(@Nullable Backup base, Map<String, Entry> files, Map<String, Entry> history) {}

    /**
     * Looks for it.
     *
     * @param isBefore whether a backup has nothing later than the moment
     * @param isBehind whether a backup has all up to the moment
     * @return null if no backup has it
     */
    @Nullable
    Found find(Predicate<Backup> isBefore, Predicate<Backup> isBehind) throws IOException {
        if (oldestFirst.stream().map(Manifest.StorePart::backup).noneMatch(isBehind)) {
            return null;
        }
        for (int i = oldestFirst.size() - 1; i >= -1; i--) {
            Found found = i < 0 || isBefore.test(oldestFirst.get(i).backup()) ? extend(i, i + 1, isBehind) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Adds to a backup the logs of those from an index on. Where a restore has made two histories of one, the second is tried, too. */
    private @Nullable Found extend(int index, int from, Predicate<Backup> isBehind) throws IOException {
        Backup base = index < 0 ? null : oldestFirst.get(index).backup();
        Map<String, Entry> files =
                index < 0 ? new TreeMap<>() : oldestFirst.get(index).files(reader);
        Map<String, Entry> history = new TreeMap<>();
        boolean isThere = base != null && isBehind.test(base);
        int fork = -1;
        for (int i = from; i < oldestFirst.size() && !isThere; i++) {
            Map<String, Entry> later = oldestFirst.get(i).files(reader);
            if (goesOn(log(files), log(later))) {
                log(later)
                        .forEach((name, entry) -> files.merge(
                                name, entry, (before, after) -> before.file() < after.file() ? after : before));
                history.putAll(later);
                isThere = isBehind.test(oldestFirst.get(i).backup());
            } else if (fork < 0 && !history.isEmpty()) {
                fork = i;
            }
        }
        if (!isThere) {
            return fork < 0 ? null : extend(index, fork, isBehind);
        }
        history.putAll(files);
        return new Found(base, files, history);
    }

    private static Map<String, Entry> log(Map<String, Entry> files) {
        Map<String, Entry> log = new TreeMap<>(files);
        log.keySet().removeIf(each -> !StoreLayout.isSegment(each));
        return log;
    }

    /** Whether a log begins with all that another has from there on, and leaves no gap. */
    private boolean goesOn(Map<String, Entry> log, Map<String, Entry> later) throws IOException {
        if (later.isEmpty()) {
            return false;
        }
        if (log.isEmpty()) {
            return first(later) == 1;
        }
        String last = new ArrayList<>(log.keySet()).get(log.size() - 1);
        Entry before = log.get(last);
        Entry after = later.get(last);
        if (before == null) {
            return false;
        }
        return after == null ? first(later) == before.file() : beginsWith(after, before);
    }

    private static long first(Map<String, Entry> log) {
        String name = log.keySet().iterator().next();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    private boolean beginsWith(Entry later, Entry before) throws IOException {
        if (later.file() < before.file()) {
            return false;
        }
        try (BackupFolder folder = new BackupFolder(Map.of("a", later, "b", before), reader, "");
                DataFile one = folder.open("a");
                DataFile other = folder.open("b")) {
            return later.pieces().equals(before.pieces())
                    || StoreFiles.goesOn(other, one, first(Map.of(FileNames.last(before.path()), before)));
        }
    }
}
