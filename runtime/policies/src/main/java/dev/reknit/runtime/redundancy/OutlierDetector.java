package dev.reknit.runtime.redundancy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.view.PoolView.Member;
import dev.reknit.runtime.view.PoolView.State;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which instances of a group are fit, from the outcomes of calls: passive ejection, or outlier detection by
 * consecutive failures [1, 2]. It reads no clock; the time is an argument.
 *
 * <p>An instance is <em>ejected</em> after {@code ejectAfter} consecutive failures, for the ejection time multiplied by
 * the number of ejections since its last success, or for a shorter delay that its last failure asks for. After that it is <em>on trial</em>: one call claims it, and excludes
 * other calls for as long as the ejection lasted. A success returns the instance and clears its record. A failure
 * ejects it again, for longer. A call with neither outcome passes the trial to the next call, and the trial of a call
 * that never ends expires.
 *
 * <p>No more than the allowed share of a group is ever excluded, whether ejected or on trial. A failing instance beyond
 * that share is <em>demoted</em> for the ejection time: it is tried after the healthy ones. When a group shrinks, the
 * instances closest to their return come back early; ties go to the first in the group. When no fit instance is left to
 * try, or fewer than the panic threshold are in use, ejected instances are tried anyway (panic mode in [1]), since a
 * doubtful answer is better than none.
 *
 * <p>An instance is <em>kept away</em> while it is ejected or another call has its trial, and <em>in use</em> if it is
 * neither kept away nor found down by probes. It is <em>fit</em> for a call if it is in use and that call has not tried
 * it. The {@code boolean} arrays of a choice are indexed like its {@code group}.
 *
 * <p>Two things differ from [1] and [2]. A trial is exclusive, and a single failure in it ejects, as in a half-open
 * circuit breaker. And a success clears all earlier ejections at once instead of counting them down over time, because
 * every relevant call is observed here.
 *
 * <p>Instances are compared by identity; one that has left the group is forgotten at the next choice. Only instances
 * with failures have an entry. A choice costs a few lookups per instance of the group. Thread-safe; application code
 * never runs under the lock.
 *
 * <ol>
 *   <li>Envoy proxy, <cite>Outlier detection</cite> and <cite>Panic threshold</cite>, architecture overview.
 *   <li>gRPC proposal A50, <cite>Outlier detection</cite>.
 * </ol>
 */
final class OutlierDetector {
    @GuardedBy("this")
    private HealthSettings settings;

    /**
     * Changes whenever a cached {@link Snapshot} becomes invalid. Written under the lock. A snapshot depends only on
     * the entries that are ejected or demoted, so merely counting a failure does not change the version.
     */
    private volatile int version;

    /** The records of the instances that have failed, keyed by instance identity. */
    @GuardedBy("this")
    private final Map<Object, Entry> entries = new IdentityHashMap<>();

    /**
     * The last group that was verified to contain every instance that has an entry; null if the check must be repeated.
     */
    @GuardedBy("this")
    private Object @Nullable [] verifiedGroup;

    /** Whether there are no entries; read without the lock. */
    private volatile boolean clean = true;

    /** Whether any instance is ejected, on trial, or awaiting its trial. */
    @GuardedBy("this")
    private boolean anyEjected;

    /** Whether panic mode is active, because too few instances are in use. */
    @GuardedBy("this")
    private boolean panics;

    /** Whether panic mode has begun since the last call of {@link #isNewPanic}. */
    @GuardedBy("this")
    private boolean panicUnreported;

    /**
     * An ejection that was decided on.
     *
     * @param failures how many failures in a row led to it
     * @param nanos how long it lasts
     * @param left how many instances of the group are not ejected
     */
    record Ejection(int failures, long nanos, int left) {}

    /**
     * The record of an instance that has failed. It first only counts failures. An ejection sets {@code ejections} and
     * {@code keptAwayUntil}; once that time has passed, a call sets {@code onTrial}. If the share has no room for an
     * ejection, {@code demoted} is set instead. A success removes the entry.
     */
    private static final class Entry {
        /** The number of consecutive failures. */
        int failures;

