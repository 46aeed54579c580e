package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Messages;
import dev.reknit.cluster.internal.protocol.RecordedOutcome;
import dev.reknit.cluster.internal.protocol.Wire;
import dev.reknit.runtime.store.ReplicatedStore.Outcome;
import dev.reknit.runtime.store.ReplicatedStore.Replica;
import dev.reknit.runtime.store.ReplicatedStore.Saved;
import dev.reknit.runtime.store.ReplicatedStore.TimedCall;
import dev.reknit.runtime.store.SharedStore.Member;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * This member's copy of one object: an encoded state, the calls since then, and the application's instance if there is
 * one. Without an instance the object is <i>passive</i>, and {@code Compaction} folds its calls into the state. The
 * <i>place</i> of a call is its index in the Raft log.
 *
 * <p>The state and the instance hold only outcomes that the log has recorded. The instance therefore halts before a
 * call that waits for a decision, and before one whose recorded outcome it cannot reproduce (a <i>gap</i>), until
 * {@code Outcomes} lets it continue. Guarded by the monitor of the {@link ReplicatedState}, except for the volatile
 * fields.
 */
public final class ObjectState {
    /** The size limit of a small state. Larger states are encoded only for snapshots and comparisons. */
    private static final int SMALL_BYTES = 64 << 10;

    /**
     * The size of the largest state that a proposal includes. Including the state spares the other members from
     * depending on the member that computed it.
     */
    private static final int MAX_LOGGED_BYTES = 16 << 10;

    /**
     * The size of the largest state that a proposal includes while members compute different outcomes. The members
     * would otherwise have to copy the state after each call.
     */
    private static final int MAX_LOGGED_BYTES_WHILE_DIFFERING = 1 << 20;

    private static final int MAX_PROPOSED_CALLS = 1_000;

    /** The value of {@link #haltedAt} while the instance has yet to load the state. */
    private static final long LOADING = -1;

    private final Member object;
    private final StateListener listener;
    private final CallHistory history;
    private final List<TimedCall> later;
    private final Decisions decisions;
    private final Callers callers;
    private final ProposalDuty duty;
    private final boolean original;
    /** The size of the state when it was last encoded. */
    private int stateBytes;

    /** Incremented when the history is rewritten, which invalidates states computed from it. */
    private int revision;

    private boolean saveFailed;
    private boolean standInFailed;

    /**
     * Whether this copy was removed, or replaced by a snapshot. The instance then belongs to the copy that replaced it.
     */
    private boolean retired;

    private @Nullable LiveReplica live;
    private volatile @Nullable Stuck stuck;

    /** Whether the instance has to load the saved state before it executes another call. */
    private boolean stale;

    /** Whether the instance has executed calls since it loaded the state. */
    private boolean evolved;

    /** The number of calls in {@link #later} that the instance has executed. */
    private int reached;

    /** The place of the first call that the instance has not executed. */
    private volatile long haltedAt = Decisions.NONE;

    /** Completes when {@link #haltedAt} is next set; null while nobody waits. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> moved = new AtomicReference<>();

    /** The place of the first call whose outcome the instance did not reproduce, at {@code overruledNanos}. */
    private volatile long overruledAt = Decisions.NONE;

    private volatile long overruledNanos;

    /** The time since which the first undecided call has been next in line for a decision. */
    private volatile long undecidedNanos = System.nanoTime();

    /** Whether the instance has failed to reproduce an outcome since the last such failure was reported. */
    private boolean differs;

    /** Completes when the object is repaired; null unless it has diverged. */
    private volatile @Nullable CompletableFuture<Boolean> repaired;

    private volatile boolean unconfirmed;

    /** The place of the last call that an instance of the application executed here as it arrived. */
    private long executed = -1;

    private long answered;

