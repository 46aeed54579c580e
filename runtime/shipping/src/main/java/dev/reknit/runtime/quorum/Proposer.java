package dev.reknit.runtime.quorum;

import dev.reknit.runtime.quorum.Reply.Verdict;
import dev.reknit.runtime.quorum.Request.Step;
import dev.reknit.runtime.quorum.Rounds.Setback;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Changes registers by CASPaxos [1]: single-decree Paxos [2] in which the proposer does not repeat the value of the
 * highest ballot that it finds, but proposes a function of it. There is no log and no leader, so members can be
 * passive.
 *
 * <p>A change takes three round trips to a majority: read, prepare, accept. The read finds a ballot that can win. If it
 * shows a decided value that the function leaves unchanged, nothing is written, so processes waiting for a lease do not
 * interfere with its renewal. A change takes effect at most once, however often it is retried.
 *
 * <p>A <i>register</i> is a named value that each member stores. The <i>epoch</i> numbers the memberships, a
 * <i>place</i> is a member's address, and the <i>seeds</i> are the places that the user has named. A request that gets
 * no majority throws a {@link Setback}, after which {@code Rounds.persist} tries again until the timeout. Each reply
 * has the member's {@link MemberMetadata}: its random id (<i>incarnation</i>), its membership, and the names of its
 * registers (the keys of {@code cells()}).
 *
 * <p>Never blocks. Safe for use by several threads.
 *
 * <ol>
 *   <li>Rystsov, "CASPaxos: Replicated State Machines without logs", arXiv:1802.07000, 2018
 *   <li>Lamport, "Paxos Made Simple", ACM SIGACT News 32(4), 2001
 * </ol>
 */
final class Proposer {
    private final Rounds rounds;
    private final List<String> seeds;
    private final BiPredicate<Membership, Set<Long>> isMajorityOf;
    /** The random id of this proposer, which the values that it writes carry. */
    private final long writer;

    /** For each register, a future that completes when the last queued operation ends, with its failure or null. */
    private final Map<String, CompletableFuture<@Nullable Throwable>> queueTails = new ConcurrentHashMap<>();

    /** The latest membership that this proposer has learned. Guarded by this object's monitor. */
    private Membership known = Membership.NONE;

    /** Computes the next content of a register. May be called several times for one operation. */
    @FunctionalInterface
    interface Change {
        Change NONE = (bytes, ageMillis) -> null;

        /**
         * Returns the next content, or null to leave the register unchanged.
         *
         * @param bytes the current content; empty if the register was never written
         * @param ageMillis a lower bound on how long every member of a majority has held that content
         */
        byte @Nullable [] apply(byte[] bytes, long ageMillis);
    }

    /** The content of a register right after an operation, and whether the operation changed it. */
    record Outcome(boolean changed, byte[] bytes) {}

    /**
     * Creates a proposer that has yet to discover the membership.
     *
     * @param seeds the places to ask for the membership
     * @param isMajorityOf tests whether a set of voters, given by their incarnations, is sufficient; any two sufficient
     *     sets must intersect
     */
    Proposer(Rounds rounds, List<String> seeds, BiPredicate<Membership, Set<Long>> isMajorityOf) {
        this.rounds = rounds;
        this.seeds = seeds;
        this.isMajorityOf = isMajorityOf;
        writer = rounds.random().nextLong();
    }

    CompletableFuture<Outcome> change(String name, Change change) {
        return enqueue(new Operation(name, change));
    }

    /** Makes a majority of the current members accept a register's value again, even if the register is empty. */
    CompletableFuture<Outcome> rewrite(String name) {
        Operation operation = new Operation(name, Change.NONE);
        operation.mustWrite = true;
        return enqueue(operation);
    }

    /**
     * Queues an operation behind those on the same register, which would otherwise preempt each other's ballots. Time
     * in the queue counts towards the timeout.
     */
    private CompletableFuture<Outcome> enqueue(Operation operation) {
        long began = rounds.clock().nanoTime();
        CompletableFuture<@Nullable Throwable> ended = new CompletableFuture<>();
        CompletableFuture<@Nullable Throwable> previousEnded = queueTails.put(operation.name, ended);
        Supplier<CompletableFuture<Outcome>> run =
                () -> rounds.persist(began, () -> membership().thenCompose(operation::attempt));
        CompletableFuture<Outcome> outcome;
        if (previousEnded == null) {
            outcome = run.get();
        } else {
            // An operation whose time has run out in the queue shares the failure of the one before it.
            outcome = previousEnded.thenCompose(failure ->
                    failure != null && rounds.isOverdue(began) ? CompletableFuture.failedFuture(failure) : run.get());
        }
        return outcome.whenComplete((done, failure) -> {
            // If another operation has queued up behind this one, start it as a separate task.
            if (!queueTails.remove(operation.name, ended)) {
                var _ = rounds.scheduler().schedule(0, () -> ended.complete(failure));
            }
        });
    }