        /**
         * The number of consecutive ejections. If it is above 0, the instance is ejected, on trial, or awaiting its
         * trial.
         */
        int ejections;

        /** The time until which other calls avoid the instance. */
        long keptAwayUntil;

        /** The limit of an ejection or demotion, which the latest failure has set. */
        long maxAvoidedNanos = Long.MAX_VALUE;

        /** Whether a call has claimed the trial, and has not ended yet. */
        boolean onTrial;

        /**
         * Whether the instance was demoted instead of ejected, because the share of ejected instances is at its limit.
         * Other instances are then preferred until {@code demotedUntil}.
         */
        boolean demoted;

        long demotedUntil;
        boolean demotionReported;

        /**
         * Whether the instance was ejected for a reason other than consecutive failures, and not chosen since.
         * Successes of calls that began earlier do not end the ejection.
         */
        boolean ignoresSuccess;

        boolean isDemoted(long now) {
            return demoted && demotedUntil - now > 0;
        }

        /** Stops keeping calls away from the instance. Its record of failures and ejections stays. */
        void stopKeepingAway(long now) {
            keptAwayUntil = now;
        }

        /** Returns whether calls avoid the instance, because it is ejected or another call has its trial. */
        boolean keptAway(long now) {
            return ejections > 0 && keptAwayUntil - now > 0;
        }

        /** Returns the time until the instance stops being kept away, or else demoted; 0 or less if it is neither. */
        long avoidedNanos(long now) {
            if (keptAway(now)) {
                return keptAwayUntil - now;
            }
            return demoted ? demotedUntil - now : 0;
        }

        /** Returns whether the instance has been ejected or demoted since its last success. */
        boolean isSuspect() {
            return ejections > 0 || demoted;
        }

        /** Returns the state that monitoring shows, which does not distinguish a demotion from a trial. */
        State state(long now) {
            boolean awaitsTrial = ejections > 0 && !keptAway(now);
            if (onTrial || awaitsTrial || isDemoted(now)) {
                return State.ON_TRIAL;
            }
            return keptAway(now) ? State.EJECTED : State.IN_USE;
        }
    }

    OutlierDetector(HealthSettings settings) {
        this.settings = settings;
    }

    /**
     * Returns whether no instance has a recorded failure, in which case all instances are fit and successes need not be
     * recorded.
     */
    boolean clean() {
        return clean;
    }

    synchronized boolean hasRecordOf(Object instance) {
        return entries.containsKey(instance);
    }

    int version() {
        return version;
    }

    /** Invalidates all snapshots. */
    synchronized void invalidate() {
        version++;
    }

    /** Invalidates the snapshots if they depend on an entry, which they do once it is ejected or demoted. */
    private void invalidateFor(Entry entry) {
        if (entry.isSuspect()) {
            invalidate();
        }
    }

    /** Uses other settings from now on, and keeps the records. */
    synchronized void adopt(HealthSettings changed) {
        settings = changed;
        invalidate();
    }

    // ---- Choosing instances

    /** Picks one of several instances. Called with the lock held, so it must not run code of the application. */
    @FunctionalInterface
    interface Pick {
        /** Returns one of the candidate indices, of which there is at least one. */
        int of(int[] candidates);
    }

    /**
     * Chooses the instance that a call tries next.
     *
     * @param group the instances, none twice
     * @param tried which of them the call has tried
     * @param down which of them are known to be down; those are treated as ejected, beyond the share if need be
     * @return its index; -1 if all were tried
     */
    synchronized int choose(Object[] group, boolean[] tried, boolean[] down, Pick pick, long now) {
        int[] fit = withoutDemoted(group, updateAndFindFit(group, tried, down, now), now);
        if (fit.length == 0) {
            int[] unfit = untried(tried);
            return unfit.length == 0 ? -1 : pick.of(unfit);
        }
        int choice = pick.of(fit);
        putOnTrial(group, choice, now);
        return choice;
    }

