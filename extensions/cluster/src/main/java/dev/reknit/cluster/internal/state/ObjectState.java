package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.journal.OrderedCalls;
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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of one object: an encoded state, the calls since then, and the application's instance if there is
 * one. Without an instance the object is <i>passive</i>, and {@code Compaction} folds its calls into the state.
 *
 * <p>The state and the instance hold only outcomes that are certain to be the callers'. The instance therefore halts
 * before a call that waits for a decision, or whose outcome it cannot reproduce, until {@code Outcomes} moves it on.
 * Guarded by the monitor of the {@link ReplicatedState}, except for the volatile fields.
 */
public final class ObjectState {
    /** Larger states are encoded only for snapshots and comparisons. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int MAX_PROPOSED_CALLS = 1_000;

    private final Member object;
    private final ReplicatedState.Listener listener;
    private final ArrayList<TimedCall> later;
    private final Decisions decisions = new Decisions();
    private final Callers callers = new Callers();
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

    /** Whether the instance has to load the saved state before it executes another call. */
    private boolean stale;

    /** How many of the later calls the instance holds. */
    private int reached;

    /** The place of the call before which the instance has halted. */
    private volatile long haltedAt = Decisions.NONE;

    /** The place of the first call of a recorded outcome that the instance has failed to reproduce. */
    private long overruledAt = Decisions.NONE;

