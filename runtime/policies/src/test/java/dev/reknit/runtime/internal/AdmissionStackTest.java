package dev.reknit.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/**
 * Each thread has its own stack of the attempts that breakers and bulkheads have admitted, even if thread ids map to
 * the same slot of the lookup table.
 */
class AdmissionStackTest {
    /** Runs a task on a thread that wants the same slot as all other such threads. */
    private static <T> T inOneSlot(Callable<T> task) throws Exception {
        FutureTask<T> result = new FutureTask<>(task);
        Thread thread = new Thread(result) {
            @Override
            public long getId() {
                return 1023;
            }
        };
        thread.start();
        thread.join();
        return result.get();
    }

    /** Enters enough attempts to grow the stack, and leaves them after a task. */
    private static <T> T within(List<Long> ids, Callable<T> task) throws Exception {
        for (int i = 0; i < 20; i++) {
            ids.add(AdmissionStack.newId(true));
            AdmissionStack.push(AdmissionStack.ofThread(), ids.get(i));
        }
        T result = task.call();
        for (int i = ids.size() - 1; i >= 0; i--) {
            assertThat(isWithin(ids.get(i))).isTrue();
            assertThat(AdmissionStack.pop(ids.get(i))).isTrue();
            assertThat(isWithin(ids.get(i))).isFalse();
        }
        return result;
    }

    private static boolean isWithin(long id) {
        return AdmissionStack.contains(AdmissionStack.ofThread(), id);
    }

    @Test
    void threadsThatWantOneSlot_haveTheirOwnStacks() throws Exception {
        for (int round = 0; round < 2; round++) {
            List<Long> outer = new ArrayList<>();
            Callable<Boolean> seesOuter = () -> outer.stream().anyMatch(AdmissionStackTest::isWithin);

            assertThat(inOneSlot(() -> within(outer, () -> inOneSlot(() -> within(new ArrayList<>(), seesOuter)))))
                    .isFalse();
        }
    }
}
