package dev.reknit.runtime.quorum;

import dev.reknit.runtime.quorum.Request.Step;
import dev.reknit.runtime.store.Checksummed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Creates a quorum, and changes its members while it is in use. The membership is itself a register. A change has three
 * steps, and any process that finds a change unfinished completes it:
 *
 * <ol>
 *   <li>A joint membership is decided, in which each vote needs a majority of the old members and one of the new
 *       (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014).
 *   <li>Every register is rewritten, as in CASPaxos. This brings the new members up to date and invalidates older
 *       ballots.
 *   <li>The new membership is decided, and sent to a majority of its members.
 * </ol>
 *
 * <p>A wiped store rejoins as a new member at the same address. Each reply has the member's {@link MemberMetadata},
 * with its id and the membership that it knows. {@code ENLIST} gives a store its id (<i>incarnation</i>).
 * {@code DESCRIBE} asks for the metadata, and announces the membership of the request, unless that is {@code NONE}. A
 * <i>place</i> is the address of a store.
 */
final class Reconfiguration {
    static final String REGISTER = "members";

    private final Rounds rounds;
    private final Proposer proposer;

    Reconfiguration(Rounds rounds, Proposer proposer) {
        this.rounds = rounds;
        this.proposer = proposer;
    }

    /** Founds a quorum; all stores must respond. If any already belongs to a quorum, that quorum is left unchanged. */
    CompletableFuture<Membership> found(List<String> places) {
        return fromAll(places, Request.of(Step.ENLIST, Membership.NONE)).thenCompose(replies -> {
            Membership first = Membership.first(addEnlisted(new TreeMap<>(), replies));
            for (Reply each : replies.values()) {
                Membership there = each.metadata().membership();
                if (there.exists() && !there.equals(first)) {
                    return current().thenApply(now -> checkSame(now, places));
                }
            }
            return fromAll(places, Request.of(Step.DESCRIBE, first)).thenApply(_ -> first);
        });
    }

    private static Membership checkSame(Membership there, List<String> places) {
        if (!there.members().keySet().equals(Set.copyOf(places))) {
            throw new QuorumException("there is a quorum of " + String.join(", ", there.places())
                    + " already; use it, or change its members: reknit quorum admit");
        }
        return there;
    }

    /** Finishes any earlier change, and then admits and removes members. Repeats if a concurrent change wins. */
    CompletableFuture<Membership> change(List<String> admitted, List<String> removed) {
        return current().thenCompose(now -> {
            for (String each : removed) {
                if (!now.places().contains(each)) {
                    throw new QuorumException(each + " is not a member; there are: " + String.join(", ", now.places()));
                }
            }
            return finish(now).thenCompose(settled -> changeFrom(settled, admitted, removed));
        });
    }

    /** Performs all three steps, starting from a membership that is not joint. */
    private CompletableFuture<Membership> changeFrom(Membership now, List<String> admitted, List<String> removed) {
        return fromAll(admitted, Request.of(Step.ENLIST, Membership.NONE)).thenCompose(replies -> {
            replies.forEach((place, reply) -> {
                Membership there = reply.metadata().membership();
                if (there.exists() && there.quorum() != now.quorum()) {
                    throw new QuorumException(place + " belongs to another quorum; name an empty store");
                }
            });
            SortedMap<String, Long> staying = new TreeMap<>(now.members());
            removed.forEach(staying::remove);
            Membership joint = now.towards(addEnlisted(staying, replies));
            if (joint.members().equals(now.members())) {
                return CompletableFuture.completedFuture(now);
            }
            return checkAlive(joint)
                    .thenCompose(alive -> decide(joint))
                    .thenCompose(this::finish)
                    .thenCompose(after -> after.members().equals(joint.members())
                            ? CompletableFuture.completedFuture(after)
                            : changeFrom(after, admitted, removed));
        });
    }

    private static SortedMap<String, Long> addEnlisted(SortedMap<String, Long> members, Map<String, Reply> enlisted) {
        enlisted.forEach((place, reply) -> members.put(place, reply.metadata().incarnation()));
        if (members.isEmpty()) {
            throw new QuorumException("no member would be left; admit another one first");
        }
        if (Set.copyOf(members.values()).size() < members.size()) {
            throw new QuorumException("two of " + String.join(", ", members.keySet())
                    + " are the same store, or copies of one; name separate stores");
        }
        return members;
    }

    /**
     * Checks that majorities of the old and the new members respond. Otherwise the joint membership could decide
     * nothing, not even to revert the change.
     */
    private CompletableFuture<Boolean> checkAlive(Membership joint) {
        Predicate<Collection<Reply>> isAlive = replies -> joint.isMajority(
                replies.stream().map(each -> each.metadata().incarnation()).collect(Collectors.toSet()));
        return rounds.persist(() -> rounds.ask(joint.places(), Request.of(Step.DESCRIBE, Membership.NONE), isAlive)
                .thenApply(replies -> {
                    if (!isAlive.test(replies.values())) {
                        throw new Rounds.Setback("too few of "
                                + String.join(", ", joint.members().keySet())
                                + " count for a majority; first replace those that are lost");
                    }
                    return true;
                }));
    }

    /** Performs steps 2 and 3 for a joint membership; for any other, only ensures that a majority knows it. */
    private CompletableFuture<Membership> finish(Membership decided) {
        if (!decided.isJoint()) {
            // Asking a majority for its names also sends it the membership. Until a majority has learned the decision,
            // other processes still need the former members.
            return proposer.names().thenApply(heard -> decided);
        }
        return proposer.names()
                .thenCompose(this::rewrite)
                .thenCompose(all -> decide(decided.settled()))
                // Notify the removed members too: they redirect processes that still use their addresses.
                .thenCompose(next -> rounds.askAll(decided.places(), Request.of(Step.DESCRIBE, next))
                        // This call announces the new membership to a majority.
                        .thenCompose(_ -> finish(next)));
    }

    private CompletableFuture<?> rewrite(Set<String> names) {
        CompletableFuture<?> all = CompletableFuture.completedFuture(true);
        for (String each : names) {
            all = all.thenCompose(before -> proposer.rewrite(each));
        }
        return all;
    }

    /** Reads the decided membership. */
    CompletableFuture<Membership> current() {
        return proposer.change(REGISTER, Proposer.Change.NONE).thenApply(this::learn);
    }

    /** Proposes a membership and returns the decided one, which differs if a concurrent proposal won. */
    private CompletableFuture<Membership> decide(Membership next) {
        return proposer.change(
                        REGISTER,
                        (bytes, age) -> parse(bytes).epoch() < next.epoch() ? Checksummed.write(next::write) : null)
                .thenApply(this::learn);
    }

    private Membership learn(Proposer.Outcome outcome) {
        proposer.learn(parse(outcome.bytes()));
        return proposer.known();
    }

    private static Membership parse(byte[] bytes) {
        try {
            return bytes.length == 0 ? Membership.NONE : Membership.read(Checksummed.read(bytes, "the membership"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the replies of all places, and asks again until the timeout while one is missing. */
    private CompletableFuture<Map<String, Reply>> fromAll(List<String> places, Request request) {
        if (places.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return rounds.persist(() -> rounds.askAll(places, request).thenApply(replies -> {
            String troubles = Rounds.troubles(replies);
            if (!troubles.isEmpty()) {
                throw new Rounds.Setback("each new member has to answer. " + troubles);
            }
            return replies;
        }));
    }
}
