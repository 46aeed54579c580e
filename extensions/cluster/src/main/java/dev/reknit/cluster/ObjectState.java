package dev.reknit.cluster;

import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of one object: an encoded state, the calls since then, and the application's instance if there is
 * one. Without an instance the object is <i>passive</i>, and {@link Compaction} folds its calls into the state. Guarded
 * by the monitor of the {@link ReplicatedState}, except for the volatile fields.
 */
final class ObjectState {
    /** Larger states are encoded only for snapshots and comparisons. */
    private static final int SMALL_BYTES = 64 << 10;

    private final Member object;
    private final ReplicatedState.Listener listener;
    private final ArrayList<TimedCall> later;
    private final boolean original;
    private byte[] saved;

    /** The place of the last call in {@link #saved}. */
    private long savedIndex;

    /** Rises when the history is rewritten, which invalidates states computed from it. */
    private int revision;

    private boolean saveFailed;
    private boolean standInFailed;
    private @Nullable LiveReplica live;
    private volatile @Nullable Stuck stuck;

    /** Completes when it is repaired; null unless it has diverged. */
    private volatile @Nullable CompletableFuture<Boolean> repaired;

    private volatile boolean unconfirmed;

    /** The place of the last call that an instance of the application executed here as it arrived. */
    private long executed = -1;

    private long answered;

    /** The number of calls since the last snapshot, and the time of the first. */
    private long calls;

    private long firstNanos;

    /**
     * The reason why an object has stopped.
     *
     * @param index of the call that it cannot apply; 0 if it cannot load its state
     */
    record Stuck(Member object, long index, RuntimeException why) {
        @Override
        public String toString() {
            return Calls.text(object) + " has stopped on this member, which cannot "
                    + (index == 0 ? "read the state" : "apply the call of entry " + index) + " (" + why.getMessage()
                    + "). If other members run a newer version of the application, update this one"
                    + (index == 0 ? "" : ". Only if no member can apply it: reknit cluster PID skip " + index);
        }
    }

    /**
     * The object at one place of the log, for use without the monitor.
     *
     * @param executed whether an instance of the application executed its last call here
     * @param answered ranks the members by who last gave a result to a caller
     */
    record View(ObjectState of, Saved saved, int revision, boolean executed, long answered) {}

    ObjectState(Member object, Saved from, boolean original, ReplicatedState.Listener listener) {
        this.object = object;
        this.listener = listener;
        this.original = original;
        this.saved = from.state();
        this.savedIndex = from.index();
        this.later = new ArrayList<>(from.later());
    }

    Member object() {
        return object;
    }

    /** Returns whether it is certain that no object with its key was removed before it. */
    boolean isOriginal() {
        return original;
    }

    /** Returns null unless it has stopped. */
    @Nullable
    Stuck stuck() {
        return stuck;
    }

    /** Returns the repair to wait for; null unless it has diverged. */
    @Nullable
    CompletableFuture<Boolean> repaired() {
        return repaired;
    }

    /**
     * Returns whether it has calls from a snapshot, and the other members were not yet asked for their result. The
     * application's code may have changed since those calls returned.
     */
    boolean isUnconfirmed() {
        return unconfirmed;
    }

    void unconfirmed(boolean value) {
        unconfirmed = value;
    }

    // ---- the application's instance

    boolean isPassive() {
        return live == null || live.get() == null;
    }

    void attach(LiveReplica constructed) {
        live = constructed;
        reload();
    }

    /** The caller holds the instance's lock, and has drained its backlog. */
    void detach() {
        save();
        live = null;
        stuck = null;
    }

    /** Loads the instance from the state and the calls. */
    void reload() {
        LiveReplica instance = live;
        long upTo = lastIndex();
        if (instance != null) {
            instance.submit(replica -> load(instance, replica, upTo));
        }
    }

    private void load(LiveReplica instance, Replica replica, long upTo) {
        long index = 0;
        instance.pin();
        try {
            instance.load(replica, saved);
            for (TimedCall each : later) {
                index = each.index();
                if (index <= upTo) {
                    Outcome unused = replica.make(each.call(), each.millis());
                }
            }
            stuck = null;
            if (later.isEmpty()) {
                instance.unpin();
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            stop(index, failure);
        }
    }

    private void stop(long index, Throwable why) {
        Stuck stopped = new Stuck(object, index, unchecked(why));
        stuck = stopped;
        listener.stopped(stopped);
    }

    private static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
    }

    /** Discards writes that no call has made, and returns whether the instance can be used. */
    private boolean prepare(LiveReplica instance, Replica replica, long upTo) {
        if (stuck == null && replica.isSpoiled()) {
            load(instance, replica, upTo);
        }
        return stuck == null && repaired == null;
    }

    /** Records a call. If there is an instance, executes it now or later; {@code done} gets null if it cannot. */
    void apply(TimedCall call, BiConsumer<Replica, @Nullable Outcome> done) {
        long before = lastIndex();
        later.add(call);
        if (calls++ == 0) {
            firstNanos = System.nanoTime();
        }
        LiveReplica instance = live;
        if (instance != null) {
            instance.submit(replica -> {
                boolean ready = prepare(instance, replica, before);
                instance.pin();
                if (ready && instance.existedAt(call.millis())) {
                    executed = call.index();
                }
                done.accept(replica, ready ? execute(replica, call) : null);
            });
        }
    }

