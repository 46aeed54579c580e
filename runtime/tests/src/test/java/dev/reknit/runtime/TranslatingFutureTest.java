package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A policy that does not act leaves the exceptions of a library's future as they are. */
@ReknitTest
class TranslatingFutureTest {
    interface Unchecked<V> extends Future<V> {
        @Override
        V get();

        @Override
        V get(long timeout, TimeUnit unit);
    }

    /** Like the futures of some libraries, translates the checked exceptions of {@code get} into an unchecked one. */
    static final class Task extends FutureTask<String> implements Unchecked<String> {
        Task() {
            super(() -> {
                throw new IOException("down");
            });
        }

        @Override
        public String get() {
            return get(1, TimeUnit.MINUTES);
        }

        @Override
        public String get(long timeout, TimeUnit unit) {
            try {
                return super.get(timeout, unit);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new IllegalStateException("translated", e);
            }
        }
    }

    @Retry(retryOn = ArithmeticException.class)
    static Unchecked<String> own(Task task) {
        return task;
    }

    @Retry(retryOn = ArithmeticException.class)
    static Future<String> plain(Task task) {
        return task;
    }

    @Timeout
    static Unchecked<String> limited(Task task) {
        return task;
    }

    private final Task task = new Task();

    @Test
    void finishedFuture_isReturnedItself() {
        task.run();
        assertThat(own(task)).isSameAs(task);
    }

    @Test
    void pendingFuture_translatesTimeoutsInterruptsAndFailures(VirtualTime time) {
        Unchecked<String> guarded = own(task);
        Future<String> plain = plain(task);
        assertThatThrownBy(() -> guarded.get(1, TimeUnit.NANOSECONDS))
                .hasMessage("translated")
                .hasCauseInstanceOf(TimeoutException.class);
        Thread.currentThread().interrupt();
        assertThatThrownBy(guarded::get).hasMessage("translated").hasCauseInstanceOf(InterruptedException.class);
        task.run();
        time.advance(Duration.ofSeconds(1));
        assertThatThrownBy(guarded::get).hasMessage("translated").hasRootCauseMessage("down");
        assertThatThrownBy(plain::get).hasMessage("translated").hasRootCauseMessage("down");
    }

    @Test
    void policyThatActs_throwsItsOwnException(VirtualTime time) {
        Unchecked<String> guarded = limited(task);
        time.advance(Duration.ofSeconds(2));
        assertThatThrownBy(guarded::get).isInstanceOf(dev.reknit.TimeoutException.class);
    }
}
