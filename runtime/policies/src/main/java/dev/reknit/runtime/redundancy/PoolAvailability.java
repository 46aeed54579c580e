package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.metrics.AvailabilityHistory;
import dev.reknit.runtime.metrics.MemberMeters;
import dev.reknit.runtime.metrics.MeterSet;
import dev.reknit.runtime.metrics.Outages;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain AvailabilityHistory availability histories} of a redundant field and of its instances, summed by name
 * over all objects of the class. The totals survive the objects, and instances that leave and come back. Thread-safe.
 */
final class PoolAvailability {
    /** The maximum number of departed instances that are remembered. */
    private static final int MAX_ABSENT = 100;

    private final Environment environment;
    private final Map<String, Subject> subjects = new LinkedHashMap<>();
    private final Set<String> absent = new LinkedHashSet<>();
    private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

    /**
     * One availability history, which contributes to the totals until it is ended or its group is garbage collected.
     */
    final class Line extends WeakReference<Object> {
        private final Subject subject;
        private final AvailabilityHistory availability;
        private volatile boolean shown;

        private Line(Object group, Subject subject, AvailabilityHistory availability) {
            super(group, collected);
            this.subject = subject;
            this.availability = availability;
        }

        /** Returns the meters that all members with this name share, and creates them if necessary. */
        MemberMeters memberMeters(String pool, String member) {
            synchronized (PoolAvailability.this) {
                if (subject.calls == null) {
                    subject.calls =
                            new MemberMeters(environment.metrics(), pool, member, environment.clock()::nanoTime);
                }
                return subject.calls;
            }
        }

        /**
         * Publishes the meters to which this history contributes. Must not be called under a lock, because exporters
         * are notified.
         */
        void publishMeters() {
            if (!shown) {
                shown = true;
                environment.metrics().show(subject.meters);
            }
        }

        void end() {
            PoolAvailability.this.end(this);
        }
    }

    private final class Subject {
        private final MeterSet meters;
        private final Set<Line> lines = new HashSet<>();
        private AvailabilityHistory.Tally ended = AvailabilityHistory.Tally.NONE;

        /** Null for a whole pool, and until a call of the member is counted. */
        private @Nullable MemberMeters calls;

        Subject(String name) {
            meters = new MeterSet(environment.metrics(), name);
            Outages.show(meters, () -> seen(name, environment.clock().nanoTime(), AvailabilityHistory.EVER));
        }
    }

    PoolAvailability(Environment environment) {
        this.environment = environment;
    }

    /** Adds a group's availability history to the totals that are kept under the given name. */
    synchronized Line add(String name, Object group, AvailabilityHistory availability) {
        sweep();
        absent.remove(name);
        Line line = new Line(group, subjects.computeIfAbsent(name, Subject::new), availability);
        line.subject.lines.add(line);
        return line;
    }

    private void sweep() {
        for (Object each = collected.poll(); each != null; each = collected.poll()) {
            end((Line) each);
        }
    }

    private synchronized void end(Line line) {
        Subject subject = line.subject;
        if (!subject.lines.remove(line)) {
            return;
        }
        subject.ended =
                subject.ended.plus(line.availability.seen(environment.clock().nanoTime(), AvailabilityHistory.EVER));
        if (subject.lines.isEmpty() && absent.add(subject.meters.subject()) && absent.size() > MAX_ABSENT) {
            String oldest = absent.iterator().next();
            absent.remove(oldest);
            subjects.remove(oldest);
        }
    }

    /** As {@link AvailabilityHistory#seen}. A finite window includes only the lines that have not ended. */
    synchronized AvailabilityHistory.Tally seen(String name, long now, long windowNanos) {
        sweep();
        Subject subject = subjects.get(name);
        if (subject == null) {
            return AvailabilityHistory.Tally.NONE;
        }
        return subject.lines.stream()
                .map(each -> each.availability.seen(now, windowNanos))
                .reduce(
                        windowNanos == AvailabilityHistory.EVER ? subject.ended : AvailabilityHistory.Tally.NONE,
                        AvailabilityHistory.Tally::plus);
    }
}
