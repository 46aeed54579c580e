package dev.reknit.runtime.durable.format;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The checkpoint files of a store, by object. It also determines what may be deleted: surplus checkpoints on which no
 * retained one builds, and journal records that no retained checkpoint needs. Thread-safe.
 */
public final class CheckpointIndex {
    /** Oldest first, so that each checkpoint follows the one that it builds on. */
    @GuardedBy("this")
    private final Map<Identity, List<StoredCheckpoint>> byObject = new HashMap<>();

    public synchronized void add(StoredCheckpoint checkpoint) {
        byObject.computeIfAbsent(checkpoint.owner(), _ -> new ArrayList<>()).add(checkpoint);
    }

    /** Replaces the newest checkpoint of an object with an equivalent one. */
    public synchronized void replace(StoredCheckpoint newest, StoredCheckpoint replacement) {
        List<StoredCheckpoint> all = byObject.getOrDefault(newest.owner(), List.of());
        all.set(all.indexOf(newest), replacement);
    }

    /** Returns the checkpoints of an object, newest first. */
    public synchronized List<StoredCheckpoint> of(Identity identity) {
        List<StoredCheckpoint> newestFirst = new ArrayList<>();
        for (StoredCheckpoint each : byObject.getOrDefault(identity, List.of())) {
            newestFirst.add(0, each);
        }
        return newestFirst;
    }

    /** Transfers the checkpoints of an object to its successor under a new name. */
    public synchronized void pass(Identity from, Identity to) {
        List<StoredCheckpoint> transferred = byObject.remove(from);
        if (transferred != null) {
            List<StoredCheckpoint> all = byObject.computeIfAbsent(to, _ -> new ArrayList<>());
            transferred.forEach(each -> all.add(each.ownedBy(to)));
            all.sort(Comparator.comparingLong(each -> each.snapshot().number()));
        }
    }

    /** Returns the oldest checkpoint of an object, or null if it has none. */
    public synchronized @Nullable StoredCheckpoint oldest(Identity identity) {
        List<StoredCheckpoint> all = byObject.getOrDefault(identity, List.of());
        return all.isEmpty() ? null : all.get(0);
    }

    /** Returns the objects that have checkpoints. */
    public synchronized List<Identity> owners() {
        return byObject.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    public synchronized int objects() {
        return byObject.size();
    }

    /** Returns the {@linkplain RecoveryRule#chain chain} of a file; null if the file or one of its bases is missing. */
    public synchronized @Nullable List<StoredCheckpoint> chain(StoredCheckpoint newest) {
        List<StoredCheckpoint> all = of(newest.owner());
        return all.contains(newest) ? RecoveryRule.chain(all, newest) : null;
    }

    /**
     * Removes and returns the checkpoints of an object that are not needed to retain its newest {@code keep}
     * checkpoints.
     */
    public synchronized List<StoredCheckpoint> dropBeyond(Identity identity, int keep) {
        List<StoredCheckpoint> all = byObject.getOrDefault(identity, List.of());
        Set<Long> bases = new HashSet<>();
        List<StoredCheckpoint> dropped = new ArrayList<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            StoredCheckpoint each = all.get(i);
            if (i >= all.size() - keep || bases.contains(each.number())) {
                bases.add(each.header().base());
            } else {
                dropped.add(0, each);
            }
        }
        all.removeAll(dropped);
        return dropped;
    }

    /** Removes and returns the checkpoints of an object from before a position. */
    public List<StoredCheckpoint> takeBefore(Identity identity, long position) {
        return take(identity, each -> each.position() < position);
    }

    /** Removes and returns the matching checkpoints of an object. */
    public synchronized List<StoredCheckpoint> take(Identity identity, Predicate<StoredCheckpoint> which) {
        List<StoredCheckpoint> all = byObject.get(identity);
        if (all == null) {
            return List.of();
        }
        List<StoredCheckpoint> taken = all.stream().filter(which).toList();
        all.removeAll(taken);
        if (all.isEmpty()) {
            byObject.remove(identity);
        }
        return taken;
    }

    /** Returns the size of all files. */
    public synchronized long bytes() {
        return byObject.values().stream()
                .flatMap(List::stream)
                .mapToLong(each -> each.snapshot().bytes())
                .sum();
    }

    /**
     * Returns the first journal position that is needed: an object needs the records after its oldest checkpoint, or
     * all its records if it has no checkpoint.
     *
     * @param end the position up to which the index is complete; it is returned if nothing earlier is needed
     */
    public synchronized long neededFrom(LogIndex index, long end) {
        long from = end;
        long newestPosition = 0;
        Set<Long> checkpointed = new HashSet<>();
        for (List<StoredCheckpoint> each : byObject.values()) {
            StoredCheckpoint oldest = each.get(0);
            StoredCheckpoint newest = each.getLast();
            newestPosition = Math.max(newestPosition, newest.position());
            LoggedObject logged = index.find(newest.header().number());
            if (logged != null) {
                checkpointed.add(logged.number());
                if (logged.last() > oldest.position()) {
                    from = Math.min(from, oldest.position() + 1);
                }
            }
        }
        for (LoggedObject each : index.all()) {
            if (!checkpointed.contains(each.number()) && each.first() != 0) {
                from = Math.min(from, each.first());
            }
        }
        // Verification would treat a journal that starts after all checkpoints as having lost segments.
        return Math.min(from, newestPosition + 1);
    }
}
