package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(50)
class WaitersTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void threadWokenEarly_waitsForTheOutcome(boolean becomesSafe) throws Exception {
        Waiters waiters = new Waiters(0, () -> false);
        FutureTask<Boolean> outcome = new FutureTask<>(() -> waiters.await(1));
        Thread thread = new Thread(outcome);
        thread.start();
        for (int i = 0; i < 1_000; i++) {
            while (LockSupport.getBlocker(thread) != waiters && !outcome.isDone()) {
                Thread.onSpinWait();
            }
            waiters.soonUpTo(1);
        }
        assertThat(outcome).isNotDone();

        if (becomesSafe) {
            waiters.durableUpTo(1);
        } else {
            waiters.end();
        }
        assertThat(outcome.get()).isEqualTo(becomesSafe);
    }
}
