package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.testkit.RecordedEvents;
import org.junit.jupiter.api.Test;

/**
 * A mark is the field of a tracked object that names its change tracker. A mark that reflection
 * has copied decodes to random bits, which may name a tracker that once existed. A write to such an object must not be
 * reported as a lost change.
 */
class CopiedMarkTest {
    private static final long UNUSED_NUMBER_BIT = 1L << 34;

    private static final class Part implements Marked {
        private long mark;

        @Override
        public long reknit$mark() {
            return mark;
        }

        @Override
        public void reknit$mark(long mark) {
            this.mark = mark;
        }
    }

    @Test
    void markWithAnUnassignedNumber_isNotReportedAsOrphaned() {
        ChangeTracker tracker = new ChangeTracker() {
            @Override
            protected void notified(Marked object) {}
        };
        Part part = new Part();
        assertThat(tracker.keep(part, 1)).isTrue();
        tracker.retire();
        long issued = part.mark;
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        RecordedEvents events = new RecordedEvents();
        environment.add(events);

        try (Environment.Binding bound = environment.bind()) {
            part.mark = issued ^ UNUSED_NUMBER_BIT;
            ChangeTracker.written(part);
            assertThat(events.withCode(StoreCode.CHANGE_AFTER_COLLECTION)).isEmpty();

            part.mark = issued;
            ChangeTracker.written(part);
            assertThat(events.withCode(StoreCode.CHANGE_AFTER_COLLECTION)).hasSize(1);
        }
    }
}
