package dev.reknit.runtime.atomic;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.AtomicMeters;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.AtomicView;
import dev.reknit.runtime.view.ViewContributor;
import java.util.List;

/**
 * The meters of one atomic method in one environment, and their views for JMX and monitoring. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class AtomicCalls implements Managed, AtomicMXBean, ViewContributor {
    private final Environment environment;
    private final AtomicMeters meters;

    private AtomicCalls(Environment environment, Site method) {
        this.environment = environment;
        String member = method.member();
        int end = member.indexOf('(');
        this.meters = new AtomicMeters(
                environment.metrics(),
                method.owner().getName() + "." + (end < 0 ? member : member.substring(0, end)),
                environment.clock()::nanoTime);
    }

    /** Returns the single instance for a method. */
    public static AtomicCalls of(Environment environment, Site method) {
        AtomicCalls calls =
                environment.states().ofField(method, AtomicCalls.class, () -> new AtomicCalls(environment, method));
        environment.shown(method.owner()); // Announces the new meters to monitoring.
        return calls;
    }

    /** Returns the environment. */
    public Environment environment() {
        return environment;
    }

    /** Returns the meters. */
    public AtomicMeters meters() {
        return meters;
    }

    @Override
    public String beanType() {
        return "Atomic";
    }

    @Override
    public Class<?> beanInterface() {
        return AtomicMXBean.class;
    }

    @Override
    public List<AtomicView> views(String name, Clock clock) {
        return List.of(new AtomicView(
                name,
                getCommitted(),
                getRolledBack(),
                getInDoubt(),
                getObjects(),
                getWaits(),
                getTimeouts(),
                getDeadlocks()));
    }

    @Override
    public long getCommitted() {
        return meters.committed();
    }

    @Override
    public long getRolledBack() {
        return meters.rolledBackCalls();
    }

    @Override
    public long getInDoubt() {
        return meters.inDoubtCalls();
    }

    @Override
    public long getObjects() {
        return meters.objects();
    }

    @Override
    public long getWaits() {
        return meters.waits();
    }

    @Override
    public long getTimeouts() {
        return meters.timeouts();
    }

    @Override
    public long getDeadlocks() {
        return meters.deadlocks();
    }
}
