package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueuedCallErrorsTest {
    @Test
    void errorAtTheEndOfTheWait_failsTheCall() {
        List<Runnable> timers = new ArrayList<>();
        Permits permits = new Permits(1, 1);
        assertThat(permits.takeQuickly()).isNotEqualTo(StripedPermits.NONE);
        QueuedCall call = new QueuedCall(
                permits,
                (nanos, task) -> {
                    timers.add(task);
                    return () -> {};
                },
                SystemTime.INSTANCE);
        assertThat(permits.enqueue(call, 1)).isTrue();
        call.expireAfter(1, () -> {
            throw new InternalError("injected");
        });

        timers.get(0).run();

        assertThat(call).isCompletedExceptionally();
    }
}
