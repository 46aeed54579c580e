package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.EncodedRecords;
import dev.reknit.runtime.durable.checkpoint.StoredCheckpoint;
import dev.reknit.runtime.durable.lifecycle.DurableStore;
import dev.reknit.runtime.durable.lifecycle.SharedObjects;
import dev.reknit.runtime.durable.replica.ReplicaImage;
import dev.reknit.runtime.encoding.FieldNotes;
import dev.reknit.runtime.encoding.GraphMerge;
import dev.reknit.runtime.encoding.StateHash;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import dev.reknit.runtime.store.Store;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Carries objects between a store of one process and a replicated one, without their classes: for the way from one machine to several, and for backups. For one
 * thread.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplicaCheckpoints implements AutoCloseable {
    /** The type of a record behind the objects of a checkpoint, with a call that no process has made yet. */
    public static final int CALL = 5;

    private final DurableStore store;

    /** The hash of the last record of each object, by its position; filled on first use. */
    private final Map<Long, Integer> recordHashes = new HashMap<>();

    /** Reads which objects a store has. Closing this leaves the store open. */
    public ReplicaCheckpoints(String name, Store from, Environment environment) {
        store = DurableStore.open(name, from, environment);
    }

    /** The hash of what a replica has saved. */
    public static StateHash hash(byte[] state) {
        ReplicaImage image = ReplicaImage.read(state);
        StateHash.Builder hash = new StateHash.Builder(image.notes());
        image.records().forEach(hash::record);
        return hash.build();
    }

    /** Writes an object as a full checkpoint into a store whose log is empty. */
    public static void write(Member object, Saved saved, Store to) {
        ReplicaImage image = ReplicaImage.read(saved.state());
        CheckpointHeader header = new CheckpointHeader(identity(object), 0, image.hash(), image.root(), 0, true, 0, 0);
        var unused = to.writeSnapshot(0, output -> {
            output.add(CheckpointHeader.TYPE, header::write);
            image.records().forEach((type, record) -> output.add(type, data -> data.put(record)));
            saved.later()
                    .forEach(each ->
                            output.add(CALL, data -> data.putLong(each.millis()).put(each.call())));
        });
    }

    /** All objects, and for each whether it can be {@linkplain #read read}. The others have a journal that only their class can run. */
    public Map<Member, Boolean> objects() {
        Map<Member, Boolean> all = new HashMap<>();
        store.identities().forEach(each -> all.put(SharedObjects.member(each), chain(each) != null));
        return all;
    }

    /** An object of which the checkpoints have all. */
    public Saved read(Member object) {
        List<StoredCheckpoint> chain = Objects.requireNonNull(chain(identity(object)));
        EncodedRecords records = new EncodedRecords();
        List<TimedCall> later = new ArrayList<>();
        for (StoredCheckpoint each : chain) {
            store.store().readSnapshot(each.snapshot(), (number, type, data) -> {
                long millis = type == CALL ? data.getLong() : 0;
                byte[] bytes = new byte[data.remaining()];
                data.get(bytes);
                if (type == CALL) {
                    later.add(new TimedCall(0, millis, bytes));
                } else if (number > 1) {
                    records.record(type, bytes, bytes.length);
                }
            });
        }
        CheckpointHeader newest = chain.get(chain.size() - 1).header();
        return new Saved(
                new ReplicaImage(newest.hash(), newest.root(), withoutEdits(records, newest.root()), FieldNotes.NONE)
                        .bytes(),
                0,
                later);
    }

    /** A member of the cluster may run a release that cannot read edits. */
    private static EncodedRecords withoutEdits(EncodedRecords records, long root) {
        GraphMerge merge = new GraphMerge();
        records.forEach(merge::record);
        if (!merge.hasEdits()) {
            return records;
        }
        EncodedRecords merged = new EncodedRecords();
        merge.keep(root);
        merge.writeWithoutRevisions(merged);
        return merged;
    }

    private @Nullable List<StoredCheckpoint> chain(Identity identity) {
        List<StoredCheckpoint> newestFirst = store.checkpointIndex().of(identity);
        if (newestFirst.isEmpty()) {
            return null;
        }
        StoredCheckpoint newest = newestFirst.get(0);
        boolean hasAll = LongStream.of(
                        newest.header().number(), store.index().numberOf(identity.name(), identity.key()))
                .mapToObj(store.index()::find)
                .allMatch(logged -> logged == null || logged.last() <= newest.position());
        return hasAll ? store.checkpointIndex().chain(newest) : null;
    }

    /** Returns a hash of the identity and data of an object, which is the same for copies of the store. */
    public long fingerprint(Member object) {
        long hash = Digest.mix(Digest.of(object.name()), Digest.of(object.key()));
        if (chain(identity(object)) != null) {
            Saved saved = read(object);
            return Digest.mix(
                    Digest.mix(hash, hash(saved.state()).value()), saved.later().size());
        }
        if (recordHashes.isEmpty()) {
            store.identities().forEach(each -> recordHashes.put(lastRecord(each), 0));
            store.store()
                    .read(
                            store.store().first(),
                            (position, type, data) -> recordHashes.replace(position, data.hashCode()));
        }
        return Digest.mix(hash, recordHashes.getOrDefault(lastRecord(identity(object)), 0));
    }

    private long lastRecord(Identity identity) {
        LoggedObject logged = store.index().find(store.index().numberOf(identity.name(), identity.key()));
        return logged == null ? 0 : logged.last();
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
