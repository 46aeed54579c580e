package it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.runtime.durable.Checkpoints;
import org.junit.jupiter.api.Test;

class CountingTest {
    @Checkpointed
    static class Counter {
        private int count;

        @Journaled
        int add(int more) {
            count += more;
            return count;
        }
    }

    @Test
    void durableObjectOfATest_isSavedAndRecovered() {
        assertEquals("it", Counter.class.getModule().getName());
        Counter counter = new Counter();
        int counted = counter.add(new Flaky().attempts());
        Checkpoints.release(counter);
        assertEquals(counted + 1, new Counter().add(1));
    }
}
