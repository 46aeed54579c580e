package dev.reknit.runtime.durable.backup;

import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.CheckpointIndex;
import dev.reknit.runtime.durable.format.MissingCheckpoint;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.Packs;
import dev.reknit.runtime.store.Flaw;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds and removes lost objects: objects that were saved, but whose state the store can no longer recover. Loading
 * such an object fails until its files are restored or it is removed.
 */
public final class LostObjects {
    private final Store store;
    private final StoreIndex storeIndex;
    /** The journal's list of each object's checkpoint files. */
    private final CheckpointDirectory directory;
    /** The checkpoint files that exist. */
    private final CheckpointIndex checkpointIndex;

    /** The identities that renamed objects had before. Their data now belongs to the new identities. */
    private final Set<Identity> formerIdentities = new HashSet<>();

    private final List<MissingCheckpoint> missing;

    private LostObjects(Store store) {
        this.store = store;
        storeIndex = new StoreIndex(store).build(file -> {}, (position, type, data) -> {});
        directory = storeIndex.directory();
        checkpointIndex = storeIndex.files();
        directory
                .all()
                .forEach((identity, entry) -> entry.formerNames().forEach(former -> {
                    formerIdentities.add(identity.named(former));
                    // The checkpoints under a former class name belong to the renamed object.
                    checkpointIndex.pass(identity.named(former), identity);
                }));
        missing = storeIndex.missingCheckpoints();
    }

    /**
     * The problems of a store that checksums do not reveal.
     *
     * @param missing the checkpoints and packs that the journal refers to and that do not exist
     * @param lost the objects that cannot be recovered
     */
    public record Findings(List<Flaw> missing, List<Identity> lost) {}

    /**
     * Finds the lost objects and the missing checkpoints. Reads every checkpoint.
     *
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public static Findings findings(Store store) {
        LostObjects scan = new LostObjects(store);
        List<Flaw> missingPacks = scan.storeIndex.finder().missing();
        if (!missingPacks.isEmpty()) { // Without all packs, it is unknown which files an object needs.
            return new Findings(missingPacks, List.of());
        }
        List<Flaw> flaws = Stream.concat(
                        scan.storeIndex.finder().lostBlocks().stream(),
                        scan.missing.stream().map(MissingCheckpoint::flaw))
                .toList();
        return new Findings(flaws, scan.find());
    }

    /**
     * Finds the lost objects. Reads every checkpoint.
     *
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    public static List<Identity> in(Store store) {
        return findings(store).lost();
    }

    /**
     * Removes lost objects with their remaining checkpoints, so that they start empty when they are next constructed.
     * For all other objects, drops the references to missing checkpoints, and deletes the checkpoints that build on the
     * missing ones.
     *
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be written
     */
    public static void giveUp(Store store, List<Identity> lost) {
        LostObjects scan = new LostObjects(store);
        scan.remove(lost);
        Set<Identity> owners = new LinkedHashSet<>();
        scan.missing.forEach(each -> owners.add(each.owner()));
        owners.removeAll(lost);
        owners.forEach(scan::forgetMissingCheckpoints);
    }

    /** Deletes the checkpoints that build on a missing one, since they are unusable and would keep referring to it. */
    private void forgetMissingCheckpoints(Identity owner) {
        List<StoredCheckpoint> left = new ArrayList<>();
        for (StoredCheckpoint each : checkpointIndex.of(owner)) {
            if (checkpointIndex.chain(each) == null) {
                store.deleteSnapshot(each.snapshot());
            } else {
                left.add(each);
            }
        }
        // List only the remaining files. The object keeps its number, which is needed only for a new entry.
        store.awaitDurable(directory.enter(store, owner, /* number= */ 0, left));
    }

    /** Removes objects from a store that no application has open. */
    public static void remove(Store store, List<Identity> objects) {
        new LostObjects(store).remove(objects);
    }

    private void remove(List<Identity> objects) {
        long last = 0;
        for (Identity each : objects) {
            last = appendTombstone(each);
        }
        store.awaitDurable(last);
        objects.forEach(each -> checkpointIndex.of(each).forEach(left -> store.deleteSnapshot(left.snapshot())));
    }

    /** Logs the removal of an object under its current and former names, and returns the record's position. */
    private long appendTombstone(Identity identity) {
        long number = storeIndex.source(identity, packs()).number();
        Map<Identity, Set<Long>> names = new LinkedHashMap<>();
        names.put(identity, number == 0 ? Set.of() : Set.of(number));
        storeIndex.resolver().aliases(identity).forEach(each -> names.put(each, Set.of()));
        return directory.giveUp(store, names, /* erases= */ false);
    }

    /**
     * Returns the lost objects. The candidates are those whose state may depend on a checkpoint file: the objects in
     * the journal's list of checkpoints, and those whose entry in a pack is not complete by itself.
     */
    private List<Identity> find() {
        Set<Identity> needFiles = new LinkedHashSet<>(directory.all().keySet());
        // Only damage can leave an object declared in the log without a creation record, files or an entry in a pack.
        if (storeIndex.access() != null && !storeIndex.access().lostRecords().isEmpty()) {
            storeIndex.log().names((name, key) -> needFiles.add(new Identity(name, key)));
            needFiles.removeAll(formerIdentities);
        }
        packs().forEachIntact(each -> {
            if (!each.isSelfContained() && !formerIdentities.contains(each.identity())) {
                needFiles.add(each.identity());
            }
        });
        return needFiles.stream().filter(this::isLost).toList();
    }

    private Packs packs() {
        return storeIndex.leases().current();
    }

    private boolean isLost(Identity identity) {
        ObjectSource source;
        try {
            source = storeIndex.source(identity, packs());
        } catch (StoreCorruptException damagedBlock) {
            // Verification reports the damaged pack, and repairing the pack shows whether the object is lost.
            return false;
        }
        // Choose the base as a recovery would: the newest chain of intact files, or else the pack or the journal.
        return !source.isRecoverableFrom(source.base(source::isIntact));
    }
}