    /**
     * Chooses all fit instances, by the same rules as {@link #choose}. If no instance is fit, chooses all untried
     * instances.
     */
    synchronized int[] chooseAll(Object[] group, boolean[] tried, boolean[] down, long now) {
        int[] fit = updateAndFindFit(group, tried, down, now);
        for (int each : fit) {
            putOnTrial(group, each, now);
        }
        return fit.length > 0 ? fit : untried(tried);
    }

    /**
     * The candidates for first attempts, valid while the {@link #version} stays the same.
     *
     * @param fit their indices; empty if only ejected or down instances are left
     * @param trials the indices that a call must {@link #claim}
     * @param validNanos the time until an ejection or demotion ends; {@link Long#MAX_VALUE} if there is none
     */
    record Snapshot(int[] fit, BitSet trials, long validNanos) {}

    /**
     * Returns the candidates that {@link #choose} would pick from, so that calls can choose without taking the lock.
     * The {@code excluded} instances are treated as tried.
     */
    synchronized Snapshot snapshot(Object[] group, boolean[] excluded, boolean[] down, long now) {
        int[] fit = withoutDemoted(group, updateAndFindFit(group, excluded, down, now), now);
        BitSet trials = new BitSet();
        long validNanos = Long.MAX_VALUE;
        for (int i = 0; !clean && i < group.length; i++) {
            Entry entry = entries.get(group[i]);
            if (entry == null) {
                continue;
            }
            long avoidedNanos = entry.avoidedNanos(now);
            if (avoidedNanos > 0) {
                validNanos = Math.min(validNanos, avoidedNanos);
            }
            // A call must claim the instance if choosing it begins a trial, or makes successes count again.
            boolean beginsTrial = !panics && avoidedNanos <= 0 && entry.isSuspect();
            trials.set(i, beginsTrial || entry.ignoresSuccess);
        }
        return new Snapshot(fit, trials, validNanos);
    }

    /**
     * Claims the trial call of an ejected instance. Returns false if the snapshot that offered the trial is outdated.
     */
    synchronized boolean claim(Object[] group, int index, int snapshotVersion, long now) {
        if (version != snapshotVersion) {
            return false;
        }
        putOnTrial(group, index, now);
        return true;
    }

    /**
     * Returns the untried instances that are neither down nor kept away; in panic mode, all untried ones. First adapts
     * the entries to the group, which may have shrunk, and then decides whether panic mode is active.
     */
    @GuardedBy("this")
    private int[] updateAndFindFit(Object[] group, boolean[] tried, boolean[] down, long now) {
        forgetFormerMembers(group);
        limitExclusions(group, now);
        int[] fit = new int[group.length];
        int count = 0;
        int inUse = 0;
        for (int i = 0; i < group.length; i++) {
            if (!down[i] && !isKeptAway(group[i], now)) {
                inUse++;
                if (!tried[i]) {
                    fit[count++] = i;
                }
            }
        }
        boolean tooFew = settings.panics(inUse, group.length);
        panicUnreported |= tooFew && !panics;
        panics = tooFew;
        return tooFew ? untried(tried) : Arrays.copyOf(fit, count);
    }

    /** Leaves out the demoted instances, unless that leaves none, or fewer than the panic threshold. */
    @GuardedBy("this")
    private int[] withoutDemoted(Object[] group, int[] fit, long now) {
        int[] working = new int[fit.length];
        int count = 0;
        for (int each : fit) {
            Entry entry = entries.get(group[each]);
            if (entry == null || !entry.isDemoted(now)) {
                working[count++] = each;
            }
        }
        boolean noneDemoted = count == fit.length;
        if (count == 0 || noneDemoted || panics || settings.panics(count, group.length)) {
            return fit;
        }
        return Arrays.copyOf(working, count);
    }

