package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another worker polls a queue while a checkpointed call copies the element that was at the head. */
class RacingPollTest {
    private static final ThreadLocal<Runnable> WHEN_COPIED = ThreadLocal.withInitial(() -> () -> {});

    private final TrackedConcurrentLinkedQueue<Calendar> queue =
            new TrackedConcurrentLinkedQueue<>(List.of(new Due(), new Due()));

    private final List<Calendar> ofOtherWorker = new ArrayList<>();

    /** Runs the task in {@code WHEN_COPIED} once, while it is being copied. */
    private static final class Due extends GregorianCalendar {
        private static final long serialVersionUID = 1;

        Due() {
            setTimeInMillis(0);
        }

        @Override
        public Object clone() {
            Runnable task = WHEN_COPIED.get();
            WHEN_COPIED.remove();
            task.run();
            return super.clone();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void polledElement_returnsUnchanged(long mark) {
        queue.reknit$mark(mark);

        TestScope.rolledBack(() -> pollInARace().setTimeInMillis(1));

        assertThat(queue).extracting(Calendar::getTimeInMillis).containsExactly(0L);
    }

    @Test
    void elementOfTheOtherWorker_keepsItsChange() {
        TestScope.rolledBack(() -> {
            pollInARace();
            TrackedCopyOnWriteArrayListTest.onAnotherThread(
                    () -> ofOtherWorker.get(0).setTimeInMillis(2));
        });

        assertThat(ofOtherWorker).extracting(Calendar::getTimeInMillis).containsExactly(2L);
    }

    private Calendar pollInARace() {
        WHEN_COPIED.set(() -> TrackedCopyOnWriteArrayListTest.onAnotherThread(() -> ofOtherWorker.add(queue.remove())));
        return queue.remove();
    }
}
