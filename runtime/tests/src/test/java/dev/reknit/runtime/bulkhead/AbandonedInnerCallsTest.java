package dev.reknit.runtime.bulkhead;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Bulkhead;
import dev.reknit.BulkheadException;
import dev.reknit.Hedge;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Inner calls that go on after their caller has stopped waiting stay within the limit. */
@ReknitTest
@org.junit.jupiter.api.Timeout(60)
class AbandonedInnerCallsTest {
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger attempts = new AtomicInteger();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @Bulkhead(value = 4, name = "x")
    class Client {
        void around(Runnable body) {
            body.run();
        }

        @Timeout(value = 10, mode = TimeoutMode.ABANDON)
        void abandoned() {
            hang();
        }

        @Hedge(delay = 10, mode = TimeoutMode.ABANDON)
        void hedged() {
            if (attempts.incrementAndGet() % 2 == 1) {
                hang();
            }
        }
    }

    @Timeout(value = 10, mode = TimeoutMode.ABANDON)
    void withoutBulkhead(Client client) {
        client.around(this::hang);
    }

    private void hang() {
        requests.incrementAndGet();
        Throwable unused = catchThrowable(() -> Environment.current().clock().sleep(TimeUnit.SECONDS.toNanos(1)));
        release.completeOnTimeout(null, 1, TimeUnit.MINUTES).join();
    }

    @AfterEach
    void endRequests() {
        release.complete(null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct", "throughHelper", "throughTimeout", "hedged"})
    void serverHangs_requestsStayWithinTheLimit(String shape) {
        Client client = new Client();
        Runnable call = switch (shape) {
            case "direct" -> client::abandoned;
            case "throughHelper" -> () -> client.around(client::abandoned);
            case "throughTimeout" -> () -> withoutBulkhead(client);
            default -> client::hedged;
        };
        client.around(() -> {
            for (int i = 0; i < 20; i++) {
                assertThat(catchThrowable(call::run) instanceof BulkheadException)
                        .isEqualTo(i >= 4);
            }
        });
        assertThat(requests).hasValue(4);
    }

    @Bulkhead(value = 1, name = "y", maxWait = 90)
    static class Single {
        void twoCalls(VirtualTime time) throws InterruptedException {
            assertThatThrownBy(() -> takes(150, time)).isInstanceOf(TimeoutException.class);
            takes(0, time);
        }

        @Timeout(value = 100, mode = TimeoutMode.DETACH)
        void takes(int millis, VirtualTime time) throws InterruptedException {
            time.sleep(TimeUnit.MILLISECONDS.toNanos(millis));
        }
    }

    @Test
    void waitingInnerCall_getsTheOuterPermitWhenItIsFree(VirtualTime time) throws InterruptedException {
        new Single().twoCalls(time);
        assertThat(time.now()).hasMillis(150);
    }
}
