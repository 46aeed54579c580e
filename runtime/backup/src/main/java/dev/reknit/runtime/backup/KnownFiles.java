package dev.reknit.runtime.backup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What earlier backups tell of the files of a folder. Their lists are in the order in which the folder is gone through, so they are read beside it, and
 * take no memory. The first that has a file unchanged counts.
 */
final class KnownFiles {
    private final List<EntryReader> lists;
    private final PieceIndex index;

    KnownFiles(List<EntryReader> lists, PieceIndex index) {
        this.lists = lists;
        this.index = index;
    }

    /** The same file with its content; null if it has to be read. Asked in the order of the paths. */
    @Nullable
    Entry unchanged(Entry found) {
        Entry unchanged = null;
        for (EntryReader each : lists) {
            Entry next = each.peek();
            while (next != null && Entry.compare(next.path(), found.path()) < 0) {
                each.next();
                next = each.peek();
            }
            boolean isSame = next != null && next.path().equals(found.path()) && found.isAsIn(next);
            if (unchanged == null && isSame && next != null && index.hasAll(next.pieces())) {
                unchanged = found.with(next.pieces());
            }
        }
        return unchanged;
    }

    /** All that the last backup has, for a few files in any order. */
    Map<String, Entry> byPath() {
        Map<String, Entry> all = new HashMap<>();
        for (EntryReader each : lists) {
            each.forEachRemaining(entry -> {
                if (index.hasAll(entry.pieces())) {
                    all.putIfAbsent(entry.path(), entry);
                }
            });
        }
        return all;
    }
}
