package dev.reknit.runtime.redundancy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Strategy;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event.InstanceEjected;
import dev.reknit.runtime.event.Event.InstanceReturned;
import dev.reknit.runtime.event.InstanceEvent.Outlying;
import dev.reknit.runtime.event.PoolEvent.Panicked;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.view.PoolView;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Records the outcomes of a group's calls and probes, ejects members, and reports both. Thread-safe.
 *
 * <p>A member's health has three independent parts:
 *
 * <ul>
 *   <li>Calls report through {@link #succeeded}, {@link #failed} and {@link #overdue}. The {@link OutlierDetector} then
 *       <i>ejects</i> a failing member for a while. If too many are ejected already, it <i>demotes</i> the member,
 *       which is then tried after the healthy ones.
 *   <li>Probes report through {@link #up} and {@link #down}. A probed member is <i>starting</i> until it first passes,
 *       and later <i>up</i> or <i>down</i>.
 *   <li>Its {@link AvailabilityHistory} records the failures and recoveries of both, for the availability metrics only.
 * </ul>
 *
 * <p>A member is marked {@code troubled} if its next success must be recorded; other successes are mostly skipped.
 */
final class GroupHealth {
    /** The consecutive failures after which a member that is never ejected counts as failing in the log. */
    private static final int FAILING_AFTER = 5;

    private final OutlierDetector ejections;
    private final Routing routing;
    /** The metrics of the field, which all its groups share. */
    private final PoolMonitoring fieldMetrics;
    /** The failures and recoveries of the pool as a whole, for the availability metrics. */
    private final AvailabilityHistory poolAvailability;

    /** Adds {@link #poolAvailability} to the totals of the field. Its meters are published at the first failure. */
    private final PoolAvailability.Line poolLine;

    private volatile FieldPlan plan;
    /** Finds the members that fail more often than the others; null if such members are not ejected. */
    private volatile @Nullable SuccessRates rates;

    /**
     * Whether the pool was last reported as failed. Unlike {@link #poolAvailability}, this changes neither with one
     * call that every member refuses, nor with a successful probe of a member that fails its calls.
     */
    @GuardedBy("this")
    private boolean reportedAsFailed;

    GroupHealth(Group group, FieldPlan plan) {
        this.plan = plan;
        routing = group.routing();
        ejections = new OutlierDetector(plan.health());
        rates = rates(plan);
        fieldMetrics = PoolMonitoring.show(group, plan, Environment.current());
        poolAvailability = new AvailabilityHistory(now());
        poolLine = fieldMetrics.addPoolAvailability(group, poolAvailability);
    }

    private static @Nullable SuccessRates rates(FieldPlan plan) {
        SuccessRates.Settings settings = plan.outliers();
        return settings == null ? null : new SuccessRates(settings, now());
    }

    /**
     * Switches to the settings of a newer plan, and returns whether the plan was adopted. The members keep their
     * records.
     */
    boolean adopt(FieldPlan newer) {
        if (newer == plan || !newer.isCurrent()) {
            return false;
        }
        if (!Objects.equals(newer.outliers(), plan.outliers())) {
            rates = rates(newer);
        }
        plan = newer;
        ejections.adopt(newer.health());
        return true;
    }

    OutlierDetector ejections() {
        return ejections;
    }

    PoolMonitoring fieldMetrics() {
        return fieldMetrics;
    }

    // ---- Outcomes of calls

    void succeeded(Roster roster, MemberRecord record) {
        if (rates != null) {
            record.successes.incrementAndGet();
            ejectOutliers(roster);
        }
        if (poolAvailability.isDown()) {
            poolAvailability.works(now());
        }
        if (!record.troubled) {
            return;
        }
        // A success clears this flag before updating the records, whereas a failure sets it after updating them, so a
        // concurrent failure is not missed.
        record.troubled = false;
        record.availability.works(now());
        boolean hasReturned = ejections.succeeded(record.instance());
        if (hasReturned) {
            record.warmUp(now());
            Environment.current().publish(new InstanceReturned(plan.site(), record.name()));
        } else if (ejections.hasRecordOf(record.instance())) {
            // The detector has ignored this success, or a failure has followed it.
            record.troubled = true;
        }
        reportRecovery(roster, record);
    }

    /** Records a failure. A {@code delay} that the member has asked for limits its ejection, unless it is zero. */
    void failed(Roster roster, MemberRecord record, Fault fault, Throwable failure, Duration delay) {
        long now = now();
        fieldMetrics.count(fault);
        record.recordOutage(now);
        // One vote against the majority ejects a member; other failures must be repeated.
        OutlierDetector.Ejection ejection = fault == Fault.DISSENTED
                ? ejections.eject(record.instance(), roster.instances(), now)
                : ejections.failed(record.instance(), roster.instances(), now, TimeUnit.NANOSECONDS.convert(delay));
        record.troubled = true;
        reportEjection(roster, record, ejection, failure);
        reportOutage(roster);
        if (rates != null) {
            record.countFailure(failure);
            ejectOutliers(roster);
        }
    }

    /** Records that a member has used up the caller's deadline. */
    void overdue(Roster roster, MemberRecord record) {
        failed(
                roster,
                record,
                Fault.HUNG,
                new TimeoutException(
                        plan.site() + ": " + record.name()
                                + " did not answer within the caller's deadline; set a shorter Redundant.timeout to fail over in time",
                        Duration.ZERO),
                /* delay= */ Duration.ZERO);
    }

    /** Records that the pool could not serve a call, or that probes have found too few members up. */
    void failedAsAWhole(Roster roster) {
        poolAvailability.fails(now());
        roster.records().forEach(each -> each.troubled = true);
        poolLine.publishMeters();
        reportOutage(roster);
    }

    /** Ejects the members that {@link SuccessRates} finds to be outliers. */
    private void ejectOutliers(Roster roster) {
        SuccessRates judge = rates;
        long now = now();
        if (judge == null) {
            return;
        }
        for (SuccessRates.Outlier each : judge.judge(roster, now)) {
            MemberRecord record = roster.record(each.index());
            OutlierDetector.Ejection ejection = ejections.eject(record.instance(), roster.instances(), now);
            record.troubled = true;
            if (ejection != null) {
                Environment.current()
                        .publish(new Outlying(plan.site(), record.name(), percent(each.rate()), percent(each.mean())));
            }
            reportEjection(roster, record, ejection, record.lastFailure());
        }
    }

    private static double percent(double share) {
        return Math.round(1000 * share) / 10.0;
    }

    // ---- Results of probes

    /** Records that a member counts as up: it has passed its probes, or probing has stopped. This ends its outage. */
    void up(Roster roster, MemberRecord record) {
        record.availability.works(now());
        if (!record.isUp()) {
            // A member that comes up begins with a reduced share of calls, unless this was its first probe.
            if (record.probed) {
                record.warmUp(now());
            }
            record.down = false;
            record.starting = false;
            ejections.invalidate(); // Makes calls compute their cached choice of members again.
        }
        // The pool's outage ends when enough members are up and have no outage of their own.
        if (poolAvailability.isDown() && enoughMembers(roster, each -> each.isUp() && !each.availability.isDown())) {
            poolAvailability.works(now());
        }
        reportRecovery(roster, record);
    }

    /**
     * Ends the ejection of a member that is about to come up, if calls would otherwise go to members that are down or
     * ejected. It is not ended sooner, because a server may pass its probes before it can serve.
     */
    void offerTrialIfNeeded(Roster roster, MemberRecord record) {
        if (!enoughMembers(roster, this::mayGetCalls)) {
            ejections.offerTrial(record.instance(), now());
        }
    }

    private boolean mayGetCalls(MemberRecord record) {
        return isUpAndNotDrained(record) && view(record).state() != PoolView.State.EJECTED;
    }

    /** Records that probes have found a member down. */
    void down(Roster roster, MemberRecord record) {
        record.recordOutage(now());
        record.troubled = true;
        if (!record.down) {
            record.down = true;
            ejections.invalidate();
        }
        // Here only the probes decide whether the pool has failed; ejections and drains are ignored.
        if (!enoughMembers(roster, each -> !each.down)) {
            failedAsAWhole(roster);
        }
        reportOutage(roster);
    }

    /** Returns whether enough members pass a test to serve a call: a majority for a vote, and otherwise one. */
    private boolean enoughMembers(Roster roster, Predicate<MemberRecord> qualifies) {
        int needed = plan.strategy() == Strategy.VOTE ? roster.size() / 2 + 1 : 1;
        for (int i = 0; i < roster.size() && needed > 0; i++) {
            needed -= qualifies.test(roster.record(i)) ? 1 : 0;
        }
        return needed == 0;
    }

    // ---- Reports

    private void reportOutage(Roster roster) {
        if (updateReportedState(/* failed= */ true, roster)) {
            // A member that an operator resumes may have no failure of its own.
            roster.records().forEach(each -> each.troubled = true);
            Environment.current().publish(RuntimeCode.POOL_FAILED.with(plan.site(), roster.size()));
        }
    }

    private void reportRecovery(Roster roster, MemberRecord by) {
        if (updateReportedState(/* failed= */ false, roster)) {
            Environment.current().publish(RuntimeCode.POOL_RECOVERED.with(plan.site(), by.name()));
        }
    }

    /**
     * Sets {@link #reportedAsFailed} to a value if the members are in that state, and returns whether it has changed.
     */
    private synchronized boolean updateReportedState(boolean failed, Roster roster) {
        if (reportedAsFailed == failed) {
            return false;
        }
        boolean hasFailed = !enoughMembers(roster, this::isHealthyForReports);
        if (hasFailed != failed) {
            return false;
        }
        reportedAsFailed = failed;
        return true;
    }

    /**
     * Returns whether a member counts as healthy for the reports of the pool's outage and recovery. Its consecutive
     * failures are checked too, because the settings may keep a failing member from being ejected.
     */
    private boolean isHealthyForReports(MemberRecord record) {
        PoolView.Member member = view(record);
        int ejectAfter = plan.health().ejectAfter();
        boolean ejects = ejectAfter > 0 && plan.health().maxEjectedPercent() > 0;
        return !record.down
                && !routing.isDrained(record)
                && member.state() == PoolView.State.IN_USE
                && member.failures() < (ejects ? ejectAfter : Math.max(FAILING_AFTER, ejectAfter));
    }

    private int inUse(Roster roster) {
        return (int) roster.records().stream()
                .filter(each -> isUpAndNotDrained(each) && view(each).state() == PoolView.State.IN_USE)
                .count();
    }

    private boolean isUpAndNotDrained(MemberRecord record) {
        return record.isUp() && !routing.isDrained(record);
    }

    private PoolView.Member view(MemberRecord record) {
        return ejections.view(record.instance(), record.name(), now());
    }

    /**
     * Reports the start of <i>panic mode</i>, in which so few members are in use that ejected ones are tried anyway.
     */
    void reportPanic(Roster roster) {
        if (plan.health().panicPercent() > 0 && ejections.isNewPanic()) {
            Environment.current()
                    .publish(new Panicked(
                            plan.site(), roster.size(), plan.health().panicPercent()));
        }
    }

    /** Publishes the ejection of a member, or else a demotion that has not been reported yet. */
    private void reportEjection(
            Roster roster,
            MemberRecord record,
            OutlierDetector.@Nullable Ejection ejection,
            @Nullable Throwable failure) {
        if (ejection != null && failure != null) {
            Environment.current()
                    .publish(new InstanceEjected(
                            plan.site(), record.name(), ejection.failures(), ejection.nanos(), inUse(roster), failure));
        } else if (ejections.isNewDemotion(record.instance())) {
            Environment.current()
                    .publish(RuntimeCode.INSTANCE_DEMOTED.with(plan.site(), record.name(), inUse(roster), failure));
        }
    }

    private static long now() {
        return Environment.current().clock().nanoTime();
    }
}
