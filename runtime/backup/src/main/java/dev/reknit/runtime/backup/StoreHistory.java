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
    /** Stands for the index of a backup where there is none. */
    private static final int NONE = -1;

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
     * @param reaches tests whether a backup reaches that point
     * @return null if the backups do not cover it
     */
    @Nullable
    Found find(Predicate<Backup> isBefore, Predicate<Backup> reaches) throws IOException {
        Set<Long> tried = new HashSet<>();
        for (Manifest.StorePart end : oldestFirst) {
            History history = end.info().history();
            if (reaches.test(end.backup()) && tried.add(history.id())) {
                List<Manifest.StorePart> lineage = oldestFirst.stream()
                        .filter(each -> each.info().leadsTo(history))
                        .toList();
                Found found = new StoreHistory(lineage, reader).findInLineage(isBefore, reaches);
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    /** Tries the backups before the point as the base, newest first, and finally the journal from its beginning. */
    private @Nullable Found findInLineage(Predicate<Backup> isBefore, Predicate<Backup> reaches) throws IOException {
        for (int i = oldestFirst.size() - 1; i >= 0; i--) {
            Found found = isBefore.test(oldestFirst.get(i).backup()) ? extend(i, i + 1, reaches) : null;
            if (found != null) {
                return found;
            }
        }
        return extend(NONE, 0, reaches);
    }

    /**
     * Extends a backup with the journals of the backups from an index on. If the journal forks without a new id, also
     * tries the second branch.
     *
     * @param index the index of the backup to extend; {@link #NONE} to begin with an empty journal
     */
    private @Nullable Found extend(int index, int from, Predicate<Backup> reaches) throws IOException {
        Backup base = index == NONE ? null : oldestFirst.get(index).backup();
        Map<String, Entry> files =
                index == NONE ? new TreeMap<>() : oldestFirst.get(index).files(reader);
        Map<String, Entry> history = new TreeMap<>();
        boolean reachesPoint = base != null && reaches.test(base);
        int fork = NONE;
        for (int i = from; i < oldestFirst.size() && !reachesPoint; i++) {
            Map<String, Entry> later = oldestFirst.get(i).files(reader);
            if (continues(journal(files), journal(later))) {
                journal(later).forEach((name, entry) -> files.merge(name, entry, StoreHistory::longer));
                history.putAll(later);
                reachesPoint = reaches.test(oldestFirst.get(i).backup());
            } else if (fork == NONE && !history.isEmpty()) {
                fork = i; // The first backup that contradicts an extension may begin another branch.
            }
        }
        if (!reachesPoint) {
            return fork == NONE ? null : extend(index, fork, reaches);
        }
        history.putAll(files);
        return new Found(base, files, history);
    }

    /** Returns the longer of two versions of a segment. */
    private static Entry longer(Entry before, Entry after) {
        return before.file() < after.file() ? after : before;
    }

    private static Map<String, Entry> journal(Map<String, Entry> files) {
        Map<String, Entry> journal = new TreeMap<>(files);
        journal.keySet().removeIf(each -> !StoreLayout.isSegment(each));
        return journal;
    }

    /** Returns whether a later journal continues an earlier one, without a gap or a divergence. */
    private boolean continues(Map<String, Entry> journal, Map<String, Entry> later) throws IOException {
        if (later.isEmpty()) {
            return false;
        }
        if (journal.isEmpty()) {
            return firstPosition(later) == 1;
        }
        String last = new ArrayList<>(journal.keySet()).get(journal.size() - 1);
        Entry before = journal.get(last);
        Entry after = later.get(last);
        if (before == null) {
            return false;
        }
        return after == null ? firstPosition(later) == before.file() : beginsWith(after, before);
    }

    /** Returns the position at which a journal begins, from the name of its first segment. */
    private static long firstPosition(Map<String, Entry> journal) {
        String name = journal.keySet().iterator().next();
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
                    || StoreFiles.goesOn(other, one, firstPosition(Map.of(FileNames.last(before.path()), before)));
        }
    }
}
