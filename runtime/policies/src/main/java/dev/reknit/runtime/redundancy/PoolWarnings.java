package dev.reknit.runtime.redundancy;

import dev.reknit.Probe;
import dev.reknit.Stateful;
import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.event.RuntimeCode;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Warns, once per field, of settings that cannot take effect on its instances. Thread-safe. */
final class PoolWarnings {
    /**
     * The number of consecutive times that all instances must be replaced before the source is suspected of creating
     * new instances on each read.
     */
    private static final int RENEWALS = 10;

    private final FieldPlan plan;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();
    private final AtomicInteger renewals = new AtomicInteger();

    PoolWarnings(FieldPlan plan) {
        this.plan = plan;
    }

    /** Checks a group whose instances have changed. */
    void check(Roster now, @Nullable Roster before, Environment environment) {

        Arrays.stream(now.instances())
                .map(Object::getClass)
                .distinct()
                .filter(each -> reported.add(each.getName()))
                .forEach(each -> check(each, environment));
        SuccessRates.Settings outliers = plan.outliers();
        if (outliers != null && now.size() <= outliers.factor() * outliers.factor() + 1) {
            report("Redundant", RuntimeCode.POOL_TOO_SMALL_FOR_OUTLIERS.with(outliers.factor()), environment);
        }
        if (before != null
                && now.size() > 0
                && renewals.updateAndGet(count -> before.indexOf(now.instances()[0]) < 0 ? count + 1 : 0) == RENEWALS) {
            report("Redundant", RuntimeCode.POOL_INSTANCES_UNSTABLE.with(), environment);
        }
    }

    private void check(Class<?> type, Environment environment) {
        if (Stateful.class.isAssignableFrom(type) && plan.strategy() != Strategy.VOTE) {
            report("Redundant", RuntimeCode.POOL_STATE_NOT_TRANSFERRED.with(type.getName()), environment);
        }
        if (plan.probe() == null && hasProbe(type)) {
            report(
                    "Probe",
                    RuntimeCode.POOL_PROBE_IGNORED.with(
                            type.getName(), plan.reader().type().getName()),
                    environment);
        }
    }

    /** Whether a type has a method with {@link Probe}, or implements one. */
    static boolean hasProbe(Class<?> type) {
        try {
            return Arrays.stream(type.getMethods()).anyMatch(each -> each.isAnnotationPresent(Probe.class))
                    || Arrays.stream(type.getInterfaces()).anyMatch(PoolWarnings::hasProbe);
        } catch (LinkageError unreadable) {
            return false;
        }
    }

    private void report(String policy, Notice notice, Environment environment) {
        String reason = notice.text();
        if (reported.add(reason)) {
            environment.publish(new Event.PolicyWithoutEffect(plan.site(), policy, reason));
        }
    }
}