    /** The number of calls since the last snapshot. {@code firstNanos} is the time of the first of these calls. */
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
                    + "). If other members run a newer version of the application, update this one. If the cause is"
                    + " local, such as a lack of memory, restart it"
                    + (index == 0 ? "" : ". Only if no member can apply it: reknit cluster PID skip " + index);
        }
    }

    /**
     * A view of the object up to its last decided call, for use without the monitor.
     *
     * @param recorded the outcomes of the last calls in {@code saved}; any before them predate recorded outcomes
     * @param executed whether an instance of the application executed the last call on this member
     * @param answered a rank that is highest on the member that most recently returned a result to a caller
     */
    public record View(
            ObjectState of,
            Saved saved,
            List<RecordedOutcome> recorded,
            int revision,
            boolean executed,
            long answered) {
        public long lastIndex() {
            List<TimedCall> later = saved.later();
            return later.isEmpty() ? saved.index() : later.getLast().index();
        }
    }

    ObjectState(Member object, Saved from, boolean original, StateListener listener) {
        this.object = object;
        this.listener = listener;
        this.callers = new Callers(listener);
        this.original = original;
        this.history = new CallHistory(from);
        this.later = history.later;
        this.decisions = history.decisions;
        this.duty = new ProposalDuty(decisions, callers);
        this.stateBytes = from.state().length;
    }

    public Member object() {
        return object;
    }

    public Decisions decisions() {
        return decisions;
    }

    /** Returns whether it is certain that no earlier object with the same key was removed. */
    public boolean isOriginal() {
        return original;
    }

    /** Returns the reason why the object has stopped, or null if it has not. */
    public @Nullable Stuck stuck() {
        return stuck;
    }

    /** Returns a future that completes when the object is repaired; null unless it has diverged. */
    public @Nullable CompletableFuture<Boolean> repaired() {
        return repaired;
    }

    /**
     * Returns whether a snapshot contained calls of this object without a recorded outcome, and the other members have
     * not yet been asked for the resulting state. The application's code may have changed since those calls returned.
     */
    public boolean isUnconfirmed() {
        return unconfirmed;
    }

    public void unconfirmed(boolean value) {
        unconfirmed = value;
    }

    /** Returns whether the object has calls from before the cluster recorded outcomes. */
    boolean hasUnrecordedCalls() {
        return hasCalls() && later.get(0).index() < decisions.recordedFrom();
    }

    // ---- the application's instance

    public boolean isPassive() {
        return live == null || live.get() == null;
    }

    void attach(LiveReplica constructed) {
        live = constructed;
        reload();
    }

    /**
     * Saves the state, and detaches the instance. The caller holds the instance's lock, and has drained its backlog.
     */
    void detach() {
        save();
        live = null;
        stuck = null;
        overruledAt = Decisions.NONE;
        callers.dropUpTo(Decisions.NONE);
        haltAt(Decisions.NONE);
    }

    /** Marks this copy as removed or replaced, and wakes all threads that wait for it. */
    void retire() {
        retired = true;
        endDivergence();
        haltAt(haltedAt);
    }

    /** Loads the instance from the state and the calls. */
    public void reload() {
        markStale();
        advanceSoon();
    }

    private void markStale() {
        stale = true;
        haltedAt = live == null ? Decisions.NONE : LOADING;
    }

    private void advanceSoon() {
        LiveReplica instance = live;
        long upTo = history.lastIndex();
        if (instance != null) {
            instance.submit(replica -> advance(instance, replica, upTo));
        }
    }

    /** Executes as many calls up to {@code upTo} as possible, and returns whether the instance can be used. */
    private boolean advance(LiveReplica instance, Replica replica, long upTo) {
        long place = 0;
        try {
            // An instance that was modified outside of a call is reloaded, which discards those writes.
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
        if (stuck != null) {
            callers.abandon(replica);
        } else if (later.isEmpty()) {
            instance.unpin();
        }
        haltAt(nextPlace());
        return isUsable();
    }

    private void haltAt(long place) {
        haltedAt = place;
        CompletableFuture<Boolean> awaited = moved.getAndSet(null);
        if (awaited != null) {
            awaited.complete(true);
        }
    }

    /** Returns whether the instance lacks a call up to a place, and has not stopped. Needs no lock. */
    public boolean isBehind(long place) {
        long halted = haltedAt;
        return halted <= place && (halted == LOADING || stuck == null);
    }

    /** Returns a future that completes when {@link #isBehind} may have changed. Needs no lock. */
    public CompletableFuture<Boolean> nextMove() {
        return Objects.requireNonNull(moved.updateAndGet(known -> known == null ? new CompletableFuture<>() : known));
    }

    private boolean isUsable() {
        return stuck == null && repaired == null;
    }

    private long nextPlace() {
        return history.placeAt(reached);
    }

    private void load(LiveReplica instance, Replica replica) {
        stale = false;
        evolved = false;
        reached = 0;
        overruledAt = Decisions.NONE;
        instance.load(replica, history.saved);
        stuck = null;
    }

    /** Advances the instance past its next call, or marks it as stale. Returns false if it has to wait. */
    private boolean step(LiveReplica instance, Replica replica, long upTo) {
        TimedCall next = later.get(reached);
        long place = next.index();
        RecordedOutcome recorded = decisions.covering(place);
        if (place >= decisions.undecidedFrom() || (recorded != null && recorded.last() > upTo)) {
            return false;
        } else if (recorded == null) {
            pass(instance, replica, List.of(replica.make(next.call(), next.millis())));
            return true;
        } else if (place != overruledAt && reproduce(instance, replica, recorded)) {
            return true;
        }
        RecordedOutcome withState = decisions.stateIncluding(place);
        if (withState != null) {
            rewrite(withState.state(), withState.last());
        } else if (evolved && !replica.isSpoiled() && encode(instance, replica)) {
            // Reload the instance and try again: the proposer may have just loaded its state, and loading changes the
            // classes and the order of some collections.
            markStale();
        }
        return stale;
    }

    /** Records that the instance has executed its next calls, and passes their outcomes to the callers. */
    private void pass(LiveReplica instance, Replica replica, List<Outcome> outcomes) {
        for (Outcome each : outcomes) {
            TimedCall call = later.get(reached++);
            callers.executed(call.index(), replica, each);
            executed = instance.existedAt(call.millis()) ? call.index() : executed;
        }
        evolved = true;
    }

    private boolean reproduce(LiveReplica instance, Replica replica, RecordedOutcome recorded) {
        List<TimedCall> calls = List.copyOf(later.subList(reached, history.countUpTo(recorded.last())));
        List<Outcome> outcomes = new ArrayList<>();
        try {
            if (Trials.reproduce(replica, calls, callers::isOwn, recorded, outcomes)) {
                pass(instance, replica, outcomes);
                return true;
            }
        } catch (Trials.Unexecutable call) {
            if (decisions.stateIncluding(recorded.first()) == null) {
                throw call;
            }
        }
        for (int i = 0; i < outcomes.size(); i++) {
            if (outcomes.get(i).failure() != null) {
                callers.executed(calls.get(i).index(), replica, outcomes.get(i));
            }
        }
        overruledNanos = System.nanoTime();
        overruledAt = recorded.first();
        differs = true;
        listener.overruled(object);
        return false;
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

    /**
     * Records a call. If there is an instance, executes the call now or later.
     *
     * @param needsDecision false while the cluster's protocol records no outcomes
     * @param done receives the instance's outcome, unless the log contains the result; receives null if the instance
     *     has stopped
     */
    void apply(
            Command.Call origin, TimedCall call, boolean needsDecision, BiConsumer<Replica, @Nullable Outcome> done) {
        later.add(call);
        if (calls++ == 0) {
            firstNanos = System.nanoTime();
        }
        if (live != null) {
            callers.add(call.index(), origin, done);
            haltedAt = Math.min(haltedAt, call.index());
        }
        if (needsDecision && decisions.undecidedFrom() == Decisions.NONE) {
            awaitDecision(call.index());
        }
        if (!needsDecision || stuck != null) {
            advanceSoon();
        }
    }

    // ---- decisions

    /** Marks a call as the first undecided call. */
    private void awaitDecision(long place) {
        undecidedNanos = System.nanoTime();
        decisions.undecidedFrom(place);
        proposeIfDue();
    }

    public ProposalDuty duty() {
        return duty;
    }

    /** Returns whether the instance may decide a call, as far as this member knows before it tries. */
    public boolean mayDecide(long place) {
        return !isPassive() && isUsable() && !duty.hasPartlyRead(place);
    }

    /** Returns whether the instance has waited longer than a limit for the decision of a call. Needs no lock. */
    public boolean isOverdue(long limitNanos) {
        long undecided = decisions.undecidedFrom();
        return undecided != Decisions.NONE && haltedAt == undecided && System.nanoTime() - undecidedNanos > limitNanos;
    }

    /** Proposes the outcome of the undecided calls, because the member that should have done so has not. */
    public void takeOver() {
        duty.takeOver();
        proposeIfDue();
    }

    /**
     * Proposes the outcome of the undecided calls, if the first of them is up to this member. The proposal runs on a
     * worker, so that the calls see neither the interrupt flag nor the thread locals of a caller.
     */
    public void proposeIfDue() {
        LiveReplica instance = live;
        if (instance != null && isUsable() && duty.isDue()) {
            instance.propose(replica -> propose(instance, replica));
        } else {
            callers.declineForwarded();
        }
    }

    /**
     * Executes the undecided calls, and proposes their outcome. Is called without the monitor. The calls stay
     * uncommitted until the log has decided, so they are executed only once.
     */
    private void propose(LiveReplica instance, Replica replica) {
        Trials.Task task;
        synchronized (instance.monitor()) {
            if (retired
                    || live != instance
                    || !advance(instance, replica, history.lastIndex())
                    || nextPlace() == Decisions.NONE
                    || nextPlace() != decisions.undecidedFrom()
                    || !duty.isDue()) {
                callers.declineForwarded();
                return;
            }
            List<TimedCall> undecided =
                    List.copyOf(later.subList(reached, Math.min(later.size(), reached + MAX_PROPOSED_CALLS)));
            int limit = decisions.isDiffering(undecided.get(0).millis())
                    ? MAX_LOGGED_BYTES_WHILE_DIFFERING
                    : MAX_LOGGED_BYTES;
            Set<Long> own = undecided.stream()
                    .map(TimedCall::index)
                    .filter(callers::isOwn)
                    .collect(Collectors.toSet());
            task = new Trials.Task(
                    undecided,
                    own,
                    !duty.isMandatory(),
                    stateBytes <= limit && !saveFailed ? limit : 0,
                    duty.orphanedUpTo());
        }
        try {
            Trials.propose(replica, task, instance::executing, proposal -> {
                instance.executing(Decisions.NONE);
                listener.propose(proposal.decision());
                synchronized (instance.monitor()) {
                    return commit(instance, replica, proposal);
                }
            });
        } catch (RuntimeException | LinkageError | VirtualMachineError failure) {
            long first = task.calls().get(0).index();
            synchronized (instance.monitor()) {
                // Another member may have decided the calls meanwhile.
                if (!retired && decisions.undecidedFrom() == first) {
                    if (failure instanceof Trials.PartlyRead) {
                        duty.declinePartlyRead();
                    } else if (task.forOthers()) {
                        duty.decline();
                    } else {
                        stop(first, failure);
                    }
                    callers.declineForwarded();
                    if (stuck != null) {
                        callers.abandon(replica);
                    }
                    advanceSoon();
                }
            }
        }
    }

    /** Returns whether the log has accepted this proposal, or an equal proposal from another member. */
    private boolean commit(LiveReplica instance, Replica replica, Trials.Proposal proposal) {
        RecordedOutcome own = proposal.decision().outcome();
        RecordedOutcome recorded = decisions.covering(own.first());
        stateBytes = proposal.stateBytes() > 0 ? proposal.stateBytes() : stateBytes;
        if (retired || stale || !isUsable() || recorded == null || !recorded.isSameAs(own)) {
            return false;
        }
        pass(instance, replica, proposal.outcomes());
        answered(own.last(), true);
        haltAt(nextPlace());
        return true;
    }

    /** Applies a proposal if it covers exactly the first undecided calls; otherwise ignores it. */
    void decide(Command.Decide decision) {
        int first = history.countUpTo(decisions.undecidedFrom() - 1);
        List<Command.Decide.Result> results = decision.results();
        if (IntStream.range(0, results.size()).anyMatch(i -> results.get(i).place() != history.placeAt(first + i))) {
            return;
        }
        RecordedOutcome outcome = decision.outcome();
        long next = history.placeAt(first + results.size());
        decisions.record(outcome);
        // An answered caller may read at once, without the monitor, and has to find its call decided.
        decisions.undecidedFrom(next);
        callers.decided(decision);
        if (outcome.hasState() && (isPassive() || !isUsable())) {
            rewrite(outcome.state(), outcome.last());
            endDivergence();
        }
        advanceSoon();
        awaitDecision(next);
    }

    /**
     * Returns the call whose outcome the instance needs from another member, or {@link Decisions#NONE}. Needs no lock.
     */
    public long gap() {
        long overruled = overruledAt;
        return haltedAt == overruled && isUsable() ? overruled : Decisions.NONE;
    }

    public boolean hasGap() {
        return gap() != Decisions.NONE;
    }

    /** Returns whether no member has filled the gap within a limit. Needs no lock. */
    public boolean hasGapFor(long limitNanos) {
        return hasGap() && System.nanoTime() - overruledNanos > limitNanos;
    }

    /** Returns whether to ask the other members to put this large object's state into their proposals. */
    public boolean takeDifference(long millis) {
        boolean due = differs
                && stateBytes > MAX_LOGGED_BYTES
                && stateBytes <= MAX_LOGGED_BYTES_WHILE_DIFFERING
                && decisions.expiresSoon(millis);
        differs = false;
        return due;
    }

    // ---- saving

    /**
     * Records that this member returned the result of a call. A result for a local caller ranks higher, because that
     * caller ignores the leader's result.
     */
    void answered(long place, boolean toOwnCaller) {
        executed = place;
        answered = 2 * place + (toOwnCaller ? 1 : 0);
    }

    /** Encodes the instance as soon as its lock is free, and drops the calls that the encoded state includes. */
    public void save() {
        LiveReplica instance = live;
        long upTo = history.lastIndex();
        if (instance != null && hasCalls()) {
            instance.submit(replica -> {
                boolean _ = advance(instance, replica, upTo) && reached > 0 && encode(instance, replica);
            });
        }
    }

    /**
     * Like {@link #save()}, but saves even if there were no calls. Passes the result to {@code then} if the result
     * includes exactly the calls decided so far.
     */
    void save(Consumer<View> then) {
        LiveReplica instance = live;
        long upTo = history.lastDecided();
        if (instance != null) {
            instance.submit(replica -> {
                if (advance(instance, replica, upTo) && encode(instance, replica) && history.savedIndex == upTo) {
                    then.accept(new View(this, history.state(), List.of(), revision, executed == upTo, answered));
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
            replace(state, reached == 0 ? history.savedIndex : history.placeAt(reached - 1));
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

    private void replace(byte[] state, long index) {
        reached = Math.max(0, reached - history.fold(state, index));
        stateBytes = state.length;
        callers.dropUpTo(index);
        saveFailed = false;
        standInFailed = false;
    }

    /**
     * Replaces the saved state with a state that this member has not computed, and marks the instance for reloading.
     */
    private void rewrite(byte[] state, long index) {
        replace(state, index);
        revision++;
        executed = -1;
        answered = 0;
        unconfirmed = false;
        markStale();
    }

    public boolean hasCalls() {
        return !later.isEmpty();
    }

    /** Returns whether it is worth folding the calls into the state before a snapshot is due. */
    public boolean isCheapToSave() {
        return stateBytes <= SMALL_BYTES && !saveFailed && (live == null || !live.isBlocked());
    }

    /** Returns whether the object has decided calls that no instance will fold into the state. */
    public boolean needsCompaction() {
        return history.placeAt(0) < decisions.undecidedFrom() && isPassive() && repaired == null;
    }

    public boolean hasStandInFailed() {
        return standInFailed;
    }

    /** Adopts the state that a stand-in has computed from a view. The result is null if the stand-in has failed. */
    public void compacted(View from, @Nullable Saved result) {
        if (from.revision != revision || !needsCompaction()) {
            return;
        }
        if (result == null) {
            standInFailed = true;
        } else if (result.index() >= history.savedIndex) {
            replace(result.state(), result.index());
        }
    }

    /**
     * Returns whether the log entry is a call of this object that is neither executed nor included in a known state.
     */
    public boolean hasUnapplied(long index) {
        Stuck stopped = stuck;
        return (isPassive() || (stopped == null ? haltedAt == index : stopped.index == index))
                && history.isSkippable(index);
    }

    /**
     * Lets the object continue past a call. If the call has a recorded outcome, the call is kept, that outcome and all
     * later outcomes are dropped, and the affected calls are decided again. Otherwise the call itself is dropped.
     * Returns false if the object has no such call.
     */
    boolean skip(long index) {
        if (!history.isSkippable(index)) {
            return false;
        }
        if (decisions.covering(index) == null) {
            later.remove(history.countUpTo(index) - 1);
        }
        long first = decisions.revokeFrom(index);
        revision++;
        standInFailed = false;
        decisions.undecidedFrom(history.placeAt(history.countUpTo(first - 1)));
        reload();
        proposeIfDue();
        return true;
    }

    /** Marks the object as diverged. It executes no calls until it is repaired. */
    public void diverge() {
        if (repaired == null) {
            repaired = new CompletableFuture<>();
        }
    }

    /**
     * Adopts another member's state, whose calls this member has already applied. Returns false if the state cannot be
     * adopted now.
     */
    public boolean adopt(Saved other) {
        if (other.index() < history.savedIndex
                || other.index() >= decisions.undecidedFrom()
                || (live != null && live.isBusy())) {
            return false;
        }
        rewrite(other.state(), other.index());
        endDivergence();
        advanceSoon();
        proposeIfDue();
        return true;
    }

    /** Wakes the callers that wait for a repair. */
    private void endDivergence() {
        CompletableFuture<Boolean> awaited = repaired;
        repaired = null;
        if (awaited != null) {
            awaited.complete(true);
        }
    }

    /** Returns whether the checkpoint settings of the object's class call for a snapshot. */
    boolean isDue() {
        Replica replica = live == null ? null : live.get();
        return calls > 0 && replica != null && replica.isDue(calls, System.nanoTime() - firstNanos);
    }

    View view() {
        return new View(
                this, history.decided(), decisions.recorded(), revision, executed == history.lastDecided(), answered);
    }

    /** Returns the object for a backup or a recovery: the newest state that it knows, and all calls after that. */
    Saved export() {
        save();
        return history.newest();
    }

    /** Writes the object into a snapshot. */
    void write(DataOutput to) throws IOException {
        save();
        Wire.write(object, to);
        Wire.write(new Saved(history.saved, history.savedIndex, later), to);
        calls = 0;
    }
}
