package dev.reknit.runtime.durable.replica;

import dev.reknit.RefusedCallException;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.durable.ReplicaEvent;
import dev.reknit.runtime.durable.changes.ReplicaDrift;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.replica.ReplicaAlignment.Source;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.journal.commands.SameInputs;
import dev.reknit.runtime.redundancy.ReplicaPool.Round;
import dev.reknit.runtime.state.DigestSelection;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One call of a method of a {@code @Redundant} class. The application calls a proxy, behind which a {@link ReplicaSet}
 * has several instances: a <i>primary</i>, and <i>standbys</i>. The call holds the proxy's lock, and can still be
 * rolled back. Not thread-safe.
 *
 * <p>Only the changes of the current primary are committed, through the caller's undo log; so the journal, checkpoints
 * and enclosing calls see an ordinary call. Standbys repeat the call with their own undo logs. Each execution on a
 * replica is a {@link ReplicaAttempt}. {@link #run} takes one of three paths:
 *
 * <ul>
 *   <li>With warm or cold standbys, only the primary executes the call. After a fault, {@link #failOver} rolls it back,
 *       and tries each standby as the primary.
 *   <li>With hot standbys the same happens, and those that are in sync then {@link #repeat} the call.
 *   <li>In a {@link #vote}, all replicas execute the call before any of them commits. If the standbys outvote the
 *       primary, all roll the call back, and it is retried with another primary.
 * </ul>
 *
 * <p>Standbys do not repeat a call whose arguments cannot be copied for them, or that has effects outside of the
 * replica, which would happen twice. They fall <i>behind</i> if it changes the state, and get a copy of that later.
 *
 * <p>A replica's {@code place()} is its {@code DurableObject}, and its {@code apart} runs a task under its lock,
 * outside of the caller's scope. The set's pool <i>ejects</i> replicas that keep failing; the others are <i>fit</i>.
 */
final class ReplicaCall {
    private static final RepeatedUndo REPEATED = new RepeatedUndo();

    private final ReplicaSet replicas;

    /** The place of the current primary. It stays the same, since a promotion exchanges the instance within it. */
    private final DurableObject durable;

    private final ReplicaMethod method;
    private final UndoLog log;

    /** The end of the undo log when the call began. */
    private final int undoStart;

    /** Gives the standbys the time and randomness that the primary has seen. */
    private final SameInputs inputs;
    /** Brings standbys up to the state of the primary. */
    private final ReplicaAlignment alignment;
    /** The arguments. When a vote replaces the primary, parts of its state among them become those of the new one. */
    private @Nullable Object[] arguments;

    /** Reports the replicas' outcomes and votes to the pool. Each repetition of a vote has a new round. */
    private Round round;

    /** Whether the primary has called the proxy. */
    private boolean reentered;

    ReplicaCall(ReplicaSet replicas, ReplicaMethod method, @Nullable Object[] arguments, UndoLog log) {
        this.replicas = replicas;
        this.durable = replicas.durable();
        this.method = method;
        this.arguments = arguments;
        this.log = log;
        this.undoStart = log.endPosition();
        this.inputs = new SameInputs(durable.journal());
        this.alignment = new ReplicaAlignment(replicas, log, inputs.isJournaled());
        this.round = newRound();
    }

    /** Starts a round in which two exceptions agree if they have the same class, and two results if they are alike. */
    private Round newRound() {
        return replicas.pool()
                .round(
                        method.guarded().method(),
                        (one, other) -> one instanceof Throwable
                                ? one.getClass() == other.getClass()
                                : replicas.copier().areAlike(one, other));
    }

    /** Executes the call. */
    @Nullable
    Object run() throws Throwable {
        ReplicaAttempt answer = replicas.isHot() ? runOnAll() : failOver(runOnPrimary());
        if (answer.keepsChanges() && hasWritten()) {
            replicas.noteChangedBy(log.transaction());
        }
        if (answer.failure() != null) {
            throw answer.failure();
        }
        return answer.result();
    }

    private boolean hasWritten() {
        return log.endPosition() != undoStart;
    }

    /** Notes that a replica calls the proxy, for instance through a listener. Only the primary is allowed to do so. */
    void reentered() {
        boolean isPrimaryRunning = drift().leads();
        if (!isPrimaryRunning) {
            throw new RefusedCallException("A standby of " + durable + " calls its own primary; let "
                    + method.guarded().site() + " call this instead");
        }
        reentered = true;
    }

    // ---- hot standbys

    /** Executes the call with hot standbys, and returns the attempt whose outcome the caller gets. */
    private ReplicaAttempt runOnAll() throws Throwable {
        ReplicaArguments copies = new ReplicaArguments(replicas, arguments);
        // An argument that is a part of the state exists only in the primary, so only a vote repeats such a call.
        if (!copies.canBeCopied() || (copies.hasParts() && !replicas.votes())) {
            replicas.findStrays(); // Marks the standbys that may differ from the primary as behind.
            return finishUnreplicated(
                    failOver(runOnPrimary()),
                    copies.hasParts()
                            ? "receives an object of the state"
                            : "receives an argument that cannot be copied");
        }
        if (replicas.votes()) {
            return vote(copies);
        }
        List<Replica> followers = alignment.synchronizeStandbys(round, /* ejectedToo= */ false);
        ReplicaAttempt answer = failOver(runOnPrimary());
        if (answer.hasOutsideEffects()) {
            return finishWithOutsideEffects(answer);
        }
        if (answer.keepsChanges()) {
            followers.removeIf(each -> each == replicas.primary() || !each.isInSync());
            followers.forEach(each -> each.apart(() -> repeat(each, copies.copy(), answer)));
            recordRepetition(followers);
        }
        return answer;
    }

    /** Runs the call on a standby, which falls behind unless it ends as the primary's {@code answer} did. */
    private void repeat(Replica standby, @Nullable Object[] given, ReplicaAttempt answer) {
        ReplicaAttempt attempt = runOnStandby(standby, given);
        attempt.end();
        if (attempt.keepsChanges()) {
            round.succeeded(standby.number());
        } else {
            round.failed(standby.number(), Objects.requireNonNull(attempt.failure()));
        }
        boolean endsAlike = attempt.keepsChanges() && (attempt.failure() == null) == (answer.failure() == null);
        if (!endsAlike) {
            standby.fallBehind();
        }
    }

    private ReplicaAttempt finishWithOutsideEffects(ReplicaAttempt answer) {
        return finishUnreplicated(answer, "calls the proxy, or changes another durable object");
    }

    /** Finishes a call that no standby repeats. */
    private ReplicaAttempt finishUnreplicated(ReplicaAttempt answer, String why) {
        boolean changed = answer.keepsChanges() && hasWritten();
        if (changed) {
            drift().markDiverged(); // The next call finds the standbys behind.
        }
        if ((changed || replicas.votes()) && !method.reported().getAndSet(true)) {
            replicas.environment()
                    .publish(new ReplicaEvent.Behind(
                            method.guarded().site(),
                            durable.toString(),
                            RuntimeCode.REPLICA_CALL_NOT_REPLICATED
                                    .with("the method " + why)
                                    .text()));
        }
        return answer;
    }

    // ---- failover

    /**
     * Ends the primary's attempt. If the attempt has failed, tries the call on the standbys, each in turn acting as the
     * primary.
     */
    private ReplicaAttempt failOver(ReplicaAttempt first) throws Throwable {
        first.end();
        if (!first.isFault()) {
            round.succeeded(first.replica().number());
            return first;
        }
        // No failover if the attempt has used up an argument, such as a stream. Nor if an enclosing or concurrent call
        // may still roll back changes in the primary, which would be impossible in a successor.
        if (round.consumes() || alignment.primaryMayRollBack()) {
            return first;
        }
        long began = now();
        ReplicaFailures failures = new ReplicaFailures(round, first);
        for (Replica each : successors()) {
            if (!round.isFit(each.number()) && replicas.isLarge() && failures.hasMajorityFailedAlike(replicas.size())) {
                // Stop here; otherwise each expected exception would cause the state to be copied for a broken replica.
                break;
            }
            try {
                ReplicaAttempt attempt = takeOver(each, Fields.describe(first.failure()), began);
                if (!attempt.isFault()) {
                    failures.report();
                    round.succeeded(each.number());
                    return attempt;
                }
                failures.add(attempt);
            } catch (RuntimeException notReady) {
                failures.addNotReady(each, notReady);
            }
        }
        // Make the next command declare the object again, so that standbys that have read the journal this far can
        // continue from there.
        durable.journal().cut();
        return failures.commonFailure();
    }

    /** Returns the standbys: first the hot ones that are in sync, and last the ejected ones. */
    private List<Replica> successors() {
        List<Replica> standbys = replicas.standbys();
        standbys.sort(Comparator.comparing(this::successionRank));
        return standbys;
    }

    private int successionRank(Replica standby) {
        if (!round.isFit(standby.number())) {
            return 2;
        }
        return replicas.isHot() && standby.isInSync() ? 0 : 1;
    }

    /**
     * Makes a standby the primary, and executes the call on it. If that fails too, the former primary is reinstated.
     */
    private ReplicaAttempt takeOver(Replica next, String why, long began) {
        Replica former = replicas.primary();
        InstanceLock lock = next.place().lock();
        lock.lock();
        try {
            ReplicaArguments given = new ReplicaArguments(replicas, arguments);
            // If arguments are parts of the state, moveTo copies the primary's state together with them.
            Source source = given.hasParts() ? Source.PRIMARY : alignment.prepare(next);
            @Nullable Object[] passed = given.hasParts() ? given.moveTo(next) : arguments;
            long took = now() - began;
            long lastPosition = durable.log().last();
            promote(next);
            boolean stays = false;
            try {
                ReplicaAttempt attempt = runOnPrimary(passed);
                attempt.end();
                stays = !attempt.isFault();
                if (stays) {
                    retireFormerPrimary(former, why, source, took);
                }
                return attempt;
            } finally {
                if (!stays) {
                    reinstate(former, lastPosition);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Makes a standby the primary, tentatively in a failover or for good after a vote. */
    private void promote(Replica next) {
        // The replicas number their parts differently, so the successor has to save its whole state next.
        next.place().unsaved().succeed(durable.unsaved());
        replicas.exchange(next);
    }

    /**
     * Undoes {@link #promote}.
     *
     * @param lastPosition the position of the object's last record before the promotion
     */
    private void reinstate(Replica former, long lastPosition) {
        Replica tried = replicas.primary();
        replicas.exchange(former);
        if (durable.log().last() != lastPosition) {
            // The temporary primary has written a checkpoint, on which the former one cannot build.
            tried.fallBehind();
            durable.unsaved().pending().replaced(); // The whole state has to be saved again.
        }
        if (durable.unsaved().pending().hasUnlogged()) {
            durable.checkpointer().changedOutside(); // Lets a checkpoint save the changes that the journal lacks.
        }
    }

    /** Marks the former primary as behind, and reports the failover, once a promotion is final. */
    private void retireFormerPrimary(Replica former, String why, Source source, long tookNanos) {
        former.fallBehind();
        round.failedOver(tookNanos);
        replicas.environment()
                .publish(new ReplicaEvent.Promoted(
                        method.guarded().site(),
                        durable.toString(),
                        former.number(),
                        replicas.primary().number(),
                        why,
                        source.name(),
                        source.replayed(),
                        tookNanos));
    }

    // ---- votes

    /**
     * Repeats the vote until the primary is in the majority, since only its changes can be committed. An outvoted
     * primary is replaced first. If there is no majority, the call fails once the ejected replicas have been asked too.
     * The number of replicas limits the repetitions.
     */
    private ReplicaAttempt vote(ReplicaArguments first) throws Throwable {
        ReplicaArguments copies = first;
        boolean ejectedToo = false;
        for (int repetitionsLeft = replicas.size(); ; repetitionsLeft--) {
            ReplicaPoll poll = preparePoll(copies, ejectedToo);
            ReplicaAttempt ofPrimary = runOnPrimary();
            if (ofPrimary.hasOutsideEffects()) {
                return finishWithOutsideEffects(failOver(ofPrimary));
            }
            if (ofPrimary.failure() != null && round.stops(ofPrimary.failure())) { // The thread was interrupted.
                ofPrimary.end();
                return ofPrimary;
            }
            BitSet majority = poll.take(ofPrimary); // Runs the voters, and ends all attempts.
            if (majority.get(ofPrimary.replica().number())) {
                poll.judge(); // Reports the vote, and marks the outvoted standbys as behind.
                if (ofPrimary.keepsChanges()) {
                    recordRepetition(poll.voters());
                }
                return ofPrimary;
            }
            if (repetitionsLeft == 0) {
                throw round.noMajority();
            }
            if (majority.isEmpty()) {
                boolean hasAskedAll = ejectedToo || poll.voters().size() == replicas.size() - 1;
                if (hasAskedAll) {
                    throw round.noMajority();
                }
                ejectedToo = true;
            } else {
                ejectedToo = false;
                replaceOutvotedPrimary(ofPrimary, poll, copies);
            }
            round = newRound();
            copies = new ReplicaArguments(replicas, arguments);
        }
    }

    /** Replaces an outvoted primary by a member of the majority. */
    private void replaceOutvotedPrimary(ReplicaAttempt outvoted, ReplicaPoll poll, ReplicaArguments copies) {
        if (alignment.primaryMayRollBack()) {
            throw new ResultRejectedException(
                    method.guarded().site() + ": the primary of " + durable
                            + " contradicts the majority, and cannot be replaced within a call that has changed"
                            + " it. Call the method once outside of that call, and then retry. Change the object only"
                            + " through its methods",
                    outvoted.result());
        }
        long began = now();
        poll.judge(); // Afterwards, only the voters of the majority are in sync.
        Replica next =
                poll.voters().stream().filter(Replica::isInSync).findFirst().orElseThrow();
        if (copies.hasParts()) {
            arguments = copies.moveTo(next);
        }
        next.apart(() -> promote(next));
        // Save the whole state again, since the store may have checkpoints of the outvoted primary's wrong state.
        durable.unsaved().pending().replaced();
        durable.unsaved().markInSync(); // replaced() has noted a divergence, but the majority has the same state.
        durable.checkpointer().changedOutside(); // Lets a checkpoint save that state.
        retireFormerPrimary(
                outvoted.replica(),
                outvoted.failure() == null ? "outvoted" : Fields.describe(outvoted.failure()),
                Source.OWN,
                now() - began);
    }

    /** Brings the standbys up to date for a vote, and gives each its own arguments. */
    private ReplicaPoll preparePoll(ReplicaArguments copies, boolean ejectedToo) {
        List<Replica> voters = alignment.synchronizeStandbys(round, ejectedToo);
        // If arguments are parts of the state, each voter loads the primary's state, and gets its own such parts.
        StateImage image = copies.hasParts() ? replicas.takeImage(replicas.primary(), arguments) : null;
        return new ReplicaPoll(this, voters, copies, image);
    }

    // ---- attempts

    private ReplicaAttempt runOnPrimary() {
        return runOnPrimary(arguments);
    }

    /** Runs the call on the primary. The caller ends the attempt: {@link #failOver} at once, a poll after counting. */
    private ReplicaAttempt runOnPrimary(@Nullable Object[] given) {
        drift().leads(true);
        // The time and randomness are recorded only if a hot standby or a replay will need them.
        try (SameInputs.Use _ = replicas.isHot() || inputs.isJournaled() ? inputs.lead() : () -> {}) {
            ReplicaAttempt attempt = ReplicaAttempt.run(this, replicas.primary(), given);
            if (replicas.isHot() && (reentered || alignment.hasChangedOthers(undoStart))) {
                attempt.noteOutsideEffects();
            }
            return attempt;
        } finally {
            drift().leads(false);
        }
    }

    /** Runs the call on a standby, with the primary's time and randomness. The caller ends the attempt. */
    ReplicaAttempt runOnStandby(Replica standby, @Nullable Object[] given) {
        try (SameInputs.Use _ = inputs.follow(standby.place().journal(), log.transaction() != null)) {
            return ReplicaAttempt.run(this, standby, given);
        }
    }

    ReplicaSet replicas() {
        return replicas;
    }

    ReplicaMethod method() {
        return method;
    }

    Round round() {
        return round;
    }

    private long now() {
        return replicas.environment().clock().nanoTime();
    }

    // ---- divergence

    /**
     * Returns the tracker of the primary's <i>divergence</i>: of changes that the standbys lack, which put them behind
     * at the next call. Any change counts as one, with two exceptions:
     *
     * <ul>
     *   <li>While {@code leads} is set, the primary is executing this call, so a change that is found belongs to it.
     *   <li>{@code repeated(true)} exempts the next commit, because the other replicas have made the same changes.
     * </ul>
     */
    private ReplicaDrift drift() {
        return durable.unsaved().drift();
    }

    /** Notes that the followers have repeated the call, and marks the other standbys as behind. */
    private void recordRepetition(List<Replica> followers) {
        if (!hasWritten() && !inputs.isJournaled()) {
            return; // A mere read leaves all standbys as they were.
        }
        for (Replica each : replicas.standbys()) {
            if (!followers.contains(each)) {
                each.fallBehind();
            }
        }
        // The commit of a transaction, or of an enclosing call on the object, may include changes that were not
        // repeated.
        boolean commitsOnlyThisCall =
                log.transaction() == null && durable.lock().getHoldCount() == 1;
        drift().repeated(commitsOnlyThisCall);
        REPEATED.addTo(log, durable); // A later rollback marks the primary as diverged.
    }

    /** Marks the primary as diverged if it rolls back a call that the standbys have already committed. */
    private static final class RepeatedUndo extends Undo {
        /** Adds an entry for the current call to an undo log. */
        void addTo(UndoLog log, DurableObject primary) {
            log.beginEntry(1, 0);
            log.put(primary);
            log.endEntry(this);
        }

        @Override
        protected void undo(UndoLog log) {
            UnsavedState state = ((DurableObject) Objects.requireNonNull(log.takeReference())).unsaved();
            state.drift().repeated(false);
            state.drift().markDiverged();
        }

        /** This entry contributes to no hash of a call's writes. */
        @Override
        protected boolean isIn(DigestSelection which) {
            return false;
        }

        @Override
        protected boolean isAboutState() {
            return false;
        }

        @Override
        public String toString() {
            return "a call that standbys have made";
        }
    }
}
