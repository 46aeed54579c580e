package dev.reknit.runtime.backup;

import dev.reknit.runtime.store.DataFile;
import dev.reknit.runtime.store.StoreFiles;
import dev.reknit.runtime.store.StoreLayout;
import dev.reknit.runtime.store.internal.History;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Assembles a store's state at a point in time from its backups: the snapshots of the last earlier backup, and the
 * journal from there on, as later backups extend it. Only the backups that lead to one {@link History} are combined.
 * Among those, a backup whose journal does not continue the earlier ones is skipped: it belongs to a branch that has no
 * id.
 *
 * <p>For a journal segment, {@link Entry#file} is not an inode number, but the position that follows its last record.
 */
final class StoreHistory {

    private final List<Manifest.StorePart> oldestFirst;
    private final ChunkReader reader;

    StoreHistory(List<Manifest.StorePart> oldestFirst, ChunkReader reader) {
        this.oldestFirst = oldestFirst;
        this.reader = reader;
    }

    /**
     * The files for a point in time.
     *
     * @param base the last backup before that point; null if the journal is complete from its beginning
     * @param files the files by name
     * @param history those files, plus the snapshots of later backups
     */
    record Found(@Nullable Backup base, Map<String, Entry> files, Map<String, Entry> history) {}

    /**
     * Finds the files for a point in time.
     *
     * @param isBefore tests whether a backup contains nothing after that point
     * @param isBehind tests whether a backup reaches that point
     * @return null if the backups do not cover it
     */
    @Nullable
    Found find(Predicate<Backup> isBefore, Predicate<Backup> isBehind) throws IOException {
        Set<Long> tried = new HashSet<>();
        for (Manifest.StorePart end : oldestFirst) {
            History history = end.info().history();
            if (isBehind.test(end.backup()) && tried.add(history.id())) {
                List<Manifest.StorePart> lineage = oldestFirst.stream()
                        .filter(each -> each.info().leadsTo(history))
                        .toList();
                Found found = new StoreHistory(lineage, reader).findInLineage(isBefore, isBehind);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private @Nullable Found findInLineage(Predicate<Backup> isBefore, Predicate<Backup> isBehind) throws IOException {
        for (int i = oldestFirst.size() - 1; i >= -1; i--) {
            Found found = i < 0 || isBefore.test(oldestFirst.get(i).backup()) ? extend(i, i + 1, isBehind) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * Extends a backup with the journals of the backups from an index on. If the journal forks without a new id, also
     * tries the second branch.
     *
     * @param index the index of the backup to extend; -1 to begin with an empty journal
     */
    private @Nullable Found extend(int index, int from, Predicate<Backup> isBehind) throws IOException {
        Backup base = index < 0 ? null : oldestFirst.get(index).backup();
        Map<String, Entry> files =
                index < 0 ? new TreeMap<>() : oldestFirst.get(index).files(reader);
        Map<String, Entry> history = new TreeMap<>();
        boolean reachesPoint = base != null && isBehind.test(base);
        int fork = -1;
        for (int i = from; i < oldestFirst.size() && !reachesPoint; i++) {
            Map<String, Entry> later = oldestFirst.get(i).files(reader);
            if (continues(log(files), log(later))) {
                log(later)
                        .forEach((name, entry) -> files.merge(
                                name, entry, (before, after) -> before.file() < after.file() ? after : before));
                history.putAll(later);
                reachesPoint = isBehind.test(oldestFirst.get(i).backup());
            } else if (fork < 0 && !history.isEmpty()) {
                fork = i;
            }
        }
        if (!reachesPoint) {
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

    /** Returns whether a later journal continues an earlier one, without a gap or a divergence. */
    private boolean continues(Map<String, Entry> log, Map<String, Entry> later) throws IOException {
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

    /** Returns the position at which a journal begins, from the name of its first segment. */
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
