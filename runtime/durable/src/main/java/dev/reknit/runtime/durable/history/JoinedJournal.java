package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The journals of several stores that follow each other, such as backups and the store itself, read as one. A record
 * that several of them contain is read from the oldest.
 */
final class JoinedJournal {
    /** Reading this many records between two needed ones is cheaper than seeking. */
    private static final int MAX_UNNEEDED_RECORDS = 8;

    private final List<Store> stores;

    /** Joins the journals of stores, the oldest first. */
    JoinedJournal(List<Store> stores) {
        this.stores = stores;
    }

    /** See {@link Timeline#lostRecords}. */
    NavigableMap<Long, Long> lostRecords() {
        NavigableMap<Long, Long> lost = new TreeMap<>();
        long next = 0;
        for (Store each : stores) {
            DirectAccess access = each.directAccess();
            if (access != null) {
                long start = next;
                access.lostRecords().forEach((first, end) -> {
                    if (end >= start) {
                        lost.put(Math.max(first, start), end);
                    }
                });
            }
            next = each.durable() + 1;
        }
        return lost;
    }

    void read(long from, Consumer<JournalRecord> to) {
        readEncoded(from, JournalRecord.reader(to));
    }

    void readEncoded(long from, RecordReader reader) {
        long next = from;
        for (Store each : stores) {
            long end = each.durable();
            if (next <= end) {
                each.read(Math.max(next, each.first()), reader);
                next = end + 1;
            }
        }
    }

    /** Reads at least the records that some states need, so that a batch of states does not cost the whole journal. */
    void readRecordsOf(List<Recipe> recipes, RecordReader reader) {
        Store store = stores.get(0);
        DirectAccess access = stores.size() == 1 ? store.directAccess() : null;
        if (access == null || !access.lostRecords().isEmpty()) {
            readEncoded(0, reader);
            return;
        }
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        for (Recipe each : recipes) {
            each.logged().forEach(state -> ranges.merge(state.first(), state.last(), Math::max));
            if (each.object().lastRecord() > each.position()) {
                ranges.merge(each.position() + 1, each.object().lastRecord(), Math::max);
            }
        }
        DirectAccess.LogRanges log = access.log();
        while (!ranges.isEmpty()) {
            long first = ranges.firstKey();
            long end = first;
            while (!ranges.isEmpty() && ranges.firstKey() <= end + MAX_UNNEEDED_RECORDS) {
                end = Math.max(end, ranges.pollFirstEntry().getValue());
            }
            log.read(Math.max(first, store.first()), Math.min(end, store.durable()), reader);
        }
    }
}
