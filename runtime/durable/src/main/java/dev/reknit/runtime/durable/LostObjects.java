package dev.reknit.runtime.durable;

import dev.reknit.runtime.durable.checkpoint.CheckpointDirectory;
import dev.reknit.runtime.durable.checkpoint.CheckpointIndex;
import dev.reknit.runtime.durable.checkpoint.MissingCheckpoint;
import dev.reknit.runtime.durable.checkpoint.StoredCheckpoint;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Objects that had checkpoints, and of which a store has nothing that they could be recovered from. They are refused until copies of the files are put
 * back, or they are given up.
 *
 * @hidden Internal; not part of the API.
 */
public final class LostObjects {
    private final Store store;
    private final LogIndex index = new LogIndex();
    private final CheckpointDirectory directory = new CheckpointDirectory(index);
    private final CheckpointIndex checkpointIndex = new CheckpointIndex();

    /** The numbers of checkpoints that are there and cannot be told for any object's. */
    private final Set<Long> damaged = new HashSet<>();

    private LostObjects(Store store) {
        this.store = store;
        look();
    }

    /**
     * What is wrong with the objects of a store beyond the bytes of its files.
     *
     * @param missing the checkpoints that the log says are there and that are not
     * @param lost the objects that cannot be recovered
     */
    public record Findings(List<Flaw> missing, List<Identity> lost) {}

    /**
     * Looks for them, and for missing checkpoints; reads every checkpoint.
     *
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public static Findings findings(Store store) {
        LostObjects all = new LostObjects(store);
        List<Flaw> missing = MissingCheckpoint.in(all.directory, all.checkpointIndex, all.damaged).stream()
                .map(MissingCheckpoint::flaw)
                .toList();
        return new Findings(missing, all.find());
    }

    /**
     * Looks for them; reads every checkpoint.
     *
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public static List<Identity> in(Store store) {
        return findings(store).lost();
    }

    /**
     * Gives them up: they begin anew when they are constructed next. Checkpoints of theirs that are left, which build on others that are lost,
     * are deleted. Those of other objects that are missing are missed no more, and what builds on them is deleted, too.
     *
     * @throws dev.reknit.runtime.store.StoreException if that cannot be written
     */
    public static void giveUp(Store store, List<Identity> lost) {
        LostObjects all = new LostObjects(store);
        for (Identity each : lost) {
            all.checkpointIndex.of(each).forEach(left -> store.deleteSnapshot(left.snapshot()));
        }
        CheckpointDirectory.giveUp(store, lost);
        Set<Identity> owners = new LinkedHashSet<>();
        MissingCheckpoint.in(all.directory, all.checkpointIndex, all.damaged).forEach(each -> owners.add(each.owner()));
        owners.removeAll(lost);
        owners.forEach(all::missNone);
    }

    /** What builds on a missing checkpoint would make it missed again, and is of no use without it. */
    private void missNone(Identity owner) {
        List<StoredCheckpoint> left = new ArrayList<>();
        for (StoredCheckpoint each : checkpointIndex.of(owner)) {
            if (checkpointIndex.chain(each) == null) {
                store.deleteSnapshot(each.snapshot());
            } else {
                left.add(each);
            }
        }
        store.awaitDurable(directory.enter(store, owner, 0, left));
    }

    private void look() {
        for (Snapshot each : store.snapshots()) {
            try {
                store.readHead(
                        each,
                        (number, type, data) ->
                                checkpointIndex.add(new StoredCheckpoint(each, CheckpointHeader.read(data))));
            } catch (StoreCorruptException unreadable) {
                damaged.add(each.number());
            }
        }
        store.read(store.first(), (position, type, data) -> {
            index.read(position, type, data.duplicate());
            directory.read(position, type, data);
        });
        directory
                .all()
                .forEach((identity, entry) ->
                        entry.formerNames().forEach(former -> checkpointIndex.pass(identity.named(former), identity)));
    }

    private List<Identity> find() {
        List<Identity> lost = new ArrayList<>();
        for (Map.Entry<Identity, CheckpointDirectory.Entry> each :
                directory.all().entrySet()) {
            if (isLost(each.getKey(), each.getValue())) {
                lost.add(each.getKey());
            }
        }
        return lost;
    }

    private boolean isLost(Identity identity, CheckpointDirectory.Entry entry) {
        LoggedObject logged = index.find(entry.number());
        return (logged == null || !logged.isWhole())
                && checkpointIndex.of(identity).stream().noneMatch(this::isWhole);
    }

    private boolean isWhole(StoredCheckpoint generation) {
        List<StoredCheckpoint> chain = checkpointIndex.chain(generation);
        if (chain == null) {
            return false;
        }
        try {
            chain.forEach(each -> store.readSnapshot(each.snapshot(), (number, type, data) -> {}));
            return true;
        } catch (StoreCorruptException damaged) {
            return false;
        }
    }
}
