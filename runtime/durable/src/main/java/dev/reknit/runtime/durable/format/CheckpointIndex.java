package dev.reknit.runtime.durable.format;

import dev.reknit.runtime.durable.Identity;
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
 * The checkpoints in a store, by their objects, and what may be deleted: a checkpoint beyond those that are kept on which none of these builds; a
 * record of the log that comes before all that is needed to bring each kept checkpoint up to date. Safe for use by several threads.
 */
public final class CheckpointIndex {
    /** Oldest first, so that each comes behind the one that it builds on. */
    private final Map<Identity, List<StoredCheckpoint>> byObject = new HashMap<>();

    public synchronized void add(StoredCheckpoint generation) {
        byObject.computeIfAbsent(generation.owner(), any -> new ArrayList<>()).add(generation);
    }

    /** Takes one that says the same in the place of the newest of its object. */
    public synchronized void replace(StoredCheckpoint newest, StoredCheckpoint by) {
        List<StoredCheckpoint> all = byObject.getOrDefault(newest.owner(), List.of());
        all.set(all.indexOf(newest), by);
    }

    /** Those of an object, newest first. */
    public synchronized List<StoredCheckpoint> of(Identity identity) {
        List<StoredCheckpoint> newestFirst = new ArrayList<>();
        for (StoredCheckpoint each : byObject.getOrDefault(identity, List.of())) {
            newestFirst.add(0, each);
        }
        return newestFirst;
    }

    /** Gives those of one object to another, which goes on from it. */
    public synchronized void pass(Identity from, Identity to) {
        List<StoredCheckpoint> passed = byObject.remove(from);
        if (passed != null) {
            List<StoredCheckpoint> all = byObject.computeIfAbsent(to, any -> new ArrayList<>());
            passed.forEach(each -> all.add(each.ownedBy(to)));
            all.sort(Comparator.comparingLong(each -> each.snapshot().number()));
        }
    }

    /** The oldest of an object; null if it has none. */
    public synchronized @Nullable StoredCheckpoint oldest(Identity identity) {
        List<StoredCheckpoint> all = byObject.getOrDefault(identity, List.of());
        return all.isEmpty() ? null : all.get(0);
    }

    /** The objects that have any. */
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

    /** Takes out those of an object that are not needed if so many are kept. */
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

    /** Takes out those of an object that are of a state before a position. */
    public List<StoredCheckpoint> takeBefore(Identity identity, long position) {
        return take(identity, each -> each.position() < position);
    }

    /** Takes out some of an object. */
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
     * From where on the log is needed.
     *
     * @param end of what the index has all of; is returned if nothing is needed
     */
    public synchronized long neededFrom(LogIndex index, long end) {
        long from = end;
        long newest = 0;
        Set<Long> checkpointed = new HashSet<>();
        for (List<StoredCheckpoint> each : byObject.values()) {
            StoredCheckpoint oldest = each.get(0);
            newest = Math.max(newest, each.get(each.size() - 1).position());
            LoggedObject logged = index.find(each.get(each.size() - 1).header().number());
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
        // Verification takes a log that starts after all checkpoints for one that has lost segments.
        return Math.min(from, newest + 1);
    }
}
