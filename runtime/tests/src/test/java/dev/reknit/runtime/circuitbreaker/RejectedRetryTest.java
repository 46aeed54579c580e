package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Verdict;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A pool member's breaker opens while an inner call waits for its retry, and rejects that retry. */
@ReknitTest
@SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
class RejectedRetryTest {
    private final Bank bank = new Bank();
    private final List<String> charges = new ArrayList<>();
    private Callable<String> firstBank = () -> "";

    final List<Provider> providers = List.of(() -> bank.run(firstBank), () -> charge("second"));

    @Redundant(from = "providers")
    Provider provider;

    interface Provider {
        @Idempotent(false)
        @Classify(value = Throttling.class, connectsOnce = true)
        String pay() throws Exception;
    }

    static class Throttled extends IOException {
        private static final long serialVersionUID = 1L;
    }

    static class Throttling implements Classifier {
        @Override
        public @Nullable Verdict classify(Throwable failure) {
            return failure instanceof Throttled ? Verdict.NOT_EXECUTED : null;
        }
    }

    @CircuitBreaker(name = "bank", delay = 60_000)
    static class Bank {
        String run(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(delay = 300, abortOn = CircuitBreakerOpenException.class)
        @Classify(value = Throttling.class, connectsOnce = true)
        @Idempotent(false)
        String post(Callable<String> request) throws Exception {
            return request.call();
        }

        @Retry(delay = 300, abortOn = CircuitBreakerOpenException.class)
        String get(Callable<String> request) throws Exception {
            return request.call();
        }
    }

    @Test
    void connectionWasRefused_poolFailsOver() throws Exception {
        firstBank = () -> bank.post(() -> openBreakerAndThrow(new ConnectException()));
        assertThat(provider.pay()).isEqualTo("second");
        assertThat(charges).containsExactly("second");
    }

    @Test
    void requestWasThrottled_poolFailsOver() throws Exception {
        firstBank = () -> bank.post(() -> openBreakerAndThrow(new Throttled()));
        assertThat(provider.pay()).isEqualTo("second");
        assertThat(charges).containsExactly("second");
    }

    @Test
    void requestMayHaveBeenExecuted_isChargedOnce() {
        firstBank = () -> bank.get(() -> {
            charge("first");
            return openBreakerAndThrow(new SocketTimeoutException("Read timed out"));
        });
        assertChargedOnlyByFirstBank();
    }

    @Test
    void paymentSucceededAndReceiptWasRefused_isChargedOnce() {
        firstBank =
                () -> bank.post(() -> charge("first")) + bank.get(() -> openBreakerAndThrow(new ConnectException()));
        assertChargedOnlyByFirstBank();
    }

    /** The inner call is not declared, so its refused connection may follow a request. */
    @Test
    void refusedConnectionProvesNothing_isChargedOnce() {
        firstBank = () -> bank.get(() -> {
            charge("first");
            return openBreakerAndThrow(new ConnectException());
        });
        assertChargedOnlyByFirstBank();
    }

    private void assertChargedOnlyByFirstBank() {
        assertThatThrownBy(provider::pay).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(charges).containsExactly("first");
    }

    private String charge(String by) {
        charges.add(by);
        return by;
    }

    private static String openBreakerAndThrow(IOException failure) throws IOException {
        Reknit.circuitBreakers().named("bank").forEach(each -> each.open());
        throw failure;
    }
}
