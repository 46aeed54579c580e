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
import java.util.Objects;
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
        StateTransfer transfer = Lockstep.transfer(failover.roster().instances(), failover.environment());
        // Without a state transfer, the instances count as stateless.
        if (transfer == null) {
            if (!failover.permits(Repeat.IF_IDEMPOTENT, failover.choice(0))) {
                throw new RefusedCallException(
                        plan.site() + ": " + failover.target().name()
                                + " is not idempotent, and a vote would execute it on every instance; use another strategy");
            }
            ask(failover.nextAll());
            return;
        }
        turnEnded = new CompletableFuture<>();
        call.after(failover.lockstep().enqueue(turnEnded), () -> {
            List<Choice> voters = new ArrayList<>(failover.nextAll());
            if (failover.lockstep().isDisputed() || !canDecide(voters)) {
                voters.addAll(failover.nextAll());
            }
            synchronize(voters.iterator(), voters, transfer);
        });
    }

    /**
     * Synchronizes the voters one after another, and then calls those that are up to date. An instance that is still
     * busy with an earlier call cannot be synchronized.
     */
    private void synchronize(Iterator<Choice> rest, List<Choice> voters, StateTransfer transfer) {
        MemberRecord donor = failover.lockstep().donor(failover.roster());
        while (rest.hasNext()) {
            Choice next = rest.next();
            MemberRecord record = failover.roster().record(next.index());
            boolean copies = record.behind && donor != null;
            if ((copies || (!record.behind && !record.missed.isEmpty())) && record.running.get() == 0) {
                call.prepare(
                        next,
                        plan.timeoutNanos() > 0 ? plan.timeoutNanos() : MAX_TRANSFER_NANOS,
                        () -> {
                            if (copies) {
                                copy(Objects.requireNonNull(donor), record, transfer);
                            } else {
                                runMissedCalls(record);
                            }
                            return null;
                        },
                        failure -> {
                            if (failure == null) {
                                record.behind = false;
                            } else {
                                failover.note(
                                        next, failure instanceof TimeoutException ? Fault.HUNG : Fault.THREW, failure);
                            }
                            synchronize(rest, voters, transfer);
                        });
                return;
            }
        }
        voters.removeIf(each -> failover.roster().record(each.index()).behind
                || !failover.roster().record(each.index()).missed.isEmpty());
        if (!canDecide(voters) && failover.roster().size() > 0) {
            throw failover.tooFew(voters.size());
        }
        ask(voters);
    }

    /** Returns whether the voters together have more than half of the total weight. */
    private boolean canDecide(List<Choice> voters) {
        return 2
                        * voters.stream()
                                .mapToDouble(each -> failover.weight(each.index()))
                                .sum()
                > failover.totalWeight();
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

    private void ask(List<Choice> voters) {
        if (voters.isEmpty()) {
            throw failover.exhausted();
        }
        ballot = new Ballot(plan.agreement(), failover.owner(), failover.totalWeight());
        voters.forEach(each -> mayHaveExecuted.set(each.index()));
        voters.forEach(call::begin);
    }

    /** Handles an instance that has answered, failed or timed out. */
    void ended(Choice choice, @Nullable Object value, @Nullable FailedAttempt failed) throws Throwable {
        Ballot votes = ballot;
        if (votes == null) {
            return;
        }
        // An exception that would be passed straight to the caller counts as a vote, just like a result.
        if (failed == null || plan.rule().passesOn(failover.target().classification(), failed)) {
            Vote vote =
                    new Vote(choice, failover.weight(choice.index()), value, failed == null ? null : failed.failure());
            if (winner != null) {
                compareWithMajority(votes, vote, winner);
                return;
            }
            votes.add(vote);
        } else {
            mayHaveExecuted.set(choice.index(), failed.fault() != Fault.THREW);
            if (winner == null) {
                failover.record(choice, failed);
            } else {
                failover.note(choice, failed.fault(), failed.failure());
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
            winner = best;
            if (best.failure() == null) {
                call.succeed(best.value());
            } else {
                call.throwAnswer(best.failure());
            }
            call.leaveLater(plan.delayNanos());
            for (Vote each : votes.votes()) {
                compareWithMajority(votes, each, best);
            }
            return;
        }
        double pendingWeight = 0;
        for (Attempt each : call.running()) {
            pendingWeight += failover.weight(each.choice().index());
        }
        if (votes.isOpen(pendingWeight)) {
            return;
        }
        // The running voters cannot make a majority. Only stateless instances can still join the vote.
        List<Choice> ejected = turnEnded == null ? failover.nextAll() : List.of();
        ejected.forEach(call::begin);
        if (!ejected.isEmpty()) {
            return;
        }
        if (call.running().isEmpty()) {
            throw votes.isEmpty() ? failover.exhausted() : failover.noMajority(votes);
        }
        if (!majorityImpossible) {
            majorityImpossible = true;
            call.leaveLater(plan.delayNanos());
        }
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
}
