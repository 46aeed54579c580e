package dev.reknit.runtime.lock;

import dev.reknit.LeaderOnly;
import dev.reknit.LockedException;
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
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.time.Nanos;
import org.jspecify.annotations.Nullable;

/** Has attempts do nothing where another program leads. */
final class LeaderOnlyPolicy implements Policy {
    private final LeaderOnly leader;
    private final Guarded method;
    private final Environment environment;
    private final long minHoldNanos;

    /** What the latest attempt had; null if another program led. */
    private volatile @Nullable Lease latest;

    LeaderOnlyPolicy(LeaderOnly leader, PlanContext context) {
        Violation.refuseAny(new LockNumbers(leader.value(), 0).violations(leader.minHold()), "LeaderOnly", "");
        this.leader = leader;
        this.method = context.method();
        this.environment = context.environment();
        this.minHoldNanos = Nanos.of(leader.minHold(), leader.minHoldUnit());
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

    /** Null if another program leads, or nobody can tell. */
    private @Nullable Lease lease() {
        try {
            return LeaseRegistry.of(environment)
                    .leadership(leader.value(), method.site().owner().getClassLoader())
                    .lease(minHoldNanos);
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
        return new Layer() {
            private @Nullable Lease lease;

            @Override
            public Invoker within(Invoker attempt) {
                Lease leading = lease();
                lease = leading;
                latest = leading;
                return leading == null ? (self, arguments) -> null : under(leading, attempt);
            }

            @Override
            public long after() {
                String lost = lease == null ? null : lease.whyLost();
                if (lost != null) {
                    run.fail(new LockedException(
                            name(),
                            "LeaderOnly(\"" + leader.value() + "\") on " + method.site()
                                    + ": leadership was lost while the method ran: " + lost
                                    + ". Another leader may have run at the same time",
                            run.failure()));
                }
                return PASS;
            }
        };
    }

    private static Invoker under(Lease lease, Invoker attempt) {
        return (self, arguments) -> {
            lease.enter();
            try {
                return CoroutineLease.attach(lease, attempt.invoke(self, arguments));
            } finally {
                lease.leave();
            }
        };
    }
}
