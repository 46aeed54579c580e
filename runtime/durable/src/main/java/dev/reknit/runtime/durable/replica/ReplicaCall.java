package dev.reknit.runtime.durable.replica;

import dev.reknit.RefusedCallException;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.Suppressed;
import dev.reknit.runtime.durable.ReplicaEvent;
import dev.reknit.runtime.durable.changes.UnsavedState;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.replica.ReplicaAlignment.Source;
import dev.reknit.runtime.encoding.StateImage;
import dev.reknit.runtime.event.Fields;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.journal.SameInputs;
import dev.reknit.runtime.redundancy.ReplicaPool.Round;
import dev.reknit.runtime.state.Digested;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.Undo;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One call of a method of a {@code @Redundant} class. The application calls a proxy, behind which a {@link ReplicaSet}
 * has several instances: a <i>primary</i>, and <i>standbys</i>. The call holds the proxy's lock, and can still be
 * rolled back. Not thread-safe.
 *
 * <p>Only the changes of the current primary are committed, through the caller's undo log; so the journal, checkpoints
 * and enclosing calls see an ordinary call. Standbys repeat the call with their own undo logs. Each execution on a
 * replica is an {@link Attempt}. {@link #run} takes one of three paths:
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
 * replica, which would happen twice. They fall <i>behind</i> if it changes the state, and get a copy of that later. The
 * primary has <i>diverged</i> if it has changes that the standbys lack. Its {@code drift()} counts any change as a
 * divergence, unless it is found while the primary executes this call ({@code leads}), or its commit was announced as
 * {@code repeated}.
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
        this.undoStart = log.mark();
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
        Attempt answer = replicas.isHot() ? runOnAll() : failOver(runOnPrimary());
        if (answer.keepsChanges() && hasWritten()) {
            replicas.changedBy(log.unit());
        }
        if (answer.failure != null) {
            throw answer.failure;
        }
        return answer.result;
    }

    private boolean hasWritten() {
        return log.mark() != undoStart;
    }

    /** Notes that a replica calls the proxy, for instance through a listener. Only the primary is allowed to do so. */
    void reentered() {
        if (!durable.unsaved().drift().leads()) {
            throw new RefusedCallException("A standby of " + durable + " calls its own primary; let "
                    + method.guarded().site() + " call this instead");
        }
        reentered = true;
    }

    // ---- hot standbys

    /** Executes the call with hot standbys, and returns the attempt whose outcome the caller gets. */
    private Attempt runOnAll() throws Throwable {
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
        Attempt answer = failOver(runOnPrimary());
        if (answer.hasOutsideEffects) {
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
    private void repeat(Replica standby, @Nullable Object[] given, Attempt answer) {
        Attempt attempt = runOnStandby(standby, given);
        attempt.end();
        if (attempt.keepsChanges()) {
            round.succeeded(standby.number());
        } else {
            round.failed(standby.number(), Objects.requireNonNull(attempt.failure));
        }
        boolean endsAlike = attempt.keepsChanges() && (attempt.failure == null) == (answer.failure == null);
        if (!endsAlike) {
            standby.fallBehind();
        }
    }

    private Attempt finishWithOutsideEffects(Attempt answer) {
        return finishUnreplicated(answer, "calls the proxy, or changes another durable object");
    }

    /** Finishes a call that no standby repeats. */
    private Attempt finishUnreplicated(Attempt answer, String why) {
        boolean changed = answer.keepsChanges() && hasWritten();
        if (changed) {
            durable.unsaved().drift().markDiverged();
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

    /**
     * Marks the standbys that have missed the call as behind. If the call is rolled back later, the standbys that
     * executed it are ahead of the primary.
     */
    private void recordRepetition(List<Replica> followers) {
        if (!hasWritten() && !inputs.isJournaled()) {
            return;
        }
        for (Replica each : replicas.standbys()) {
            if (!followers.contains(each)) {
                each.fallBehind();
            }
        }
        // Announce the commit as repeated only if it has nothing but this call. That of a transaction or an enclosing
        // call on the object may include other changes.
        durable.unsaved().drift().repeated(log.unit() == null && durable.lock().getHoldCount() == 1);
        REPEATED.addTo(log, durable); // A later rollback marks the primary as diverged.
    }

    // ---- failover

    /**
     * Ends the primary's attempt. If the attempt has failed, tries the call on the standbys, each in turn acting as the
     * primary.
     */
    private Attempt failOver(Attempt first) throws Throwable {
        first.end();
        if (!first.isFault()) {
            round.succeeded(first.replica.number());
            return first;
        }
        // No failover if the attempt has used up an argument, such as a stream, or the primary cannot be replaced.
        if (round.consumes() || alignment.primaryMayRollBack()) {
            return first;
        }
        long began = now();
        // Every replica that has failed is in failures. Those that got as far as running the call are also in failed.
        Map<Replica, Throwable> failures =
                new LinkedHashMap<>(Map.of(first.replica, Objects.requireNonNull(first.failure)));
        List<Attempt> failed = new ArrayList<>(List.of(first));
        for (Replica each : successors()) {
            if (!round.isFit(each.number()) && replicas.isLarge() && hasMajorityFailedAlike(failed)) {
                // Stop here; otherwise each expected exception would cause the state to be copied for a broken replica.
                break;
            }
            try {
                Attempt attempt = takeOver(each, Fields.describe(first.failure), began);
                if (!attempt.isFault()) {
                    recordFailures(failures);
                    round.succeeded(each.number());
                    return attempt;
                }
                failed.add(attempt);
                failures.put(each, Objects.requireNonNull(attempt.failure));
            } catch (RuntimeException notReady) {
                failures.put(each, notReady);
            }
        }
        durable.journal().cut(); // Standbys that have read the journal this far can continue from here.
        return commonFailure(failed, failures);
    }

    private boolean hasMajorityFailedAlike(List<Attempt> failed) {
        boolean isMajority = 2 * failed.size() > replicas.size();
        return isMajority && countDistinctFailures(failed) == 1;
    }

    private static long countDistinctFailures(List<Attempt> failed) {
        return failed.stream()
                .map(each -> String.valueOf(each.failure))
                .distinct()
                .count();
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

    /** Executes the call on a standby as the new primary. That replica stays the primary unless it fails too. */
    private Attempt takeOver(Replica next, String why, long began) {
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
                Attempt attempt = runOnPrimary(passed);
                attempt.end();
                stays = !attempt.isFault();
                if (stays) {
                    finishPromotion(former, why, source, took);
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

    private void promote(Replica next) {
        next.place().unsaved().succeed(durable.unsaved());
        replicas.exchange(next);
    }

    /**
     * Reinstates the former primary. That replica cannot build on a checkpoint that the temporary primary has written
     * meanwhile.
     */
    private void reinstate(Replica former, long lastPosition) {
        Replica tried = replicas.primary();
        replicas.exchange(former);
        if (durable.log().last() != lastPosition) {
            tried.fallBehind();
            durable.unsaved().pending().replaced();
        }
        if (durable.unsaved().pending().hasUnlogged()) {
            durable.checkpointer().changedOutside();
        }
    }

    /** Marks the former primary as behind, and reports the failover. */
    private void finishPromotion(Replica former, String why, Source source, long tookNanos) {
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

    /**
     * Returns the outcome of a call that has failed on several replicas. An exception that most replicas throw is the
     * outcome of the call, and does not count as a failure of any replica.
     */
    private Attempt commonFailure(List<Attempt> failed, Map<Replica, Throwable> failures) {
        for (Attempt each : failed) {
            Throwable common = Objects.requireNonNull(each.failure);
            List<Attempt> alike = failed.stream()
                    .filter(other -> Objects.requireNonNull(other.failure).getClass() == common.getClass())
                    .toList();
            if (!each.rejected && 2 * alike.size() > failed.size()) {
                failures.values().stream()
                        .filter(other -> !Objects.equals(other.getMessage(), common.getMessage()))
                        .forEach(other -> Suppressed.add(common, other));
                alike.forEach(other -> failures.remove(other.replica));
                recordFailures(failures);
                return each;
            }
        }
        recordFailures(failures);
        throw round.exhausted();
    }

    private void recordFailures(Map<Replica, Throwable> failures) {
        failures.forEach((replica, failure) -> {
            round.failed(replica.number(), failure);
            replica.fallBehind();
        });
    }

    // ---- votes

    /**
     * Repeats the vote until the primary is in the majority, since only its changes can be committed. An outvoted
     * primary is replaced first. If there is no majority, the call fails once the ejected replicas have been asked too.
     * The number of replicas limits the repetitions.
     */
    private Attempt vote(ReplicaArguments first) throws Throwable {
        ReplicaArguments copies = first;
        boolean ejectedToo = false;
        for (int repetitionsLeft = replicas.size(); ; repetitionsLeft--) {
            Poll poll = new Poll(copies, ejectedToo);
            Attempt ofPrimary = runOnPrimary();
            if (ofPrimary.hasOutsideEffects) {
                return finishWithOutsideEffects(failOver(ofPrimary));
            }
            if (ofPrimary.failure != null && round.stops(ofPrimary.failure)) { // The thread was interrupted.
                ofPrimary.end();
                return ofPrimary;
            }
            BitSet majority = poll.take(ofPrimary);
            if (majority.get(ofPrimary.replica.number())) {
                poll.judge();
                if (ofPrimary.keepsChanges()) {
                    recordRepetition(poll.voters);
                }
                return ofPrimary;
            }
            if (repetitionsLeft == 0) {
                throw round.noMajority();
            }
            if (majority.isEmpty()) {
                boolean hasAskedAll = ejectedToo || poll.voters.size() == replicas.size() - 1;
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
    private void replaceOutvotedPrimary(Attempt outvoted, Poll poll, ReplicaArguments copies) {
        if (alignment.primaryMayRollBack()) {
            throw new ResultRejectedException(
                    method.guarded().site() + ": the primary of " + durable
                            + " contradicts the majority, and cannot be replaced within a call that has changed"
                            + " it. Call the method once outside of that call, and then retry. Change the object only"
                            + " through its methods",
                    outvoted.result);
        }
        long began = now();
        poll.judge();
        Replica next =
                poll.voters.stream().filter(Replica::isInSync).findFirst().orElseThrow();
        if (copies.hasParts()) {
            arguments = copies.moveTo(next);
        }
        next.apart(() -> promote(next));
        // Save the whole state again, since the store may have checkpoints of the outvoted primary's wrong state.
        durable.unsaved().pending().replaced();
        durable.unsaved().markInSync();
        durable.checkpointer().changedOutside();
        finishPromotion(
                outvoted.replica,
                outvoted.failure == null ? "outvoted" : Fields.describe(outvoted.failure),
                Source.OWN,
                now() - began);
    }

    /** One vote. All attempts stay open until the last has answered, so that they can be rolled back. */
    private final class Poll {
        private final List<Replica> voters;
        /** The arguments for each voter, at its index in {@link #voters}. */
        private final List<@Nullable Object[]> given = new ArrayList<>();

        private final List<Attempt> attempts = new ArrayList<>();
        private BitSet majority = new BitSet();

        /** The failure that prevented counting the votes. */
        private @Nullable Throwable countingFailure;

        Poll(ReplicaArguments copies, boolean ejectedToo) {
            voters = alignment.synchronizeStandbys(round, ejectedToo);
            // If arguments are parts of the state, each voter loads the primary's state, and gets its own such parts.
            StateImage image = copies.hasParts() ? replicas.image(replicas.primary(), arguments) : null;
            // Copy outside of the scope, because inside it the copies would count as changes of the primary.
            UndoLog.apart(() -> voters.forEach(each -> given.add(image == null ? copies.copy() : each.load(image))));
        }

        /**
         * Runs the call on the standbys, and ends all attempts. Returns the numbers of the replicas in the majority.
         */
        BitSet take(Attempt ofPrimary) throws Throwable {
            runRemainingVoters(ofPrimary);
            if (countingFailure != null) {
                throw countingFailure;
            }
            return majority;
        }

        /**
         * Runs the voters after an attempt, and then ends that attempt. The recursion keeps all scopes open until the
         * votes are counted.
         */
        private void runRemainingVoters(Attempt attempt) {
            int next = attempts.size();
            attempts.add(attempt);
            try {
                if (next < voters.size()) {
                    voters.get(next).apart(() -> runRemainingVoters(runOnStandby(voters.get(next), given.get(next))));
                } else {
                    count();
                }
            } catch (Throwable failure) {
                countingFailure = failure;
                voters.forEach(Replica::fallBehind);
            }
            // Each attempt ends normally only if the primary is in the majority; otherwise all are rolled back.
            if (countingFailure == null && majority.get(replicas.primary().number())) {
                attempt.end();
            } else {
                attempt.scope.failed(new ResultRejectedException(
                        method.guarded().site() + ": the primary has no majority", attempt.result));
            }
        }

        private void count() throws Throwable {
            for (Attempt each : attempts) {
                if (each.rejected) {
                    round.failed(each.replica.number(), Objects.requireNonNull(each.failure));
                } else {
                    round.vote(each.replica.number(), each.result, each.failure);
                }
            }
            majority = round.majority();
        }

        /** Reports the result of the vote to the pool, and marks the outvoted standbys as behind. */
        void judge() {
            round.judge(majority);
            voters.stream().filter(each -> !majority.get(each.number())).forEach(Replica::fallBehind);
        }
    }

    // ---- attempts

    private Attempt runOnPrimary() {
        return runOnPrimary(arguments);
    }

    private Attempt runOnPrimary(@Nullable Object[] given) {
        durable.unsaved().drift().leads(true);
        // The time and randomness are recorded only if a hot standby or a replay will need them.
        try (SameInputs.Use ignored = replicas.isHot() || inputs.isJournaled() ? inputs.lead() : () -> {}) {
            Attempt attempt = new Attempt(replicas.primary(), given);
            attempt.hasOutsideEffects = replicas.isHot() && (reentered || alignment.hasChangedOthers(undoStart));
            return attempt;
        } finally {
            durable.unsaved().drift().leads(false);
        }
    }

    private Attempt runOnStandby(Replica standby, @Nullable Object[] given) {
        try (SameInputs.Use ignored = inputs.follow(standby.place().journal(), log.unit() != null)) {
            return new Attempt(standby, given);
        }
    }

    private long now() {
        return replicas.environment().clock().nanoTime();
    }

    /** The call on one replica. The constructor runs it, and leaves its scope open. */
    private final class Attempt {
        private final Replica replica;
        private final Scope scope;
        private @Nullable Object result;
        private @Nullable Throwable failure;

        /** Whether the attempt failed because its result was rejected. */
        private boolean rejected;

        /** Whether the attempt had effects outside of the replica, which standbys must not repeat. */
        private boolean hasOutsideEffects;

        Attempt(Replica replica, @Nullable Object[] given) {
            this.replica = replica;
            this.scope = method.attempts().open(replica.self(), given);
            try {
                result = replicas.invoke(replica, method, given);
                failure = round.wrong(replica.number(), result); // Null if the result is acceptable.
                rejected = failure != null;
            } catch (Throwable thrown) {
                failure = thrown;
            }
        }

        /**
         * Returns whether the attempt commits: it has succeeded, or has thrown an exception that causes no rollback.
         */
        boolean keepsChanges() {
            return failure == null || !(rejected || method.restoring().matches(failure));
        }

        /** Returns whether the attempt failed in a way that another replica may avoid. */
        boolean isFault() {
            return failure != null && !keepsChanges() && (rejected || round.leadsOn(failure));
        }

        /** Commits or rolls back the attempt. */
        void end() {
            if (failure != null && !keepsChanges()) {
                scope.failed(failure);
                return;
            }
            UnsavedState state = replica.place().unsaved();
            // A standby only repeats the primary's changes, so its commit is no divergence.
            state.drift().repeated(replica != replicas.primary());
            scope.succeeded();
            state.drift().repeated(false);
        }
    }

    /** Marks the primary as diverged if it rolls back a call that the standbys have already committed. */
    private static final class RepeatedUndo extends Undo {
        /** Adds an entry for the current call to an undo log. */
        void addTo(UndoLog log, DurableObject primary) {
            log.begin(1, 0);
            log.put(primary);
            log.end(this);
        }

        @Override
        protected void undo(UndoLog log) {
            UnsavedState state = ((DurableObject) Objects.requireNonNull(log.takeReference())).unsaved();
            state.drift().repeated(false);
            state.drift().markDiverged();
        }

        /** This entry contributes to no hash of a call's writes. */
        @Override
        protected boolean isIn(Digested which) {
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
