package dev.reknit.runtime.lock;

import dev.reknit.LeaderOnly;
import dev.reknit.LockedException;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Admission;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guarded;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.Layer;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.Policy;
import dev.reknit.runtime.Run;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.SetupException;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.time.Nanos;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Skips attempts unless this process is the leader. */
final class LeaderOnlyPolicy implements Policy {
    private final LeaderOnly leader;
    private final Guarded method;
    private final Environment environment;
    private final long minHoldNanos;
    private final TransactionWatch spring;

    /** The lease of the latest attempt; null if that attempt was skipped. */
    private volatile @Nullable Lease latest;

    LeaderOnlyPolicy(LeaderOnly leader, PlanContext context) {
        Violation.refuseAny(new LockNumbers(leader.value(), 0).violations(leader.minHold()), "LeaderOnly", "");
        this.leader = leader;
        this.method = context.method();
        this.environment = context.environment();
        this.minHoldNanos = Nanos.of(leader.minHold(), leader.minHoldUnit());
        this.spring = SpringTransactions.of(method.site().owner().getClassLoader());
        context.meters().gauge(Catalogue.LEADER, this::leads);
    }

    private long leads() {
        Lease known = latest;
        return known != null && known.whyLost() == null ? 1 : 0;
    }

    @Override
    public String name() {
        return "LeaderOnly";
    }

    @Override
    public Admission admission() {
        return Admission.DETOUR;
    }

    /**
     * Acquires the leader's lease. Returns null if another process leads, or the lock store is unavailable. A missing
     * or wrong setting throws, since it would skip the method in every instance for good.
     */
    private @Nullable Lease acquire() {
        try {
            return LeaseRegistry.of(environment)
                    .leadership(leader.value(), method.site().owner().getClassLoader())
                    .acquire(minHoldNanos);
        } catch (RefusedCallException noLockStore) {
            throw noLockStore;
        } catch (IllegalArgumentException misconfigured) {
            throw new SetupException("" + misconfigured.getMessage(), misconfigured);
        } catch (RuntimeException unusable) {
            environment.publish(new LeaseEvent.Troubled(
                    "leader " + leader.value(),
                    RuntimeCode.LEADER_STORE_UNUSABLE
                            .with(method.site(), unusable)
                            .text()));
            return null;
        }
    }

    @Override
    public Layer around(Run run, long ticket) {
        return new LeaderLayer(run);
    }

    /** Holds a reference to the lease during each attempt. */
    private final class LeaderLayer implements Layer {
        private final Run run;
        private @Nullable Lease held;

        LeaderLayer(Run run) {
            this.run = run;
        }

        @Override
        public @Nullable CompletionStage<?> before() {
            held = acquire();
            latest = held;
            return null;
        }

        @Override
        public Invoker within(Invoker attempt) {
            Lease lease = held;
            if (lease == null || lease.whyLost() != null) {
                return (self, arguments) -> null;
            }
            return (self, arguments) -> {
                lease.enter();
                try {
                    return CoroutineLease.attach(lease, attempt.invoke(self, arguments));
                } finally {
                    lease.leave();
                    if (!method.asynchronous()) {
                        lease.keepForTransactions(spring, environment);
                    }
                }
            };
        }

        @Override
        public long after() {
            Lease lease = held;
            held = null;
            if (lease == null) {
                return PASS;
            }
            String lost = lease.whyLost();
            // Only a transaction can still undo the work. Otherwise an exception would just end the caller's schedule.
            boolean mustRollBack = lost != null && lease.isKeptForTransaction();
            lease.release();
            if (mustRollBack) {
                run.fail(new LockedException(
                        name(),
                        "LeaderOnly(\"" + leader.value() + "\") on " + method.site()
                                + ": leadership was lost while the method ran: " + lost
                                + ". Another leader may have run at the same time",
                        run.failure()));
            }
            return PASS;
        }

        @Override
        public boolean holdsPermit() {
            return true;
        }

        @Override
        public @Nullable Runnable abandoned() {
            Lease lease = held;
            held = null;
            return lease == null ? null : lease::release;
        }
    }
}
