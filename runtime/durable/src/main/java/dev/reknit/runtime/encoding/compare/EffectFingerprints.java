package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.compare.PartReader.Bits;
import dev.reknit.runtime.encoding.compare.PartReader.Part;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.types.FormSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.write.GraphEncoding;
import dev.reknit.runtime.encoding.write.Keys;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.ChangedObjects;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoGroup;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.collections.SpliceRecorder;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes fingerprints of the effect that calls have on a replicated state, so that processes can compare effects.
 *
 * <p>A fingerprint is a 64-bit hash of each changed object's {@linkplain ObjectLabels label} and new contents, and of
 * all objects that have become reachable. It is the same in a process that has executed all earlier calls and in one
 * that has loaded their result. Its cost is proportional to the change: of a large collection or array it covers only
 * the changed keys or index ranges. Where those are unknown, it covers the whole collection and lists its label, so
 * that other processes do the same.
 *
 * <p>A {@link Part} here is one field, element or entry of an object. A label hashes the position at which its object
 * first became reachable, and a <i>salt</i> that tells it from the earlier objects at that position. Guarded by the
 * lock of the state.
 *
 * <p>A replica runs calls tentatively, in one scope. It calls {@link #begin} before them, {@link #take} while the undo
 * log still has their changes, and {@link #end} after the commit or rollback. When the calls start, every object of the
 * state must have a label, and the recorders must be empty. {@link #end} ensures that for the objects of a commit.
 * After {@link #rolledBack} or {@link #changedOtherwise}, the next {@link #begin} restores it.
 */
public final class EffectFingerprints {
    /** Stands for the value of a key that a map or set does not contain. */
    private static final Object ABSENT = new Bits(1);

    private final Object root;
    private final ObjectLabels labels;

    /** For each large ordered collection, the recorder of its changed index ranges, the <i>splices</i>. */
    private final Map<Object, SpliceRecorder> recorders = new IdentityHashMap<>(0);

    /**
     * The objects that {@link #take} has hashed. {@link #end} restarts their recorders after a commit, and clears the
     * list.
     */
    private final List<Object> covered = new ArrayList<>(0);

    /**
     * Whether every object of the state has a label. {@link #changedOtherwise} clears it, and {@link #begin} sets it.
     */
    private boolean allLabeled;

    /** Whether recorders may hold splices that were rolled back. {@link #begin} then restarts all recorders. */
    private boolean staleSplices;

    /** Creates the fingerprints for a state whose objects are numbered in the given table. */
    public EffectFingerprints(Object root, ObjectTable table) {
        this.root = root;
        this.labels = new ObjectLabels(root, table);
    }

    /** Prepares for calls whose fingerprint will be taken. The first time, this reads the whole state. */
    public void begin() {
        if (!allLabeled) {
            recorders.clear();
            labels.labelAll(/* salt= */ 0).forEach(this::recordSplices);
            labels.end(/* commits= */ true);
            allLabeled = true;
        } else if (staleSplices) {
            List.copyOf(recorders.keySet()).forEach(this::recordSplices);
        }
        staleSplices = false;
    }

    /** Starts a new recording for a large ordered collection, or drops the recorder of one that no longer qualifies. */
    private void recordSplices(Object object) {
        SpliceRecorder recorder = SpliceRecorder.attach(object, ObjectLabels.MAX_SMALL + 1, InstanceLock.of(root));
        if (recorder != null) {
            recorders.put(object, recorder);
        } else if (!recorders.isEmpty() && recorders.remove(object) != null) {
            SpliceRecorder.distrust(object); // Stops the recorder, which is still attached to the collection.
        }
    }

    /** Notes that changes to the state were rolled back. */
    public void rolledBack() {
        staleSplices = true;
    }

    /** Notes that a call has changed the state without a fingerprint. */
    public void changedOtherwise() {
        allLabeled = false;
    }

    /** Ends the calls since {@link #begin}, after their commit or rollback. */
    public void end(boolean committed) {
        labels.end(committed);
        if (committed) {
            covered.forEach(this::recordSplices);
        } else {
            rolledBack();
        }
        covered.clear();
    }

    /**
     * Returns the fingerprint of all changes in an undo log: the hash, followed by the labels of the large objects that
     * were hashed in full.
     *
     * @param salt a value that is the same in all processes, and differs from the salt of earlier calls
     * @param otherFingerprint the fingerprint of another process with which the result will be compared, or null
     */
    public byte[] take(UndoLog log, long salt, byte @Nullable [] otherFingerprint) {
        Changes changes = new Changes();
        UndoLog paused = UndoLog.pause();
        try {
            log.changedSince(0, changes);
            if (changes.hasUnknownChange) {
                labels.labelAll(salt).forEach(changes::changed);
            }
            // The set begins with the labels that the other process has listed. Hashing adds those of this process.
            Set<Long> hashedInFull = new TreeSet<>();
            for (int at = Long.BYTES; otherFingerprint != null && at < otherFingerprint.length; at += Long.BYTES) {
                hashedInFull.add(ByteBuffer.wrap(otherFingerprint).getLong(at));
            }
            long hash = hash(changes, salt, hashedInFull);
            ByteBuffer to =
                    ByteBuffer.allocate(Long.BYTES * (1 + hashedInFull.size())).putLong(hash);
            hashedInFull.forEach(to::putLong);
            return to.array();
        } finally {
            UndoLog.resume(paused);
        }
    }

    /**
     * Hashes the changes. {@code hashedInFull} contains the labels of the large objects to hash in full; this method
     * adds the labels of objects that cannot be hashed in any other way.
     */
    private long hash(Changes changes, long salt, Set<Long> hashedInFull) {
        // Collect the changed fields, elements or entries of each old object.
        Map<Object, List<Part>> written = new IdentityHashMap<>(4);
        ObjectLabels.Walk walk = labels.new Walk(salt, /* entersOld= */ false);
        changes.keys.forEach((object, keys) -> {
            List<Part> parts = changedParts(object, keys, hashedInFull);
            written.put(object, parts);
            walk.add(object, parts);
        });
        // Label the new objects that those refer to, and then sum the hashes of both kinds.
        covered.addAll(written.keySet());
        List<Object> added = walk.run();
        covered.addAll(added);

        long sum = 0;
        for (Map.Entry<Object, List<Part>> each : written.entrySet()) {
            sum += hashObject(each.getKey(), each.getValue());
        }
        for (Object each : added) {
            // A small object is covered by the hash of the object that holds it.
            sum += labels.isSmall(each) ? 0 : hashObject(each, labels.parts(each, /* withFinalFields= */ true));
        }
        return sum;
    }

    private long hashObject(Object object, List<Part> parts) {
        return Digest.mix(Digest.mix(labels.label(object), ObjectLabels.ofType(object)), labels.hash(parts));
    }

    /**
     * Returns the parts of an old object to hash: only the changed ones of a large object, if they are known. Otherwise
     * adds the label of a large object to {@code hashedInFull}.
     */
    private List<Part> changedParts(Object object, @Nullable Set<@Nullable Object> keys, Set<Long> hashedInFull) {
        if (ObjectLabels.size(object) > ObjectLabels.MAX_SMALL && !hashedInFull.contains(labels.label(object))) {
            SpliceRecorder recorder = recorders.get(object);
            if (recorder != null && recorder.isComplete(object, InstanceLock.of(root))) {
                return splices(object, recorder);
            } else if (keys != null) {
                return byKey(object, keys);
            }
            hashedInFull.add(labels.label(object));
        }
        return labels.parts(object, /* withFinalFields= */ false); // The calls cannot have changed those.
    }

    /** Returns for each splice its index and the number of removed elements, followed by the inserted ones. */
    private static List<Part> splices(Object collection, SpliceRecorder recorder) {
        List<Part> parts = new ArrayList<>();
        int width = collection instanceof Map ? 2 : 1;
        for (int i = 0; i < recorder.splices(); i++) {
            List<@Nullable Object> added = new ArrayList<>();
            recorder.read(collection, i, added::add, word -> added.add(new Bits(word)));
            int index = recorder.index(i);
            parts.add(new Part(PartReader.UNORDERED, new Bits(index), new Bits(recorder.removed(i))));
            for (int at = 0; at < added.size(); at += width) {
                parts.add(new Part((long) index + at / width, added.get(at), width == 2 ? added.get(at + 1) : null));
            }
        }
        return parts;
    }

    private static List<Part> byKey(Object collection, Set<@Nullable Object> keys) {
        List<Part> parts = new ArrayList<>();
        for (Object key : keys) {
            if (collection.getClass().isArray()) {
                int index = (Integer) Objects.requireNonNull(key);
                parts.add(new Part(index, null, Array.get(collection, index)));
            } else {
                parts.add(new Part(PartReader.UNORDERED, key, valueOrAbsent(collection, key)));
            }
        }
        return parts;
    }

    /** Returns the value of a key, null for an element of a set, or {@link #ABSENT}. */
    private static @Nullable Object valueOrAbsent(Object collection, @Nullable Object key) {
        try {
            if (collection instanceof Map<?, ?> map) {
                return map.containsKey(key) ? map.get(key) : ABSENT;
            }
            return ((Collection<?>) collection).contains(key) ? null : ABSENT;
        } catch (RuntimeException rejectedKey) {
            return ABSENT;
        }
    }

    /** Returns the labels of the objects that a whole encoding has written. */
    public byte[] saveLabels(GraphEncoding whole) {
        boolean isCommitted = covered.isEmpty(); // No calls are between take() and end().
        return labels.save(whole.written(), isCommitted);
    }

    /** Applies the result of {@link #saveLabels} to the objects of a state that was just loaded. */
    public void loadLabels(byte[] saved, GraphDecoding decoding) {
        labels.load(saved, decoding);
    }

    /** Collects the changed objects that were part of the state before the calls. */
    private final class Changes implements ChangedObjects {
        /** The changed keys or indexes; null if any may have changed. */
        private final Map<Object, @Nullable Set<@Nullable Object>> keys = new IdentityHashMap<>(4);

        private boolean hasUnknownChange;

        @Override
        public void changed(Object object) {
            // The undo log passes an Undo in place of an object that it cannot identify.
            hasUnknownChange |= object instanceof Undo;
            if (labels.isOld(object)) {
                keys.put(object, null);
                // A change through a view is a change of the collection that the view shows.
                Object backing = Serializers.of(object).shown(object);
                if (backing != null) {
                    changed(backing);
                }
            }
        }

        @Override
        public void changed(Object collection, @Nullable Object key) {
            if (!Keys.areSavedFor(collection)) {
                changed(collection);
            } else if (labels.isOld(collection)) {
                if (!keys.containsKey(collection)) {
                    keys.put(collection, new HashSet<>());
                }
                Set<@Nullable Object> known = keys.get(collection);
                if (known != null) {
                    known.add(key);
                }
            }
        }

        @Override
        public void changedElement(Object array, int index) {
            changed(array, index);
        }

        @Override
        public void copiedArray(Object array, Object before) {
            if (!isSame(array, before)) {
                changed(array);
            }
        }

        private static boolean isSame(Object array, Object before) {
            if (array instanceof @Nullable Object[] now && before instanceof @Nullable Object[] then) {
                return IntStream.range(0, now.length).allMatch(i -> now[i] == then[i]);
            }
            return Objects.deepEquals(array, before);
        }

        /**
         * Reports the copied objects that have changed. The internals of an object with a serialized form have no
         * labels, so such an object is hashed whenever any of the copies differs.
         */
        @Override
        public void copied(UndoGroup all) {
            List<Object> differing = new ArrayList<>(0);
            all.forEachChanged(differing::add);
            differing.forEach(this::changed);
            if (!differing.isEmpty()) {
                all.forEach(each -> {
                    if (labels.isOld(each) && Serializers.of(each) instanceof FormSerializer) {
                        changed(each);
                    }
                });
            }
        }
    }
}
