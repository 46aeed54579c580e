package dev.reknit.runtime.atomic;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.AtomicMeters;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.AtomicView;
import dev.reknit.runtime.view.Viewed;
import java.util.List;

/**
 * The calls of an atomic method in an environment, to look at. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class AtomicCalls implements Managed, AtomicMXBean, Viewed {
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

    /** Those of a method; the same each time. */
    public static AtomicCalls of(Environment environment, Site method) {
        AtomicCalls calls =
                environment.states().ofField(method, AtomicCalls.class, () -> new AtomicCalls(environment, method));
        environment.shown(method.owner());
        return calls;
    }

    /** Where they are made. */
    public Environment environment() {
        return environment;
    }

    /** What counts them. */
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
