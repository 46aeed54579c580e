package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Atomic;
import dev.reknit.LockTimeoutException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Arguments that are not durable. */
@Timeout(60)
class AtomicArgumentsTest {
    static final class Closed {
        private int count;
    }

    static final class Open {
        public int count;
    }

    @Atomic(lockTimeout = 10, lockTimeoutUnit = ChronoUnit.MILLIS)
    static void count(Closed closed, Open open, Runnable then) {
        closed.count++;
        open.count++;
        then.run();
    }

    @Atomic(arguments = true)
    static void addAndFail(List<String> list, AtomicInteger number) {
        list.add("b");
        number.set(1);
        fail();
    }

    private static void fail() {
        throw new IllegalStateException("as it was meant");
    }

    @Test
    void wovenArguments_areLockedAndRestored() {
        Closed closed = new Closed();
        Open open = new Open();
        assertThatThrownBy(() -> count(closed, open, () -> {
                    assertWaits(() -> count(closed, new Open(), () -> {}));
                    assertWaits(() -> count(new Closed(), open, () -> {}));
                    fail();
                }))
                .hasMessage("as it was meant");
        assertThat(List.of(closed.count, open.count)).containsExactly(0, 0);
    }

    private static void assertWaits(Runnable call) {
        assertThatThrownBy(() -> CompletableFuture.runAsync(call, task -> new Thread(task).start())
                        .join())
                .hasCauseInstanceOf(LockTimeoutException.class);
    }

    @Test
    void otherArguments_areRestoredOnRequest() {
        List<String> list = Stream.of("a").collect(Collectors.toList());
        AtomicInteger number = new AtomicInteger();
        assertThatThrownBy(() -> addAndFail(list, number)).hasMessage("as it was meant");
        assertThat(list).containsExactly("a");
        assertThat(number).hasValue(0);
    }
}
