package dev.reknit.runtime.resilient;

import static dev.reknit.runtime.Guard.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Guard;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Settings and other annotations act on the policies that {@code @Resilient} consists of, its <i>parts</i>, alike in
 * woven methods, guards and clients.
 */
@ReknitTest
class ResilientPartsTest {
    private int attempts;
    private long timeoutMillis;

    @Configured("stock")
    public interface Stock {
        @Resilient
        @Idempotent
        void plain() throws IOException;

        @Resilient(timeout = 5_000)
        @Idempotent
        void timed() throws IOException;

        @Resilient(timeout = 300)
        @Retry(maxRetries = 1)
        @Idempotent
        void replaced() throws IOException;
    }

    private final class Woven implements Stock {
        @Override
        public void plain() throws IOException {
            fail();
        }

        @Override
        public void timed() throws IOException {
            fail();
        }

        @Override
        public void replaced() throws IOException {
            fail();
        }
    }

    private final Stock woven = new Woven();
    private final Stock client = Guard.client(Stock.class, (Stock) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Stock.class}, (proxy, method, arguments) -> fail()));

    @Test
    void noAttributes_presetsApply() {
        assertPlain(5, 5_000);
    }

    @Test
    void defaultsAndNamedConfiguration_replacePresets() {
        Reknit.configuration().set("reknit/defaults/Retry/maxRetries", "2");
        Reknit.configuration().set("reknit/configs/stock/Timeout/value", "2s");
        assertPlain(3, 2_000);
    }

    @Test
    void defaultsOfAnotherLibrary_leavePresets() {
        Reknit.configuration().set("reknit/compatibility", "resilience4j");
        assertPlain(5, 5_000);
    }

    @Test
    void writtenTimeout_yieldsOnlyToAnOverride() {
        Guard guard =
                Guard.of("timed", policy(Resilient.class).with(Resilient::timeout, 5_000), Guard.idempotent(true));
        Reknit.configuration().set("reknit/defaults/Timeout/value", "2s");
        assertEach(5, 5_000, woven::timed, client::timed, () -> guard.call(this::fail));
        Reknit.configuration().set("Timeout/value", "1s");
        assertEach(5, 1_000, woven::timed, client::timed, () -> guard.call(this::fail));
    }

    @Test
    void policyBesideIt_replacesOnlyThatPart() {
        Guard guard = Guard.inOrder(
                "replaced",
                policy(Retry.class).with(Retry::maxRetries, 1),
                policy(Resilient.class).with(Resilient::timeout, 300),
                Guard.idempotent(true));
        assertEach(2, 300, woven::replaced, client::replaced, () -> guard.call(this::fail));
    }

    @Test
    void post_isNotRepeated() {
        assertEach(5, 5_000, () -> send(request("GET")));
        assertEach(1, 5_000, () -> send(request("POST")));
    }

    @Test
    void name_sharesTheBreaker() {
        for (int i = 0; i < 20; i++) {
            assertThatThrownBy(() -> send(request("GET"))).isInstanceOf(IOException.class);
        }
        Guard other =
                Guard.of("other", policy(Resilient.class).with(Resilient::name, "server"), Guard.idempotent(true));
        assertThatThrownBy(() -> other.call(() -> "answer")).isInstanceOf(CircuitBreakerOpenException.class);
    }

    @Resilient(name = "server")
    @Classify(HttpFailures.class)
    Object send(HttpRequest request) throws IOException {
        return fail();
    }

    @Resilient
    <T extends HttpRequest> Object sendAny(T request) throws IOException {
        return fail();
    }

    @Test
    void requestInAGenericParameter_decidesOnRetries() {
        assertEach(5, 5_000, () -> sendAny(request("GET")));
        assertEach(1, 5_000, () -> sendAny(request("POST")));
    }

    private static HttpRequest request(String method) {
        return HttpRequest.newBuilder(URI.create("http://stock.invalid/"))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
    }

    private Object fail() throws IOException {
        attempts++;
        timeoutMillis = Deadline.remaining().orElseThrow().toMillis();
        throw new IOException("reset");
    }

    private void assertPlain(long expectedAttempts, long expectedMillis) {
        Guard guard = Guard.of("plain", policy(Resilient.class), Guard.configured("stock"), Guard.idempotent(true));
        assertEach(expectedAttempts, expectedMillis, woven::plain, client::plain, () -> guard.call(this::fail));
    }

    /** Makes calls that always fail, and checks the number of attempts of each, and the timeout of its last attempt. */
    private void assertEach(long expectedAttempts, long expectedMillis, ThrowingCallable... calls) {
        for (int i = 0; i < calls.length; i++) {
            attempts = 0;
            assertThatThrownBy(calls[i]).isInstanceOf(IOException.class);
            assertThat(List.of((long) attempts, timeoutMillis))
                    .as("call %d", i)
                    .containsExactly(expectedAttempts, expectedMillis);
        }
    }
}