    private static int[] untried(boolean[] tried) {
        int[] untried = new int[tried.length];
        int count = 0;
        for (int i = 0; i < tried.length; i++) {
            if (!tried[i]) {
                untried[count++] = i;
            }
        }
        return Arrays.copyOf(untried, count);
    }

    /** Notes that a call has chosen an instance, which begins its trial if it was ejected or demoted. */
    @GuardedBy("this")
    private void putOnTrial(Object[] group, int choice, long now) {
        Entry entry = entries.get(group[choice]);
        if (entry == null) {
            return;
        }
        entry.ignoresSuccess = false;
        if (entry.demoted && !entry.isDemoted(now)) {
            // The demotion has expired. Renew it, so that other calls prefer other instances during this one.
            entry.demotedUntil = now + settings.ejectionNanos();
        }
        invalidateFor(entry);
        if (!panics && entry.ejections > 0) {
            entry.onTrial = true;
            // The trial excludes other calls only if the allowed share has room for that.
            if (countKeptAway(group, now) < settings.share(group.length)) {
                entry.keptAwayUntil = now + settings.ejectionNanos(entry.ejections);
            }
        }
    }

    // ---- Outcomes of calls

    /** Records a success, and returns whether it ends the instance's ejection. */
    synchronized boolean succeeded(Object instance) {
        Entry entry = entries.get(instance);
        if (entry == null || entry.ignoresSuccess) {
            return false;
        }
        entries.remove(instance);
        invalidateFor(entry);
        updateSummaryFlags();
        return entry.ejections > 0;
    }

    /**
     * Records a failure, and returns the resulting ejection, or null if the instance is not ejected.
     *
     * @param askedNanos the delay that the instance has asked for, which limits its ejection; 0 for none
     */
    synchronized @Nullable Ejection failed(Object instance, Object[] group, long now, long askedNanos) {
        Entry entry = findOrAdd(instance, group);
        entry.failures++;
        entry.maxAvoidedNanos = askedNanos > 0 ? askedNanos : Long.MAX_VALUE;
        boolean enough = settings.ejectAfter() > 0 && entry.failures >= settings.ejectAfter();
        return enough ? eject(entry, group, now) : null;
    }

    /**
     * Ejects an instance for a reason other than consecutive failures. Returns null if it is already ejected, or must
     * not be ejected.
     */
    synchronized @Nullable Ejection eject(Object instance, Object[] group, long now) {
        Entry entry = findOrAdd(instance, group);
        Ejection ejection = eject(entry, group, now);
        entry.ignoresSuccess |= ejection != null;
        return ejection;
    }

    /**
     * Ejects an instance. Returns null if it is already ejected, or if the allowed share is used up; it is then demoted
     * instead, unless {@code maxEjectedPercent} is 0.
     */
    @GuardedBy("this")
    private @Nullable Ejection eject(Entry entry, Object[] group, long now) {
        if (entry.keptAway(now) && !entry.onTrial) {
            return null;
        }
        entry.onTrial = false;
        entry.stopKeepingAway(now);
        int away = countKeptAway(group, now);
        if (away >= settings.share(group.length)) {
            entry.demoted = settings.maxEjectedPercent() > 0;
            entry.demotedUntil = now + Math.min(settings.ejectionNanos(), entry.maxAvoidedNanos);
            invalidateFor(entry);
            return null;
        }
        entry.demoted = false;
        invalidate();
        entry.ejections++;
        anyEjected = true;
        long nanos = Math.min(settings.ejectionNanos(entry.ejections), entry.maxAvoidedNanos);
        entry.keptAwayUntil = now + nanos;
        return new Ejection(entry.failures, nanos, group.length - away - 1);
    }

    /** Records that a call ended with neither a success nor a failure of its instance. */
    synchronized void undecided(Object instance, long now) {
        Entry entry = entries.get(instance);
        if (entry != null && entry.onTrial) {
            invalidate();
            entry.onTrial = false;
            entry.stopKeepingAway(now);
        }
    }