    /** Whether the instance has met a call of another variant since that was last reported. */
    private boolean differs;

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
    public record Stuck(Member object, long index, RuntimeException why) {
        @Override
        public String toString() {
            return Messages.text(object) + " has stopped on this member, which cannot "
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
     * @param comparedFrom as {@link Decisions#comparedFrom}
     */
    public record View(ObjectState of, Saved saved, int revision, boolean executed, long answered, long comparedFrom) {
        public long lastIndex() {
            List<TimedCall> later = saved.later();
            return later.isEmpty() ? saved.index() : later.get(later.size() - 1).index();
        }
    }

    /**
     * A call whose outcome the instance needs from another member.
     *
     * @param variant of the instances that can compute it
     * @param recorded whether the log has a hash of the outcome
     */
    public record Gap(long place, long variant, boolean recorded) {}

    ObjectState(Member object, Saved from, boolean original, ReplicatedState.Listener listener) {
        this.object = object;
        this.listener = listener;
        this.original = original;
        this.saved = from.state();
        this.savedIndex = from.index();
        this.later = new ArrayList<>(from.later());
    }

    public Member object() {
        return object;
    }

    public Decisions decisions() {
        return decisions;
    }

    /** Returns whether it is certain that no object with its key was removed before it. */
    public boolean isOriginal() {
        return original;
    }

    /** Returns null unless it has stopped. */
    @Nullable
    public Stuck stuck() {
        return stuck;
    }

    /** Returns the repair to wait for; null unless it has diverged. */
    @Nullable
    public CompletableFuture<Boolean> repaired() {
        return repaired;
    }

    /**
     * Returns whether it has calls from a snapshot, and the other members were not yet asked for their result. The
     * application's code may have changed since those calls returned.
     */
    public boolean isUnconfirmed() {
        return unconfirmed;
    }

    public void unconfirmed(boolean value) {
        unconfirmed = value;
    }

    // ---- the application's instance

    public boolean isPassive() {
        return live == null || live.get() == null;
    }

    /** Returns whether tasks wait for the lock of the instance. */
    public boolean isBusy() {
        return live != null && live.isBusy();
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
        haltedAt = Decisions.NONE;
        callers.dropUpTo(Decisions.NONE);
    }

    /** Loads the instance from the state and the calls. */
    public void reload() {
        stale = true;
        advanceSoon();
    }

    private void advanceSoon() {
        LiveReplica instance = live;
        long upTo = lastIndex();
        if (instance != null) {
            instance.submit(replica -> advance(instance, replica, upTo));
        }
    }

    /** Brings the instance as close to a place as it can get, and returns whether it can be used. */
    private boolean advance(LiveReplica instance, Replica replica, long upTo) {
        long place = 0;
        try {
            // Writes that no call has made are discarded.
            while (stale || (isUsable() && (replica.isSpoiled() || nextPlace() <= upTo))) {
                instance.pin();
                if (stale || replica.isSpoiled()) {
                    place = 0;
                    load(instance, replica);
                } else {
                    place = nextPlace();
                    if (!step(instance, replica, upTo)) {
                        break;
                    }
                }
            }
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            stop(place, failure);
        }
        haltedAt = nextPlace();
        if (stuck != null) {
            callers.abandon(replica);
        } else if (later.isEmpty()) {
            instance.unpin();
        }
        return isUsable();
    }

    private boolean isUsable() {
        return stuck == null && repaired == null;
    }

    private long nextPlace() {
        return reached < later.size() ? later.get(reached).index() : Decisions.NONE;
    }

    private void load(LiveReplica instance, Replica replica) {
        stale = false;
        reached = 0;
        overruledAt = Decisions.NONE;
        instance.load(replica, saved);
        stuck = null;
    }

    /** Takes the instance past its next call; returns false if that has to wait. */
    private boolean step(LiveReplica instance, Replica replica, long upTo) {
        TimedCall next = later.get(reached);
        long place = next.index();
        boolean own = OrderedCalls.isOfVariant(next, replica.variant());
        RecordedOutcome recorded = decisions.covering(place);
        differs |= !own;
        if (place >= decisions.undecidedFrom() || (recorded != null && recorded.last() > upTo)) {
            return false;
        } else if (recorded == null && own) {
            Outcome outcome = replica.make(next.call(), next.millis());
            reached++;
            if (callers.executed(place, replica, outcome) && instance.existedAt(next.millis())) {
                executed = place;
            }
            return true;
        } else if (recorded != null
                && recorded.first() == place
                && place != overruledAt
                && reproduce(replica, recorded)) {
            return true;
        }
        RecordedOutcome withState = decisions.stateIncluding(place);
        if (withState != null) {
            rewrite(withState.state(), withState.last());
        }
        return withState != null;
    }

    private boolean reproduce(Replica replica, RecordedOutcome recorded) {
        List<TimedCall> calls = unreached(each -> each.index() <= recorded.last());
        List<Outcome> outcomes = new ArrayList<>();
        boolean same = Trials.reproduce(replica, calls, recorded, outcomes);
        for (int i = 0; i < calls.size(); i++) {
            differs |= !OrderedCalls.isOfVariant(calls.get(i), replica.variant());
            if (same || outcomes.get(i).failure() != null) {
                boolean unused = callers.executed(calls.get(i).index(), replica, outcomes.get(i));
            }
        }
        if (same) {
            reached += calls.size();
        } else {
            overruledAt = recorded.first();
            listener.overruled(object);
        }
        return same;
    }

    private List<TimedCall> unreached(Predicate<TimedCall> condition) {
        return later.subList(reached, later.size()).stream()
                .takeWhile(condition)
                .toList();
    }

    private void stop(long index, Throwable why) {
        Stuck stopped = why instanceof Trials.Unexecutable call
                ? new Stuck(object, call.place(), unchecked(Objects.requireNonNull(call.getCause())))
                : new Stuck(object, index, unchecked(why));
        stuck = stopped;
        listener.stopped(stopped);
    }

    private static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
    }

    /** Records a call. If there is an instance, executes it now or later; {@code done} gets null if it cannot. */
    void apply(Command.Call origin, TimedCall call, BiConsumer<Replica, @Nullable Outcome> done) {
        later.add(call);
        decisions.called(call.index(), call.millis(), OrderedCalls.variantOf(call.call()));
        if (calls++ == 0) {
            firstNanos = System.nanoTime();
        }
        if (live != null) {
            callers.add(call.index(), origin, done);
            advanceSoon();
        }
    }

    // ---- while variants differ

    /** Applies a decision, unless another came first. */
    void decide(Command.Decide decision, long place) {
        if (!decisions.decide(decision, place, lastIndex())) {
            return;
        }
        RecordedOutcome outcome = decision.outcome();
        callers.decided(decision, listener);
        if (outcome.last() <= savedIndex) {
            decisions.forgetUpTo(savedIndex);
        } else if (outcome.hasState() && stuck != null) {
            replace(outcome.state(), outcome.last());
        } else if (outcome.hasState() && (isPassive() || repaired != null)) {
            rewrite(outcome.state(), outcome.last());
            endDivergence();
        }
        advanceSoon();
    }

    /**
     * Returns whether the instance has halted at or before a place. Needs no lock.
     *
     * @param undecidedToo whether a call counts that waits for a decision, and so has not returned
     */
    public boolean isHalted(long place, boolean undecidedToo) {
        long halted = haltedAt;
        return halted <= place && (undecidedToo || halted < decisions.undecidedFrom()) && isUsable();
    }

    /** Returns the call whose outcome only another member can provide; null if the instance needs none. */
    @Nullable
    public Gap gap() {
        long place = nextPlace();
        if (isPassive() || isBusy() || !isUsable() || place >= decisions.undecidedFrom()) {
            return null;
        }
        RecordedOutcome recorded = decisions.covering(place);
        return recorded == null
                ? new Gap(place, OrderedCalls.variantOf(later.get(reached).call()), false)
                : new Gap(place, recorded.variant(), true);
    }

    /** Returns whether it has a state that includes another member's gap, or an instance that will compute one. */
    public boolean canFill(Gap gap) {
        Replica replica = live == null ? null : live.get();
        return savedIndex >= gap.place
                || decisions.stateIncluding(gap.place) != null
                || (replica != null
                        && stuck == null
                        && (replica.variant() == gap.variant || isBusy() || nextPlace() > gap.place));
    }

    /**
     * Computes the outcome of the calls before which the instance has halted. It runs on a worker, so that the calls see
     * neither the interrupt nor the thread locals of a caller.
     *
     * @param lost a gap that no member can fill; null for the calls that wait for a decision
     * @return completes with the proposal, or with null if there is nothing to propose now
     */
    public CompletableFuture<Command.@Nullable Decide> propose(@Nullable Gap lost) {
        LiveReplica instance = live;
        CompletableFuture<Command.@Nullable Decide> proposal = new CompletableFuture<>();
        if (instance == null
                || instance.isBusy()
                || !instance.defer(replica ->
                        proposal.complete(advance(instance, replica, lastIndex()) ? propose(replica, lost) : null))) {
            proposal.complete(null);
        }
        return proposal;
    }

    private Command.@Nullable Decide propose(Replica replica, @Nullable Gap lost) {
        long undecided = decisions.undecidedFrom();
        List<TimedCall> calls = unreached(each -> lost == null
                ? each.index() >= undecided
                : each.index() < undecided
                        && decisions.covering(each.index()) == null
                        && OrderedCalls.variantOf(each.call()) == lost.variant);
        if (calls.isEmpty() || (lost != null && lost.place != nextPlace())) {
            return null;
        }
        try {
            return Trials.propose(
                    replica,
                    calls.subList(0, Math.min(calls.size(), MAX_PROPOSED_CALLS)),
                    decisions.version(),
                    saved.length <= Trials.MAX_STATE_BYTES);
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            stop(nextPlace(), failure);
            callers.abandon(replica);
            return null;
        }
    }

    /** Returns the variant of the instance, or else of the last caller; 0 if it is unknown. */
    public long variant() {
        Replica replica = live == null ? null : live.get();
        return replica == null ? decisions.variant() : replica.variant();
    }

    public boolean isAffectedByVariants() {
        return differs || haltedAt != Decisions.NONE;
    }

    /** Returns whether to report that the instance has another variant than its callers. */
    public boolean takeDifference(long millis) {
        boolean due = differs && decisions.expiresSoon(millis);
        differs = false;
        return due;
    }

    // ---- saving

    /** Notes that this member returned a result. A caller that got its own member's ignores the leader's. */
    void answered(long place, boolean toOwnCaller) {
        executed = place;
        answered = 2 * place + (toOwnCaller ? 1 : 0);
    }

    /** Replaces the calls that the instance holds by its state, as soon as its lock is free. */
    public void save() {
        LiveReplica instance = live;
        long upTo = lastIndex();
        if (instance != null && hasCalls()) {
            instance.submit(replica -> {
                boolean unused = advance(instance, replica, upTo) && reached > 0 && encode(instance, replica);
            });
        }
    }

    /** Does so even if there were no calls, and passes on the result if it includes all calls so far. */
    void save(Consumer<View> then) {
        LiveReplica instance = live;
        long upTo = lastIndex();
        if (instance != null) {
            instance.submit(replica -> {
                if (advance(instance, replica, upTo) && encode(instance, replica) && savedIndex == upTo) {
                    then.accept(new View(this, state(), revision, executed == upTo, answered, Decisions.NONE));
                }
            });
        }
    }

    private boolean encode(LiveReplica instance, Replica replica) {
        try {
            byte[] state = replica.save();
            if (replica.isSpoiled()) {
                return false;
            }
            replace(state, reached == 0 ? savedIndex : later.get(reached - 1).index());
            if (later.isEmpty()) {
                instance.unpin();
            }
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
        int before = later.size();
        later.removeIf(each -> each.index() <= index);
        later.trimToSize();
        reached = Math.max(0, reached - (before - later.size()));
        decisions.forgetUpTo(index);
        callers.dropUpTo(index);
        saveFailed = false;
        standInFailed = false;
    }

    /** Continues from a state that this member has not computed. */
    private void rewrite(byte[] state, long index) {
        replace(state, index);
        revision++;
        executed = -1;
        answered = 0;
        unconfirmed = false;
        stale = true;
    }

    public boolean hasCalls() {
        return !later.isEmpty();
    }

    /** Returns whether it is worth folding its calls into the state before a snapshot is due. */
    public boolean isCheapToSave() {
        return saved.length <= SMALL_BYTES && !saveFailed && !isBusy();
    }

    /** Returns whether it has calls that no instance will fold into the state. */
    public boolean needsCompaction() {
        return hasCalls() && isPassive() && repaired == null;
    }

    public boolean hasStandInFailed() {
        return standInFailed;
    }

    /** Takes the state that a stand-in has computed from a view; null if it could not. */
    public void compacted(View from, @Nullable Saved result) {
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
    public boolean hasUnmade(long index) {
        Stuck stopped = stuck;
        return (isPassive() || (stopped != null && stopped.index == index) || (stopped == null && haltedAt == index))
                && later.stream().anyMatch(each -> each.index() == index);
    }

    /** Drops the call of an entry; returns false if it has none. */
    boolean skip(long index) {
        boolean had = later.removeIf(each -> each.index() == index);
        if (had) {
            decisions.skipped(index);
            revision++;
            standInFailed = false;
            reload();
        }
        return had;
    }

    /** Stops executing calls until it is repaired. */
    public void diverge() {
        if (repaired == null) {
            repaired = new CompletableFuture<>();
        }
    }

    /** Continues from another member's state, whose calls this member has applied. Returns false if it cannot now. */
    public boolean adopt(Saved other) {
        if (other.index() < savedIndex || other.index() >= decisions.undecidedFrom() || isBusy()) {
            return false;
        }
        rewrite(other.state(), other.index());
        endDivergence();
        advanceSoon();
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
        return new View(this, all, revision, executed == lastIndex(), answered, decisions.comparedFrom());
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
