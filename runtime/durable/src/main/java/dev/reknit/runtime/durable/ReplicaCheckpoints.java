package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.compaction.Compactor;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.ObjectCompaction;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.OtherStores;
import dev.reknit.runtime.durable.pack.CheckpointHeader;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.durable.replica.ReplicaImage;
import dev.reknit.runtime.encoding.compare.StateHash;
import dev.reknit.runtime.encoding.read.FieldNotes;
import dev.reknit.runtime.encoding.stored.GraphMerge;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Converts objects between a single-process store and a replicated one, without their classes. Used to migrate to a
 * cluster, and for its backups. Not thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplicaCheckpoints implements AutoCloseable {
    /**
     * The type of a record that follows the objects of a checkpoint, and holds a call that no process has executed yet.
     */
    public static final int CALL = EncodedRecords.CLUSTER_CALL;

    private final DurableStore store;

    /** Opens a store and reads the list of its objects. Closing this instance leaves the store open. */
    public ReplicaCheckpoints(String name, Store from, Environment environment) {
        store = DurableStore.open(name, from, environment, OtherStores.NONE, Compactor::new);
    }

    /**
     * Returns the hash of a saved state. Two such hashes are comparable only if they agree on each class that both
     * list. The values of final fields count as one more class, so states in which they differ are not comparable.
     */
    public static StateHash hash(byte[] state) {
        ReplicaImage image = ReplicaImage.read(state);
        StateHash.Builder hash = new StateHash.Builder(image.notes());
        image.records().forEach(hash::record);
        StateHash ofRecords = hash.build();
        Map<String, Integer> classes = new HashMap<>(ofRecords.classes());
        // The empty key cannot collide with a class name.
        classes.put("", Long.hashCode(hash.finalValues(image.root())));
        return new StateHash(ofRecords.value(), Map.copyOf(classes));
    }

    /** Writes an object as a full checkpoint into a store whose log is empty. */
    public static void write(Member object, Saved saved, Store to) {
        ReplicaImage image = ReplicaImage.read(saved.state());
        CheckpointHeader header = new CheckpointHeader(
                identity(object),
                /* number= */ 0,
                image.hash(),
                image.root(),
                /* base= */ 0,
                /* clean= */ true,
                /* failures= */ 0,
                /* runMillis= */ 0);
        var _ = to.writeSnapshot(0, output -> {
            output.add(CheckpointHeader.TYPE, header::write);
            image.records().forEach((type, record) -> output.add(type, data -> data.put(record)));
            saved.later()
                    .forEach(each ->
                            output.add(CALL, data -> data.putLong(each.millis()).put(each.call())));
        });
    }

    /**
     * Returns all objects, each mapped to whether it can be {@linkplain #read read}. An unreadable object has commands
     * that only its class can replay.
     */
    public Map<Member, Boolean> objects() {
        Map<Member, Boolean> all = new HashMap<>();
        store.identities().forEach(each -> all.put(each.member(), isReadable(compact(each))));
        return all;
    }

    /** Reads an object that needs no replay, from its files, its entry in a pack and the log. */
    public Saved read(Member object) {
        return read(compact(identity(object)));
    }

    private Saved read(PackedObject object) {
        if (!isReadable(object)) {
            throw new IllegalArgumentException(object.identity() + " can only be recovered by its class");
        }
        EncodedRecords records = new EncodedRecords();
        List<TimedCall> pendingCalls = new ArrayList<>();
        PackedObject.Image image = object.image();
        if (image != null) {
            image.forEach((type, bytes) -> records.record(type, bytes, bytes.length));
            return saved(image.hash(), image.root(), records, pendingCalls);
        }
        List<StoredCheckpoint> chain = Objects.requireNonNull(chain(object.identity()));
        for (StoredCheckpoint each : chain) {
            store.storage().readSnapshot(each.snapshot(), (number, type, data) -> {
                if (type == CALL) {
                    long millis = data.getLong();
                    pendingCalls.add(new TimedCall(/* index= */ 0, millis, takeRemaining(data)));
                    return;
                }
                byte[] bytes = takeRemaining(data);
                if (number > 1) { // The first record is the header.
                    records.record(type, bytes, bytes.length);
                }
            });
        }
        CheckpointHeader newest = chain.getLast().header();
        return saved(newest.hash(), newest.root(), records, pendingCalls);
    }

    private static byte[] takeRemaining(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        return bytes;
    }

    /** Merges the records, since a member of the cluster may run a release that cannot read edits. */
    private static Saved saved(long hash, long root, EncodedRecords records, List<TimedCall> pendingCalls) {
        GraphMerge merge = new GraphMerge();
        records.forEach(merge::record);
        EncodedRecords merged = new EncodedRecords();
        merge.keep(root);
        merge.writeWithoutRevisions(merged);
        return new Saved(
                new ReplicaImage(hash, root, merged, FieldNotes.NONE, new byte[0]).bytes(),
                /* index= */ 0,
                pendingCalls);
    }

    /** Returns the source from which an object is read. No lease is needed, since nothing compacts this store. */
    private ObjectSource source(Identity identity) {
        return store.contents().source(identity, store.contents().leases().current());
    }

    /** Merges an object's files and journal records in memory, as a compaction would. */
    private PackedObject compact(Identity identity) {
        return new ObjectCompaction(identity, source(identity), store.storage().durable(), /* isPassive= */ true)
                .run(/* maxFileBytes= */ Long.MAX_VALUE, /* copiesFile= */ false);
    }

    /** Returns whether an object has a state, no unmerged commands, and no undecided transaction. */
    private boolean isReadable(PackedObject object) {
        return object.records().isEmpty()
                && (object.image() != null || chain(object.identity()) != null)
                && store.index().transactions().inDoubt().stream()
                        .flatMap(each -> each.parts().stream())
                        .noneMatch(each -> each.object() == object.number());
    }

    /** Returns the newest checkpoint file and those that it builds on; null if recovery would not start there. */
    private @Nullable List<StoredCheckpoint> chain(Identity identity) {
        ObjectSource source = source(identity);
        RecoveryRule.Base base = source.base();
        return base.file() != null && base.file().equals(source.files().get(0)) ? base.files() : null;
    }

    /** Returns a hash of an object's identity and data. Copying, opening and compacting the store do not change it. */
    public long fingerprint(Member object) {
        long ofIdentity = Digest.mix(Digest.of(object.name()), Digest.of(object.key()));
        PackedObject compacted = compact(identity(object));
        if (isReadable(compacted)) {
            Saved saved = read(compacted);
            return Digest.mix(
                    Digest.mix(ofIdentity, hash(saved.state()).value()),
                    saved.later().size());
        }
        // There is no state to hash, so the last unmerged record stands for the data.
        List<PackedObject.Carried> records = compacted.records();
        return Digest.mix(
                ofIdentity, records.isEmpty() ? 0 : records.getLast().data().hashCode());
    }

    /** Erases objects from all files of the store. */
    public void delete(List<Member> objects) {
        store.delete(objects.stream().map(ReplicaCheckpoints::identity).toList());
    }

    private static Identity identity(Member object) {
        return new Identity(object.name(), object.key());
    }

    @Override
    public void close() {
        store.close();
    }
}
