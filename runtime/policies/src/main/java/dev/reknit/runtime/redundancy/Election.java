package dev.reknit.runtime.redundancy;

import dev.reknit.RefusedCallException;
import dev.reknit.TimeoutException;
import dev.reknit.Verdict.Repeat;
import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.DeferredResult;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.redundancy.Ballot.Vote;
import dev.reknit.runtime.redundancy.ConcurrentCall.Attempt;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A majority vote: a call that goes to all instances. The caller gets its answer as soon as there is a majority; later
 * votes are still compared with it. Ejected instances are called only if the others reach no majority.
 *
 * <p>Stateful instances run in {@link Lockstep}: those that are behind are synchronized first, and none can join the
 * vote later. The methods of this class run as decisions of a {@link ConcurrentCall}.
 *
 * <p>The order is {@link #begin}, {@link #synchronize} for stateful instances, {@link #ask}, {@link #ended} for each
 * voter, and {@link #closed}. A stateful instance is out of date if it is <i>behind</i>, and needs a copy of the state
 * of a <i>donor</i>, or if it has <i>missed</i> calls, which it runs first.
 */
final class Election {
    /** The time limit for a state transfer, if the instances have no timeout. */
    private static final long MAX_TRANSFER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Failover failover;
    private final FieldPlan plan;
    private final ConcurrentCall call;

    /** The votes; null until {@link #ask}. */
    private @Nullable Ballot ballot;
    /** A vote of the majority; null until there is one. */
    private @Nullable Vote winner;

    /** Whether a majority has become impossible, and the remaining votes are awaited only for the report. */
    private boolean majorityImpossible;

    /** The future that completes when the next call may begin; null unless the instances are stateful. */
    private @Nullable CompletableFuture<@Nullable Void> turnEnded;

    /** The instances that have agreed with the majority. */
    private final BitSet agreeing = new BitSet();

    /** The instances that were called, and have not thrown an exception. */
    private final BitSet mayHaveExecuted = new BitSet();

    Election(Failover failover, ConcurrentCall call) {
        this.failover = failover;
        this.plan = failover.plan();
        this.call = call;
    }

    void begin() throws Throwable {
        refuseStreams();
        StateTransfer transfer = Lockstep.transfer(failover.roster().instances(), failover.environment());
        if (transfer == null) {
            beginStateless();
        } else {
            beginStateful(transfer);
        }
    }

    private void refuseStreams() {
        if (failover.target().consumes()) {
            throw new RefusedCallException(
                    plan.site() + ": " + failover.target().name()
                            + " takes a stream or a buffer, which voters cannot share; let it take an array, a Path or a Supplier");
        }
        DeferredResult<?> deferred = failover.target().path().deferred();
        if (deferred != null && !deferred.givesOneValue()) {
            throw new RefusedCallException(
                    plan.site() + ": " + failover.target().name()
                            + " returns a stream, of which a vote could compare only the first element; return a list");
        }
    }

    private void beginStateless() {
        if (!failover.permits(Repeat.IF_IDEMPOTENT, failover.choice(0))) {
            throw new RefusedCallException(
                    plan.site() + ": " + failover.target().name()
                            + " is not idempotent, and a vote would execute it on every instance; use another strategy");
        }
        ask(failover.takeVoters());
    }

    /** Waits until the earlier calls of the group have ended, and then chooses and synchronizes the voters. */
    private void beginStateful(StateTransfer transfer) throws Throwable {
        turnEnded = new CompletableFuture<>();
        call.after(failover.lockstep().enqueue(turnEnded), () -> {
            List<Choice> voters = new ArrayList<>(failover.takeVoters());
            if (failover.lockstep().isDisputed() || !canDecide(voters)) {
                // All votes are needed. With the fit instances taken, this returns the ejected ones.
                voters.addAll(failover.takeVoters());
            }
            synchronize(voters.iterator(), voters, transfer);
        });
    }

    /**
     * Synchronizes the remaining voters one after another, and then calls those that are up to date. An instance that
     * is still busy with an earlier call cannot be synchronized.
     */
    private void synchronize(Iterator<Choice> rest, List<Choice> voters, StateTransfer transfer) {
        MemberRecord donor = failover.lockstep().donor(failover.roster());
        while (rest.hasNext()) {
            Choice next = rest.next();
            MemberRecord record = failover.roster().record(next.index());
            CapturedContext.Task update = update(record, donor, transfer);
            if (update != null && record.running.get() == 0) {
                long limitNanos = plan.timeoutNanos() > 0 ? plan.timeoutNanos() : MAX_TRANSFER_NANOS;
                call.synchronize(next, limitNanos, update, failure -> {
                    updateEnded(next, record, failure);
                    synchronize(rest, voters, transfer);
                });
                return;
            }
        }
        voters.removeIf(each -> isOutOfDate(failover.roster().record(each.index())));
        if (!canDecide(voters) && failover.roster().size() > 0) {
            throw failover.tooFew(voters.size());
        }
        ask(voters);
    }

    /** Returns the task that brings an instance up to date; null if it needs none, or needs a donor and has none. */
    private CapturedContext.@Nullable Task update(
            MemberRecord record, @Nullable MemberRecord donor, StateTransfer transfer) {
        if (record.behind && donor != null) {
            return () -> {
                copy(donor, record, transfer);
                return null;
            };
        }
        if (!record.behind && !record.missed.isEmpty()) {
            return () -> {
                runMissedCalls(record);
                return null;
            };
        }
        return null;
    }

    private void updateEnded(Choice choice, MemberRecord record, @Nullable Throwable failure) {
        if (failure == null) {
            record.behind = false;
        } else {
            failover.recordFault(choice, failure instanceof TimeoutException ? Fault.HUNG : Fault.THREW, failure);
        }
    }

    private static boolean isOutOfDate(MemberRecord record) {
        return record.behind || !record.missed.isEmpty();
    }

    /** Returns whether the voters together have more than half of the total weight. */
    private boolean canDecide(List<Choice> voters) {
        double weight = voters.stream()
                .mapToDouble(each -> failover.weight(each.index()))
                .sum();
        return 2 * weight > failover.totalWeight();
    }

    private void copy(MemberRecord from, MemberRecord to, StateTransfer transfer) throws Exception {
        Environment environment = failover.environment();
        long began = environment.clock().nanoTime();
        transfer.copy(from.instance(), to.instance());
        environment.publish(new Aligned(
                plan.site(), to.name(), from.name(), environment.clock().nanoTime() - began));
    }

    private static void runMissedCalls(MemberRecord record) throws Throwable {
        for (CapturedContext.Task each : record.missed) {
            each.run();
            record.missed.remove(each);
        }
    }

    private void ask(List<Choice> voters) {
        if (voters.isEmpty()) {
            throw failover.exhausted();
        }
        ballot = new Ballot(plan.agreement(), failover.owner(), failover.totalWeight());
        voters.forEach(each -> mayHaveExecuted.set(each.index()));
        voters.forEach(call::schedule);
    }

    /** Handles an instance that has answered, failed or timed out. */
    void ended(Choice choice, @Nullable Object value, @Nullable FailedAttempt failed) throws Throwable {
        Ballot votes = ballot;
        if (votes == null) {
            return;
        }
        // An exception that would be passed straight to the caller counts as a vote, just like a result.
        if (failed == null || plan.rule().goesStraightToCaller(failover.target().classification(), failed)) {
            Vote vote =
                    new Vote(choice, failover.weight(choice.index()), value, failed == null ? null : failed.failure());
            if (winner != null) {
                compareWithMajority(votes, vote, winner);
                return;
            }
            votes.add(vote);
        } else {
            // An instance that threw is taken not to have executed the call; one that hung or answered wrongly may
            // have.
            mayHaveExecuted.set(choice.index(), failed.fault() != Fault.THREW);
            // Before there is a majority, the failure may still turn out to be the call's answer. Afterwards it is a
            // fault.
            if (winner == null) {
                failover.classifyAndRecord(choice, failed);
            } else {
                failover.recordFault(choice, failed.fault(), failed.failure());
            }
        }
        if (!call.isOver()) {
            decide(votes);
        }
    }

    /** Ends the call if there is a majority. If none can be reached, calls the ejected instances, or gives up. */
    private void decide(Ballot votes) throws Throwable {
        Vote best = votes.majority();
        if (best != null) {
            accept(votes, best);
            return;
        }
        if (votes.isOpen(pendingWeight())) {
            return;
        }
        // The running voters cannot make a majority. Only stateless instances can still join the vote.
        boolean stateless = turnEnded == null;
        // The fit instances have been tried, so takeVoters now returns the ejected ones.
        List<Choice> ejected = stateless ? failover.takeVoters() : List.of();
        ejected.forEach(call::schedule);
        if (!ejected.isEmpty()) {
            return;
        }
        if (call.running().isEmpty()) {
            throw votes.isEmpty() ? failover.exhausted() : failover.noMajority(votes);
        }
        if (!majorityImpossible) {
            majorityImpossible = true;
            call.limitRunning(plan.delayNanos());
        }
    }

    /** Gives the caller the answer of the majority, and judges the votes so far. Late voters get a time limit. */
    private void accept(Ballot votes, Vote majority) throws Throwable {
        winner = majority;
        if (majority.failure() == null) {
            call.succeed(majority.value());
        } else {
            call.throwAnswer(majority.failure());
        }
        call.limitRunning(plan.delayNanos());
        for (Vote each : votes.votes()) {
            compareWithMajority(votes, each, majority);
        }
    }

    /** Returns the weight of the voters that have not answered yet. */
    private double pendingWeight() {
        double weight = 0;
        for (Attempt each : call.running()) {
            weight += failover.weight(each.choice().index());
        }
        return weight;
    }

    private void compareWithMajority(Ballot votes, Vote vote, Vote majority) throws Throwable {
        Choice choice = vote.choice();
        if (votes.agree(vote, majority)) {
            agreeing.set(choice.index());
            failover.succeeded(choice);
            return;
        }
        failover.dissented(vote, majority);
    }

    /** Lets the next call begin, once the caller has its outcome and no instance is awaited. */
    void closed() {
        CompletableFuture<@Nullable Void> turn = turnEnded;
        if (turn == null || turn.isDone()) {
            return;
        }
        if (agreeing.isEmpty()) {
            failover.lockstep().disagreed(failover, call, mayHaveExecuted);
        } else {
            failover.lockstep().agreed(failover.roster(), agreeing);
        }
        turn.complete(null);
    }
}
