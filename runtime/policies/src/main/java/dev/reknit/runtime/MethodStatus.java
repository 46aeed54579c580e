package dev.reknit.runtime;

import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.Outages;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.GuardedView;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/**
 * The current plan and the meters of one method for one receiver class. It lives as long as the class, so a monitor
 * must not hold it strongly. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class MethodStatus {
    private final Class<?> bean;
    private final Site site;
    private final MeterSet meters;

    private volatile Plan plan = Plan.EMPTY;

    MethodStatus(Class<?> bean, Guarded method, Environment environment) {
        this.bean = bean;
        this.site = method.site();
        this.meters = new MeterSet(environment.metrics(), bean.getName() + "." + method.name());
        meters.watchOutagesSince(environment.clock().nanoTime(), new NanoTime(environment.clock()));
    }

    /**
     * Reads the time of a clock. This is a record rather than a method reference, because linking a method reference
     * would slow down the first call.
     */
    private record NanoTime(Clock clock) implements LongSupplier {
        @Override
        public long getAsLong() {
            return clock.nanoTime();
        }
    }

    /** Returns the receiver class; for a static method, the declaring class. */
    public Class<?> bean() {
        return bean;
    }

    /** The method. */
    public Site site() {
        return site;
    }

    /** Returns the record of the periods in which calls failed. */
    public Outages outages() {
        return Objects.requireNonNull(meters.outages());
    }

    /** Returns the meters, which exporters see once a plan has taken effect. */
    public MeterSet meters() {
        return meters;
    }

    /** Returns the names of the policies, outermost first. */
    public List<String> policies() {
        return plan.names();
    }

    /** Returns a snapshot of the policies' values and of the meters. */
    public GuardedView view() {
        Plan current = plan;
        return new GuardedView(
                bean.getName(),
                site.member(),
                current.views(),
                meters.values(),
                current.disabled(),
                site.owner().getName());
    }

    /** Records the plan that takes effect. */
    void guardedBy(Plan next) {
        plan = next;
        meters.nameBy(next.givenNames());
    }
}