    /**
     * Returns the names of all registers that may have a value. The request also makes a majority adopt the current
     * membership, so that afterwards no older membership can create a register.
     */
    CompletableFuture<SortedSet<String>> names() {
        return rounds.persist(() -> membership().thenCompose(members -> vote(Request.of(Step.DESCRIBE, members))))
                .thenApply(votes -> {
                    SortedSet<String> names = new TreeSet<>();
                    votes.forEach(each -> names.addAll(each.metadata().cells().keySet()));
                    return names;
                });
    }

    /** One change of a register, with what it has proposed in earlier attempts. */
    private final class Operation {
        private final String name;
        private final Change change;
        private final List<Value> proposed = new ArrayList<>();

        /**
         * Whether this operation must write even if it changes nothing. Set once a value has been proposed, because
         * only a higher ballot can then ensure that the value is not chosen later.
         */
        private boolean mustWrite;

        /** The counter in the last ballot that this operation has used. */
        private long ballotRound;

        Operation(String name, Change change) {
            this.name = name;
            this.change = change;
        }

        /** Runs the read phase, and the other two phases unless nothing has to be written. */
        CompletableFuture<Outcome> attempt(Membership members) {
            return vote(new Request(Step.READ, members, name, Ballot.NONE, Value.NONE))
                    .thenCompose(votes -> {
                        Value value = latest(votes);
                        if (!mustWrite && isDecided(votes, members) && apply(value, votes) == null) {
                            return CompletableFuture.completedFuture(new Outcome(/* changed= */ false, value.bytes()));
                        }
                        return prepare(members, votes);
                    });
        }

        /** Runs the prepare phase, with a ballot above all that the read has seen, and then the accept phase. */
        private CompletableFuture<Outcome> prepare(Membership members, List<Reply> read) {
            for (Reply each : read) {
                ballotRound = Math.max(ballotRound, each.register().promised().round());
            }
            ballotRound++;
            Ballot ballot =
                    new Ballot(members.epoch(), ballotRound, rounds.random().nextLong());
            return vote(new Request(Step.PREPARE, members, name, ballot, Value.NONE))
                    .thenCompose(promises -> propose(members, ballot, promises));
        }

        /** Runs the accept phase. The change is applied, unless an earlier attempt has already taken effect. */
        private CompletableFuture<Outcome> propose(Membership members, Ballot ballot, List<Reply> promises) {
            Value found = latest(promises);
            Value earlierProposal = appliedProposal(found);
            byte[] next = earlierProposal == null ? apply(found, promises) : null;
            Value toAccept;
            Outcome outcome;
            if (next != null) {
                toAccept = found.next(writer, ballot.draw(), next); // The ballot's random part identifies the change.
                proposed.add(toAccept);
                mustWrite = true;
                outcome = new Outcome(/* changed= */ true, toAccept.bytes());
            } else {
                toAccept = found; // The value may not be decided yet, so a majority has to accept it again.
                outcome = earlierProposal == null
                        ? new Outcome(/* changed= */ false, found.bytes())
                        : new Outcome(/* changed= */ true, earlierProposal.bytes());
            }
            return vote(new Request(Step.ACCEPT, members, name, ballot, toAccept))
                    .thenApply(votes -> outcome);
        }

        /**
         * Returns the proposal of an earlier attempt if it took effect, otherwise null. A value remembers the last
         * change of each recent writer, which shows that.
         */
        private @Nullable Value appliedProposal(Value value) {
            for (Value each : proposed) {
                if (value.follows(each)) {
                    return each;
                }
                if (value.mayHaveForgotten(each)) {
                    throw new QuorumException("too many concurrent changes of " + name
                            + " leave it unknown whether this change was applied; read it");
                }
            }
            return null;
        }