    private @Nullable Outcome execute(Replica replica, TimedCall call) {
        try {
            return replica.make(call.call(), call.millis());
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            stop(call.index(), failure);
            return null;
        }
    }

    /** Notes that this member returned a result. A caller that got its own member's ignores the leader's. */
    void answered(long place, boolean toOwnCaller) {
        executed = place;
        answered = 2 * place + (toOwnCaller ? 1 : 0);
    }

    /** Replaces the calls by the state of the instance, as soon as its lock is free. */
    void save() {
        if (hasCalls()) {
            save(any -> {});
        }
    }

    /** Does so even if there were no calls, and passes on the result unless that fails. */
    void save(Consumer<View> then) {
        LiveReplica instance = live;
        long upTo = lastIndex();
        if (instance != null) {
            instance.submit(replica -> {
                if (prepare(instance, replica, upTo) && encode(replica, upTo)) {
                    instance.unpin();
                    then.accept(new View(this, state(), revision, executed == upTo, answered));
                }
            });
        }
    }

    private boolean encode(Replica replica, long upTo) {
        try {
            byte[] state = replica.save();
            if (replica.isSpoiled()) {
                return false;
            }
            replace(state, upTo);
            return true;
        } catch (RuntimeException | VirtualMachineError failure) {
            saveFailed = true;
            listener.unsaved(object, unchecked(failure));
            return false;
        }
    }

    // ---- the history

    private long lastIndex() {
        return later.isEmpty() ? savedIndex : later.get(later.size() - 1).index();
    }

    private void replace(byte[] state, long index) {
        saved = Arrays.equals(saved, state) ? saved : state; // Hashes are cached by the array.
        savedIndex = index;
        later.removeIf(each -> each.index() <= index);
        later.trimToSize();
        saveFailed = false;
        standInFailed = false;
    }

    boolean hasCalls() {
        return !later.isEmpty();
    }

    /** Returns whether it is worth folding its calls into the state before a snapshot is due. */
    boolean isCheapToSave() {
        return saved.length <= SMALL_BYTES && !saveFailed && (live == null || !live.isBusy());
    }

    /** Returns whether it has calls that no instance will fold into the state. */
    boolean needsCompaction() {
        return hasCalls() && isPassive() && repaired == null;
    }

    boolean hasStandInFailed() {
        return standInFailed;
    }

    /** Takes the state that a stand-in has computed from a view; null if it could not. */
    void compacted(View from, @Nullable Saved result) {
        if (from.revision != revision || !needsCompaction()) {
            return;
        }
        if (result == null) {
            standInFailed = true;
        } else if (result.index() >= savedIndex) {
            replace(result.state(), result.index());
        }
    }

    /** Returns whether it has the call of an entry, and has not executed it. */
    boolean hasUnmade(long index) {
        Stuck stopped = stuck;
        return (isPassive() || (stopped != null && stopped.index == index))
                && later.stream().anyMatch(each -> each.index() == index);
    }

    /** Drops the call of an entry; returns false if it has none. */
    boolean skip(long index) {
        boolean had = later.removeIf(each -> each.index() == index);
        if (had) {
            revision++;
            standInFailed = false;
            reload();
        }
        return had;
    }

    /** Stops executing calls until it is repaired. */
    void diverge() {
        if (repaired == null) {
            repaired = new CompletableFuture<>();
        }
    }

    /** Continues from another member's state, whose calls this member has applied. Returns false if it cannot now. */
    boolean adopt(Saved other) {
        if (other.index() < savedIndex || (live != null && live.isBusy())) {
            return false;
        }
        replace(other.state(), other.index());
        revision++;
        executed = -1;
        answered = 0;
        unconfirmed = false;
        reload();
        endDivergence();
        return true;
    }

    /** Wakes the callers that wait for a repair. */
    void endDivergence() {
        CompletableFuture<Boolean> awaited = repaired;
        repaired = null;
        if (awaited != null) {
            awaited.complete(true);
        }
    }

    /** Returns whether its class asks for a snapshot. */
    boolean isDue() {
        Replica replica = live == null ? null : live.get();
        return calls > 0 && replica != null && replica.isDue(calls, System.nanoTime() - firstNanos);
    }

    /** Returns the encoded state without the calls since then. */
    Saved state() {
        return new Saved(saved, savedIndex, List.of());
    }

    View view() {
        Saved all = new Saved(saved, savedIndex, List.copyOf(later));
        return new View(this, all, revision, executed == lastIndex(), answered);
    }

    /** Returns the whole object, with as few calls as possible. */
    Saved saved() {
        save();
        return view().saved;
    }

    /** Writes it into a snapshot. */
    void write(DataOutput to) throws IOException {
        Wire.write(object, to);
        Wire.write(saved(), to);
        calls = 0;
    }
}
