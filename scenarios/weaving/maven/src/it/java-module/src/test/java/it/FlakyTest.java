package it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.reknit.runtime.durable.Checkpoints;
import org.junit.jupiter.api.Test;

class FlakyTest {
    @Test
    void failedAttempts_areMadeAgain() {
        assertEquals("it", Flaky.class.getModule().getName());
        assertEquals(3, new Flaky().attempts());
    }

    @Test
    void durableObject_isSavedAndRecovered() {
        Counter counter = new Counter();
        int counted = counter.next();
        Checkpoints.checkpoint(counter);
        Checkpoints.release(counter);
        assertEquals(counted + 1, new Counter().next());
    }
}
