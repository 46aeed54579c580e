package dev.reknit.scenarios.durable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.scenarios.OwnWeaver;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@BeforeLoading(BeforeLoading.DURABLE)
@OwnWeaver(OwnWeaver.DURABLE)
class ThreadSafeCollectionsTest {
    /** A call that copies a collection of half this size is reported. */
    private static final int SIZE = 20_010;

    @Test
    void synchronizedMapAndKeySet_areTracked_alsoAfterRecovery(@TempDir Path folder) {
        for (int start = 0; start < 2; start++) {
            Run run = Run.in(folder);
            try {
                Visitors visitors = new Visitors();
                visitors.arrive(SIZE, start == 0 ? SIZE : 0);
                visitors.arrive(start, 1);
                visitors.leave(SIZE + start, false);
                assertThatThrownBy(() -> visitors.leave(SIZE + 5, true)).hasMessage("refused");

                assertThat(visitors).hasToString(SIZE + " " + SIZE + " " + SIZE);
                assertThat(run.events(Event.StateCopied.class)).isEmpty();
                assertThat(run.events(StoreEvent.Noticed.class)).isEmpty();
            } finally {
                run.end(End.KILLED);
            }
        }
    }
}
