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
 * Assembles a store's state at a point in time from its backups: the snapshots of the last earlier backup, the
 * <i>base</i>, and the journal from there on, as later backups extend it.
 *
 * <p>A restore or a takeover starts a new branch of the journal, which a {@link History} identifies. Only the backups
 * of one <i>lineage</i>, those that lead to one such branch, are combined. Among those, a backup whose journal does not
 * continue the earlier ones is skipped: it belongs to a branch that has no id.
 */
final class StoreHistory {
    /** Stands for the index of a backup where there is none. */
    private static final int NONE = -1;

    // The names of two copies of a segment while they are compared.
    private static final String LATER = "a";
    private static final String EARLIER = "b";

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
     * @param withLaterSnapshots those files, plus the snapshots of the later backups that were used
     */
    record Found(@Nullable Backup base, Map<String, Entry> files, Map<String, Entry> withLaterSnapshots) {}

    /**
     * Finds the files for a point in time.
     *
     * @param isBefore tests whether a backup contains nothing after that point
     * @param reaches tests whether a backup reaches that point
     * @return null if the backups do not cover it
     */
    @Nullable
    Found find(Predicate<Backup> isBefore, Predicate<Backup> reaches) throws IOException {
        if (oldestFirst.stream().anyMatch(Manifest.StorePart::isOfSharedStore)) {
            for (Manifest.StorePart each : oldestFirst.reversed()) {
                if (isBefore.test(each.backup())) {
                    return reaches.test(each.backup())
                            ? new Found(each.backup(), each.files(reader), each.files(reader))
                            : null;
                }
            }
            return null;
        }
        Set<Long> triedBranches = new HashSet<>();
        for (Manifest.StorePart end : oldestFirst) {
            History branch = end.info().history();
            if (reaches.test(end.backup()) && !triedBranches.contains(branch.id())) {
                triedBranches.add(branch.id());
                List<Manifest.StorePart> lineage = oldestFirst.stream()
                        .filter(each -> each.info().leadsTo(branch))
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
     * Extends a base with the journals of later backups, until one reaches the point. If none does, and the journal has
     * forked without a new id, tries again from the fork.
     *
     * @param baseIndex {@link #NONE} to begin with an empty journal
     * @param from the index of the first backup that may extend it
     */
    private @Nullable Found extend(int baseIndex, int from, Predicate<Backup> reaches) throws IOException {
        Backup base = baseIndex == NONE ? null : oldestFirst.get(baseIndex).backup();
        Map<String, Entry> files =
                baseIndex == NONE ? new TreeMap<>() : oldestFirst.get(baseIndex).files(reader);
        Map<String, Entry> withLaterSnapshots = new TreeMap<>();
        boolean wasExtended = false;
        boolean reachesPoint = base != null && reaches.test(base);
        int fork = NONE;
        for (int i = from; i < oldestFirst.size() && !reachesPoint; i++) {
            Map<String, Entry> later = oldestFirst.get(i).files(reader);
            if (continues(journal(files), journal(later))) {
                journal(later).forEach((name, entry) -> files.merge(name, entry, StoreHistory::longer));
                withLaterSnapshots.putAll(later);
                wasExtended = true;
                reachesPoint = reaches.test(oldestFirst.get(i).backup());
            } else if (fork == NONE && wasExtended) {
                fork = i; // The first backup that contradicts an extension may begin another branch.
            }
        }
        if (!reachesPoint) {
            return fork == NONE ? null : extend(baseIndex, fork, reaches);
        }
        withLaterSnapshots.putAll(files);
        return new Found(base, files, withLaterSnapshots);
    }

    /** Returns the longer of two versions of a segment. */
    private static Entry longer(Entry earlier, Entry later) {
        return nextPosition(earlier) < nextPosition(later) ? later : earlier;
    }

    /** Returns the position after a segment's last record, which its entry has in place of an inode number. */
    private static long nextPosition(Entry segment) {
        return segment.file();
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
        Entry earlierCopy = journal.get(last);
        Entry laterCopy = later.get(last);
        if (earlierCopy == null) {
            return false;
        }
        // The later journal must either have the last segment too, or begin directly after it.
        return laterCopy == null ? firstPosition(later) == nextPosition(earlierCopy) : isPrefix(earlierCopy, laterCopy);
    }

    /** Returns the position at which a journal begins, from the name of its first segment. */
    private static long firstPosition(Map<String, Entry> journal) {
        String name = journal.keySet().iterator().next();
        return Long.parseLong(name.substring(0, name.indexOf('.')));
    }

    /** Returns whether a later copy of a segment has all records of an earlier one, apart from erasures. */
    private boolean isPrefix(Entry earlier, Entry later) throws IOException {
        if (nextPosition(later) < nextPosition(earlier)) {
            return false;
        }
        // Both copies have the same name, so they are opened through a view that names them differently.
        try (BackupFolder view = new BackupFolder(Map.of(LATER, later, EARLIER, earlier), reader, "");
                DataFile laterFile = view.open(LATER);
                DataFile earlierFile = view.open(EARLIER)) {
            return later.pieces().equals(earlier.pieces())
                    || StoreFiles.goesOn(
                            earlierFile, laterFile, firstPosition(Map.of(FileNames.last(earlier.path()), earlier)));
        }
    }
}
