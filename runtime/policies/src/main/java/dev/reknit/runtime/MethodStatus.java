package dev.reknit.runtime;

import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.Outages;
import dev.reknit.runtime.view.GuardedView;
import java.util.List;
import java.util.Objects;

/**
 * A method as called on objects of a class: what guards it now, and its numbers. Kept with the class, so whoever looks
 * on from outside must not hold it. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class MethodStatus {
    private final Class<?> bean;
    private final Site site;
    private final MeterSet meters;
    private final long knownSince;

    private volatile Plan plan = Plan.EMPTY;

    MethodStatus(Class<?> bean, Guarded method, Environment environment) {
        this.bean = bean;
        this.site = method.site();
        this.knownSince = environment.clock().nanoTime();
        this.meters = new MeterSet(environment.metrics(), bean.getName() + "." + method.name());
        meters.watchOutagesSince(knownSince, environment.clock());
    }

    /** The class of the objects; for a static method, its own. */
    public Class<?> bean() {
        return bean;
    }

    /** The method. */
    public Site site() {
        return site;
    }

    /** Since when it is known, by the clock of its environment. */
    public long knownSince() {
        return knownSince;
    }

    /** When its calls failed. */
    public Outages outages() {
        return Objects.requireNonNull(meters.outages());
    }

    /** Its meters; shown once a plan has taken effect. */
    public MeterSet meters() {
        return meters;
    }

    /** The policies that guard it, outermost first; empty if none does. */
    public List<String> policies() {
        return plan.names();
    }

    /** The method with the values of its policies, and its numbers. */
    public GuardedView view() {
        return new GuardedView(bean.getName(), site.member(), plan.views(), meters.values());
    }

    /** A plan takes effect. */
    void guardedBy(Plan next) {
        plan = next;
    }
}
