package dev.reknit.runtime.redundancy;

import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.metrics.Catalogue;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.reliability.Lifetimes;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.PoolView;
import dev.reknit.runtime.view.PoolView.Member;
import dev.reknit.runtime.view.PoolView.State;
import dev.reknit.runtime.view.ViewContributor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The metrics and the JMX bean of one redundant field. Each object that has the field has its own pool, a
 * {@link Group}; this class sums over those that have been called, and holds them weakly. Thread-safe.
 *
 * <p>An {@link AvailabilityHistory} records the failures and recoveries of one pool or member. {@link PoolAvailability}
 * adds them up by name, and {@link #lifetimes} reports the totals.
 */
final class PoolMonitoring implements Managed, PoolMXBean, ViewContributor, Lifetimes.Observed {
    private final Environment environment;
    private final Set<Group> groups = Collections.newSetFromMap(new WeakHashMap<>());

    /** A strong reference to the meters, since the registry keeps none. */
    private final MeterSet meters;

    private final PoolAvailability histories;
    private final boolean votes;
    private final boolean ofReplicas;

    /** The last known names of the members in the metrics, which are kept after all groups are gone. */
    private volatile List<String> memberSubjects = List.of();

    /** The last known size of the largest group. */
    private volatile int size;

    private final AtomicBoolean reported = new AtomicBoolean();

    private final Map<Fault, Counter> faults = new EnumMap<>(Fault.class);

    private PoolMonitoring(Environment environment, FieldPlan plan) {
        Site field = plan.site();
        histories = new PoolAvailability(environment);
        votes = plan.strategy() == Strategy.VOTE;
        ofReplicas = plan.isOfReplicas();
        this.environment = environment;
        meters = new MeterSet(environment.metrics(), field.owner().getName() + "." + field.member());
        meters.gauge(Catalogue.INSTANCES, this::getInUse, "inUse");
        meters.gauge(Catalogue.INSTANCES, this::getEjected, "ejected");
        for (Fault each : Fault.values()) {
            faults.put(each, meters.counter(Catalogue.FAULTS, each.tag()));
        }
        environment.metrics().show(meters);
    }

    /** Registers a group, and returns the monitor of its field. */
    static PoolMonitoring show(Group group, FieldPlan plan, Environment environment) {
        PoolMonitoring poolMonitoring = environment
                .states()
                .ofField(plan.site(), PoolMonitoring.class, () -> new PoolMonitoring(environment, plan));
        synchronized (poolMonitoring.groups) {
            poolMonitoring.groups.add(group);
        }
        return poolMonitoring;
    }

    /** Announces this field to observers, once. */
    void reportOnce(Class<?> owner, Environment environment) {
        if (!reported.getAndSet(true)) {
            environment.shown(owner);
        }
    }

    /** Counts a call that an instance failed. */
    void count(Fault fault) {
        Counter counter = faults.get(fault);
        if (counter != null) {
            counter.increment();
        }
    }

    /** Records the duration of a failover between replicas. */
    void failedOver(long nanos) {
        meters.histogram(Catalogue.FAILOVER_DURATION).record(nanos);
    }

    private List<Group> groups() {
        synchronized (groups) {
            return groups.stream().filter(Objects::nonNull).toList();
        }
    }

    /** Returns the availability totals over all objects of the class. */
    @Override
    public List<Lifetimes> lifetimes(long now, long windowNanos) {
        List<Roster> rosters = groups().stream()
                .map(Group::readRoster)
                .filter(Objects::nonNull)
                .toList();
        if (!rosters.isEmpty()) {
            memberSubjects = rosters.stream()
                    .flatMap(each -> each.records().stream())
                    .map(this::subject)
                    .distinct()
                    .toList();
            size = rosters.stream().mapToInt(Roster::size).max().orElse(0);
        }
        List<Lifetimes> found = new ArrayList<>();
        found.add(Lifetimes.of(
                meters.subject(),
                histories.seen(meters.subject(), now, windowNanos),
                size,
                /* needed= */ votes ? size / 2 + 1 : 1));
        memberSubjects.forEach(each -> found.add(
                Lifetimes.of(each, histories.seen(each, now, windowNanos), /* members= */ 0, /* needed= */ 0)));
        return found;
    }

    /** Returns the name of a member in the metrics. */
    private String subject(MemberRecord record) {
        return meters.subject() + "/" + record.name();
    }

    /** Adds the availability history of a group as a whole to the totals, and returns its registration. */
    PoolAvailability.Line addPoolAvailability(Group group, AvailabilityHistory whole) {
        return histories.add(meters.subject(), group, whole);
    }

    /**
     * Adds the availability histories of the members that have joined a group, and ends those of the members that have
     * left. Also notifies the group's {@link Routing} of the members that have left.
     */
    void rosterChanged(Group group, Roster after, @Nullable Roster before) {
        Set<MemberRecord> left = new HashSet<>(before == null ? List.of() : before.records());
        for (MemberRecord each : after.records()) {
            boolean wasMember = left.remove(each);
            if (!wasMember) {
                each.line = histories.add(subject(each), group, each.availability);
            }
        }
        left.forEach(group.routing()::left);
        left.stream().map(each -> each.line).filter(Objects::nonNull).forEach(PoolAvailability.Line::end);
        if (before == null && memberSubjects.isEmpty()) {
            memberSubjects = after.records().stream().map(this::subject).toList();
            size = after.size();
        }
    }

    @Override
    public List<PoolView> views(String name, Clock clock) {
        return groups().stream().map(each -> each.view(clock.nanoTime())).toList();
    }

    private List<Member> members() {
        return views("", environment.clock()).stream()
                .flatMap(each -> each.members().stream())
                .toList();
    }

    @Override
    public List<String> getMembers() {
        return members().stream()
                .map(each -> each.name() + ": " + each.state()
                        + (each.leftMillis() == 0 ? "" : " for " + each.leftMillis() + " ms")
                        + (each.failures() == 0 ? "" : ", " + each.failures() + " failures"))
                .toList();
    }

    @Override
    public int getInUse() {
        return (int)
                members().stream().filter(each -> each.state() == State.IN_USE).count();
    }

    @Override
    public int getEjected() {
        return (int) members().stream()
                .filter(each -> each.state() == State.EJECTED || each.state() == State.DOWN)
                .count();
    }

    @Override
    public void drain(String id) {
        poolsWithMember(id).forEach(each -> each.drain(id));
    }

    @Override
    public void resume(String id) {
        poolsWithMember(id).forEach(each -> each.resume(id));
    }

    @Override
    public void prefer(String id) {
        poolsWithMember(id).forEach(each -> each.prefer(id));
    }

    @Override
    public void clearPreference() {
        controls().forEach(Pool::clearPreference);
    }

    /**
     * Returns the pools that have a member with the given id. If none has, returns all pools, so that the first one
     * rejects the id and lists the valid ones.
     */
    private List<Pool> poolsWithMember(String id) {
        List<Pool> found = controls().stream()
                .filter(each ->
                        each.members().stream().anyMatch(member -> member.name().equals(id)))
                .toList();
        return found.isEmpty() ? controls() : found;
    }

    private List<Pool> controls() {
        if (ofReplicas) {
            throw new UnsupportedOperationException("Replicas of a class cannot be drained or preferred");
        }
        return groups().stream().map(Pool::new).toList();
    }

    @Override
    public String beanType() {
        return "Pool";
    }

    @Override
    public Class<?> beanInterface() {
        return PoolMXBean.class;
    }
}
