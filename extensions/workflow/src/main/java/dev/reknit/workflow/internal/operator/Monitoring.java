package dev.reknit.workflow.internal.operator;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.MeterType;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.store.RunStore;
import dev.reknit.workflow.internal.store.WorkflowCode;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * The meters and the MXBean of one store's runs. Meters read the counts of the latest refresh.
 *
 * @hidden Internal; not part of the API.
 */
public final class Monitoring {
    private static final MeterType RUNS = new MeterType(
            "ft.workflow.runs",
            MeterType.Kind.GAUGE,
            MeterType.Unit.NONE,
            List.of("store", "workflow", "version", "state"),
            "Retained runs");
    private static final MeterType OVERDUE = new MeterType(
            "ft.workflow.overdue",
            MeterType.Kind.GAUGE,
            MeterType.Unit.NANOSECONDS,
            List.of("store"),
            "Time for which the oldest waiting run has been due");

    private final RunStore store;
    private final Environment environment;
    private final MeterSet meters;
    private final Set<String> reported = new HashSet<>();
    private @Nullable ObjectName bean;
    private volatile List<RunStore.Count> counts = List.of();

    public Monitoring(String name, RunStore store, Environment environment) {
        this.store = store;
        this.environment = environment;
        meters = new MeterSet(environment.metrics(), name);
        if (environment == Environment.system() && !"false".equals(System.getProperty("reknit/jmx/enabled"))) {
            try {
                ObjectName id = new ObjectName(
                        "dev.reknit:type=Workflows,name=" + (name.matches("[\\w.-]+") ? name : ObjectName.quote(name)));
                bean = ManagementFactory.getPlatformMBeanServer()
                        .registerMBean(new Operations(store), id)
                        .getObjectName();
            } catch (JMException failure) {
                environment.publish(WorkflowCode.WORKFLOW_BEAN_FAILED.with(name, failure));
            }
        }
    }

    /** Counts the runs, and updates the meters. */
    public List<RunStore.Count> refresh() {
        counts = store.counts();
        long overdue = 0;
        for (RunStore.Count count : counts) {
            meters.gauge(
                    RUNS,
                    () -> current(count),
                    count.name(),
                    Integer.toString(count.version()),
                    count.state().name().toLowerCase(Locale.ROOT));
            overdue = Math.max(overdue, count.state() == RunState.WAITING ? store.now() - count.oldestDue() : 0);
        }
        long nanos = TimeUnit.MILLISECONDS.toNanos(overdue);
        meters.gauge(OVERDUE, () -> nanos);
        environment.metrics().show(meters);
        return counts;
    }

    public void reportUnserved(String workflow, int version, long runs) {
        if (reported.add(workflow + "#" + version)) {
            environment.publish(WorkflowCode.WORKFLOW_UNSERVED.with(workflow, version, runs));
        }
    }

    private long current(RunStore.Count of) {
        return counts.stream()
                .filter(each ->
                        each.name().equals(of.name()) && each.version() == of.version() && each.state() == of.state())
                .mapToLong(RunStore.Count::runs)
                .sum();
    }

    public void close() {
        counts = List.of();
        try {
            if (bean != null) {
                ManagementFactory.getPlatformMBeanServer().unregisterMBean(bean);
            }
        } catch (JMException gone) {
            // The container has already unregistered the MXBean.
        }
    }
}