    /** Resets the count of an instance's consecutive failures, without deciding a trial. */
    synchronized void responded(Object instance, long now) {
        Entry entry = entries.get(instance);
        if (entry != null && entry.ejections == 0) {
            succeeded(instance);
        } else {
            undecided(instance, now);
        }
    }

    /** Ends the time for which an instance is ejected. Its record stays, so a failed trial ejects it for longer. */
    synchronized void offerTrial(Object instance, long now) {
        Entry entry = entries.get(instance);
        if (entry != null) {
            entry.stopKeepingAway(now);
            invalidateFor(entry);
        }
    }

    // ---- Reporting

    /** Returns true once when panic mode has begun, so that it is reported once. */
    synchronized boolean isNewPanic() {
        boolean began = panicUnreported;
        panicUnreported = false;
        return began;
    }

    /** Returns true for a demoted instance, but only once until its next success. */
    synchronized boolean isNewDemotion(Object instance) {
        Entry entry = entries.get(instance);
        if (entry == null || !entry.demoted || entry.demotionReported) {
            return false;
        }
        entry.demotionReported = true;
        return true;
    }

    /** Returns the state of an instance, for monitoring. */
    synchronized Member view(Object instance, String name, long now) {
        Entry entry = entries.get(instance);
        if (entry == null) {
            return new Member(name, State.IN_USE, 0, 0, 0);
        }
        long leftMillis = entry.keptAway(now) ? (entry.keptAwayUntil - now) / 1_000_000 : 0;
        return new Member(name, entry.state(now), entry.failures, entry.ejections, leftMillis);
    }

    // ---- Bookkeeping of the entries

    @GuardedBy("this")
    private boolean isKeptAway(Object instance, long now) {
        Entry entry = anyEjected ? entries.get(instance) : null;
        return entry != null && entry.keptAway(now);
    }

    @GuardedBy("this")
    private int countKeptAway(Object[] group, long now) {
        int count = 0;
        for (Object each : group) {
            count += isKeptAway(each, now) ? 1 : 0;
        }
        return count;
    }

    /** Ends the ejections that are closest to their end, until no more than the allowed share is kept away. */
    @GuardedBy("this")
    private void limitExclusions(Object[] group, long now) {
        int excess = countKeptAway(group, now) - settings.share(group.length);
        for (int i = 0; i < excess; i++) {
            Entry next = nextToReturn(group, now);
            if (next != null) {
                next.stopKeepingAway(now);
            }
        }
    }

    @GuardedBy("this")
    private @Nullable Entry nextToReturn(Object[] group, long now) {
        Entry next = null;
        for (Object instance : group) {
            Entry each = entries.get(instance);
            if (each != null && each.keptAway(now) && (next == null || each.keptAwayUntil - next.keptAwayUntil < 0)) {
                next = each;
            }
        }
        return next;
    }

    @GuardedBy("this")
    private void forgetFormerMembers(Object[] group) {
        if (!clean && group != verifiedGroup) {
            Set<Object> present = Collections.newSetFromMap(new IdentityHashMap<>(group.length));
            Collections.addAll(present, group);
            entries.keySet().removeIf(each -> !present.contains(each));
            updateSummaryFlags();
            verifiedGroup = group;
        }
    }

    @GuardedBy("this")
    private void updateSummaryFlags() {
        clean = entries.isEmpty();
        anyEjected = anyEjected && entries.values().stream().anyMatch(each -> each.ejections > 0);
    }

    @GuardedBy("this")
    private Entry findOrAdd(Object instance, Object[] group) {
        clean = false;
        // The instance may be missing from the verified group, so the next choice must check again.
        if (group != verifiedGroup) {
            verifiedGroup = null;
        }
        return entries.computeIfAbsent(instance, added -> new Entry());
    }
}