        /** Applies the change to a value, whose age is the lowest among the voters, or 0 if one lacks it. */
        private byte @Nullable [] apply(Value value, List<Reply> votes) {
            long age = Long.MAX_VALUE;
            for (Reply each : votes) {
                age = Math.min(age, each.register().value().isSameAs(value) ? each.ageMillis() : 0);
            }
            return change.apply(value.bytes(), age);
        }
    }

    /** Returns the value that was accepted with the highest ballot. */
    private static Value latest(List<Reply> votes) {
        return Collections.max(
                        votes, Comparator.comparing(each -> each.register().accepted()))
                .register()
                .value();
    }

    /**
     * Whether the votes show a decided value. Agreement on a ballot of an older epoch proves nothing: a majority of the
     * current members need not be a majority of that epoch's members.
     */
    private static boolean isDecided(List<Reply> votes, Membership members) {
        Ballot ballot = votes.get(0).register().accepted();
        return (ballot.equals(Ballot.NONE) || ballot.epoch() == members.epoch())
                && votes.stream().allMatch(each -> each.register().accepted().equals(ballot));
    }

    /** Returns the replies of a majority that grants the request, or fails with a {@link Setback}. */
    private CompletableFuture<List<Reply>> vote(Request request) {
        Membership members = request.membership();
        return rounds.ask(
                        members.places(),
                        request,
                        replies -> isGrantedByMajority(members, replies) || isOvertaken(replies))
                .thenApply(replies -> {
                    replies.values().forEach(each -> learn(each.metadata().membership()));
                    if (isGrantedByMajority(members, replies.values())) {
                        return replies.values().stream()
                                .filter(Reply::isGranted)
                                .toList();
                    }
                    if (isOvertaken(replies.values())) {
                        throw new Setback("other processes kept changing the same register of the quorum; try again");
                    }
                    askOtherSeeds(members);
                    throw new Setback("the quorum has no majority. " + Rounds.troubles(replies));
                });
    }

    private boolean isGrantedByMajority(Membership members, Collection<Reply> replies) {
        Set<Long> voterIds = new HashSet<>();
        for (Reply each : replies) {
            if (each.isGranted()) {
                voterIds.add(each.metadata().incarnation());
            }
        }
        return isMajorityOf.test(members, voterIds);
    }

    /** Returns whether a member has promised a higher ballot, or knows a newer membership. */
    private static boolean isOvertaken(Collection<Reply> replies) {
        return replies.stream().anyMatch(each -> each.verdict() == Verdict.OVERTAKEN);
    }

    /** Asks the seeds outside the known membership for a newer one: they may have replaced the known members. */
    private void askOtherSeeds(Membership members) {
        for (String each : seeds) {
            if (!members.places().contains(each)) {
                rounds.network()
                        .send(
                                each,
                                Request.of(Step.DESCRIBE, Membership.NONE),
                                reply -> learn(reply.metadata().membership()));
            }
        }
    }

    /** Returns the latest known membership, or discovers it from the seeds if none is known. */
    CompletableFuture<Membership> membership() {
        if (known().exists()) {
            return CompletableFuture.completedFuture(known());
        }
        return rounds.ask(
                        seeds,
                        Request.of(Step.DESCRIBE, Membership.NONE),
                        replies -> memberships(replies).size() > seeds.size() / 2)
                .thenApply(this::discover);
    }

    private Membership discover(Map<String, Reply> replies) {
        List<Membership> memberships = memberships(replies.values());
        if (memberships.isEmpty()) {
            throw replies.values().stream().allMatch(Reply::isGranted)
                    ? new QuorumException(
                            "there is no quorum in these stores. If they are new, create it: reknit quorum create "
                                    + String.join(",", seeds))
                    : new Setback("no member of the quorum is found. " + Rounds.troubles(replies));
        }
        if (memberships.stream().map(Membership::quorum).distinct().count() > 1) {
            throw new QuorumException(
                    String.join(", ", seeds) + " belong to different quorums; name the members of one");
        }
        memberships.forEach(this::learn);
        return known();
    }

    private static List<Membership> memberships(Collection<Reply> replies) {
        return replies.stream()
                .map(each -> each.metadata().membership())
                .filter(Membership::exists)
                .toList();
    }

    /** Adopts a decided membership if it is newer than the known one, and of the same quorum. */
    synchronized void learn(Membership decided) {
        if (decided.epoch() > known.epoch() && (!known.exists() || decided.quorum() == known.quorum())) {
            known = decided;
        }
    }

    synchronized Membership known() {
        return known;
    }
}
