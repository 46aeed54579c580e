package dev.reknit.runtime.redundancy;

import dev.reknit.Redundant;
import dev.reknit.ResultRejectedException;
import dev.reknit.runtime.Classification;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.redundancy.Ballot.Vote;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Treats the replicas of one object as a pool: they are judged, ejected, counted and monitored like the instances
 * behind a field. The durable module makes the calls and transfers the state, and identifies replicas by number.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReplicaPool {
    private static final Object[] NO_ARGUMENTS = {};

    private final FieldPlan plan;
    private final Group group;
    private final List<String> names;

    private ReplicaPool(RedundantField field, List<String> names) {
        this.plan = field.plan();
        // The names are the group's owner, from which the plan's source reads them as the instances.
        this.group = new Group(field, names);
        this.names = names;
    }

    /**
     * Returns the factory for the pools of a class's objects.
     *
     * @throws IllegalArgumentException if the annotation names a method that does not exist
     */
    public static Supplier<ReplicaPool> of(MethodHandles.Lookup lookup, Redundant redundant) {
        RedundantField field = RedundantField.ofReplicas(lookup, redundant);
        List<String> names = IntStream.range(0, redundant.replicas())
                .mapToObj(each -> "replica " + each)
                .toList();
        return () -> new ReplicaPool(field, names);
    }

    /** Returns the site that identifies the replicated class in events. */
    public Site site() {
        return plan.site();
    }

    /** Returns the name of a replica in events. */
    public String name(int replica) {
        return names.get(replica);
    }

    /**
     * Starts a round, which evaluates the outcomes of one call on the replicas.
     *
     * @param alike tests whether two unequal answers nevertheless agree
     */
    public Round round(Method method, BiPredicate<Object, Object> alike) {
        return new Round(new Failover(group, plan, plan.target(method), NO_ARGUMENTS), alike);
    }

    /** The outcomes of one call on the replicas, at most one each. Not thread-safe. */
    public final class Round {
        private final Failover failover;
        private final Ballot ballot;

        /** The replicas that are not ejected; null until needed. Cached, because choosing them marks them as tried. */
        private @Nullable BitSet fit;

        private Round(Failover failover, BiPredicate<Object, Object> alike) {
            Agreement configured = plan.agreement();
            this.failover = failover;
            this.ballot = new Ballot(
                    new Agreement(configured.method(), configured.tolerance(), alike),
                    /* owner= */ null,
                    /* total= */ names.size());
        }

        /** Whether a replica is not ejected. */
        public boolean isFit(int replica) {
            if (group.ensureHealth(plan).ejections().clean()) {
                return true;
            }
            BitSet known = fit;
            if (known == null) {
                known = new BitSet();
                for (Choice each : failover.takeVoters()) {
                    known.set(each.index());
                }
                fit = known;
            }
            return known.get(replica);
        }

        /** Whether an attempt uses up an argument, such as a stream. */
        public boolean consumes() {
            return failover.target().consumes();
        }

        /** Returns whether a failure causes a failover to the next replica. */
        public boolean leadsOn(Throwable failure) {
            return plan.rule().causesFailover(Classification.DEFAULT, failure, /* callerWaits= */ true);
        }

        /** Returns whether a failure is an interrupt, or occurred while the current thread is interrupted. */
        public boolean stops(Throwable failure) {
            return FailoverRule.isInterruption(failure, /* callerWaits= */ true);
        }

        /** Returns why {@code accept} rejects a result, or null. An exception of that method is propagated. */
        public @Nullable ResultRejectedException wrong(int replica, @Nullable Object result) throws Throwable {
            return failover.wrong(failover.choice(replica), result);
        }

        /** Records a success of a replica. */
        public void succeeded(int replica) {
            failover.succeeded(failover.choice(replica));
        }

        /** Records a failure of a replica. */
        public void failed(int replica, Throwable failure) {
            failover.recordFault(
                    failover.choice(replica),
                    failure instanceof ResultRejectedException ? Fault.WRONG : Fault.THREW,
                    failure);
        }

        /** Records how long it took to make another replica the primary. */
        public void failedOver(long nanos) {
            group.ensureHealth(plan).fieldMetrics().failedOver(nanos);
        }

        /** Creates the exception for a call that has failed on all replicas. */
        public RuntimeException exhausted() {
            return failover.exhausted();
        }

        /** Counts a result or a failure as a vote. An exception of the application's comparison is propagated. */
        public void vote(int replica, @Nullable Object result, @Nullable Throwable failure) throws Throwable {
            ballot.add(new Vote(failover.choice(replica), /* weight= */ 1, result, failure));
        }

        /** Returns the replicas that voted with the majority; empty if there is no majority. */
        public BitSet majority() throws Throwable {
            BitSet replicas = new BitSet();
            Vote best = ballot.majority();
            for (Vote each : ballot.votes()) {
                replicas.set(each.choice().index(), best != null && (each == best || ballot.agree(each, best)));
            }
            return replicas;
        }

        /** Records the votes of the {@link #majority} as successes, and the other votes as failures. */
        public void judge(BitSet majority) {
            Vote best = Objects.requireNonNull(ballot.majority());
            for (Vote each : ballot.votes()) {
                Throwable failure = each.failure();
                if (majority.get(each.choice().index())) {
                    failover.succeeded(each.choice());
                } else if (failure != null) {
                    failover.recordFault(each.choice(), Fault.THREW, failure);
                } else {
                    failover.dissented(each, best);
                }
            }
        }

        /** Creates the exception for a call whose answers have no majority. */
        public RuntimeException noMajority() {
            return ballot.isEmpty() ? exhausted() : failover.noMajority(ballot);
        }
    }
}
