package dev.reknit.runtime.circuitbreaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import java.io.Closeable;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

/** A breaker opens between a payment and its receipt, and a refused connection is attached to the rejection. */
@ReknitTest
@SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
class RejectedHalfwayTest {
    private final Bank bank = new Bank();
    private final List<String> charges = new ArrayList<>();
    private Callable<String> firstBank = () -> "";
    private int attempts;

    final List<Provider> providers = List.of(() -> bank.run(firstBank), () -> charge("second"));

    @Redundant(from = "providers")
    Provider provider;

    interface Provider {
        @Idempotent(false)
        @Classify(connectsOnce = true)
        String pay() throws Exception;
    }

    @CircuitBreaker(name = "bank", delay = 60_000)
    static class Bank {
        String run(Callable<String> body) throws Exception {
            return body.call();
        }

        @Retry(abortOn = CircuitBreakerOpenException.class)
        @Classify(connectsOnce = true)
        @Idempotent(false)
        String post(Callable<String> request) throws Exception {
            return request.call();
        }

        @Retry
        String retryingRejections(Callable<String> request) throws Exception {
            return request.call();
        }

        @Retry
        @Classify(connectsOnce = true)
        @Idempotent(false)
        String postRetryingRejections(Callable<String> request) throws Exception {
            return request.call();
        }

        String receipt() {
            return "receipt";
        }
    }

    @Retry(abortOn = CircuitBreakerOpenException.class)
    String withoutBreaker(Callable<String> request) throws Exception {
        return request.call();
    }

    @Test
    void retryHasPaid_isChargedOnce() {
        assertChargedOnce(() -> bank.post(() -> refuseOnceThenPay(bank::receipt)));
    }

    @Test
    void retryWithoutBreakerHasPaid_isChargedOnce() {
        assertChargedOnce(() -> withoutBreaker(() -> refuseOnceThenPay(bank::receipt)));
    }

    @Test
    void retryHasPaidAndLaterOnesAreRejected_isChargedOnce() {
        assertChargedOnce(() -> bank.retryingRejections(() -> refuseOnceThenPay(bank::receipt)));
    }

    @Test
    void allAttemptsOfTheReceiptAreRejected_isChargedOnce() {
        assertChargedOnce(() -> bank.post(() -> refuseOnceThenPay(() -> bank.retryingRejections(() -> "receipt"))));
    }

    @Test
    @SuppressWarnings("try") // The session is only closed.
    void logoutIsRefused_isChargedOnce() {
        assertChargedOnce(() -> {
            try (Closeable session = () -> {
                throw new ConnectException();
            }) {
                return payAndOpenBreaker() + bank.receipt();
            }
        });
    }

    @Test
    void severalRetriesAreRejectedAfterARefusedConnection_poolFailsOver() throws Exception {
        firstBank = () -> bank.postRetryingRejections(() -> {
            openBreaker();
            throw new ConnectException();
        });
        assertThat(provider.pay()).isEqualTo("second");
    }

    @Test
    void receiptIsRefusedAndItsRetryIsRejected_isChargedOnce() {
        Callable<String> receipt = () -> {
            openBreaker();
            throw new ConnectException();
        };
        assertChargedOnce(() -> charge("first") + bank.retryingRejections(receipt));
    }

    private void assertChargedOnce(Callable<String> payment) {
        firstBank = payment;
        assertThatThrownBy(provider::pay).isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(charges).containsExactly("first");
    }

    private String refuseOnceThenPay(Callable<String> receipt) throws Exception {
        if (++attempts == 1) {
            throw new ConnectException();
        }
        return payAndOpenBreaker() + receipt.call();
    }

    private String payAndOpenBreaker() {
        openBreaker();
        return charge("first");
    }

    private static void openBreaker() {
        Reknit.circuitBreakers().named("bank").forEach(each -> each.open());
    }

    private String charge(String by) {
        charges.add(by);
        return by;
    }
}
