package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A {@link ChangeTracker} tracks the changes of the parts of one durable object. {@code keep} claims a part: it writes
 * the tracker's id and the part's number into the part's mark, and watches the part until its next write.
 */
class ChangeTrackerTest {
    private static final class Thing implements Marked {
        private long mark;

        @Override
        public long reknit$mark() {
            return mark;
        }

        @Override
        public void reknit$mark(long mark) {
            this.mark = mark;
        }

        /** Writes as woven code does. */
        void write() {
            if (mark < 0) {
                ChangeTracker.written(this);
            }
        }
    }

    private static final class Listening extends ChangeTracker {
        private final List<Object> written = new ArrayList<>();

        @Override
        protected void notified(Marked object) {
            written.add(object);
        }
    }

    private final Listening keeper = new Listening();
    private final Thing thing = new Thing();

    @Test
    void unwatchedObject_reportsNoWrite() {
        thing.write();

        assertThat(keeper.keeps(thing)).isFalse();
        assertThat(keeper.number(thing)).isZero();
        assertThat(keeper.written).isEmpty();
    }

    @Test
    void watchedObject_reportsOnlyTheFirstWriteUntilWatchedAgain() {
        assertThat(keeper.keep(thing, 7)).isTrue();

        thing.write();
        thing.write();

        assertThat(keeper.written).containsExactly(thing);
        assertThat(keeper.number(thing)).isEqualTo(7);

        keeper.keep(thing, 7);
        thing.write();

        assertThat(keeper.written).containsExactly(thing, thing);
    }

    @Test
    void maximumObjectNumber_isAccepted_andTheNextIsRejected() {
        long greatest = (1L << 35) - 1;

        assertThat(keeper.keep(thing, greatest)).isTrue();
        assertThat(keeper.number(thing)).isEqualTo(greatest);
        assertThat(keeper.keep(thing, greatest + 1)).isFalse();
        assertThat(keeper.number(thing)).isEqualTo(greatest);
    }

    @Test
    void idsThatWrapAround_skipLiveTrackersAndIgnoreOldMarks() {
        Listening retired = new Listening();
        retired.keep(thing, 7);
        retired.retire();
        ChangeTracker.LAST.addAndGet(ChangeTracker.TRACKERS - 1);

        Listening successor = new Listening();
        Thing own = new Thing();
        successor.keep(own, 7);
        own.write();

        assertThat(successor.keeps(thing)).as("has the same id").isTrue();
        assertThat(successor.number(thing)).isZero();
        assertThat(successor.number(own)).isEqualTo(7);
        assertThat(successor.written).containsExactly(own);
        assertThat(keeper.written).isEmpty();
    }

    @Test
    void objectOfAnotherTracker_cannotBeClaimedUntilThatTrackerRetires() {
        Listening other = new Listening();
        keeper.keep(thing, 1);

        assertThat(other.keep(thing, 2)).isFalse();
        assertThat(keeper.number(thing)).isEqualTo(1);

        keeper.retire();

        assertThat(other.keep(thing, 2)).isTrue();
        assertThat(keeper.keeps(thing)).isFalse();
    }
}
