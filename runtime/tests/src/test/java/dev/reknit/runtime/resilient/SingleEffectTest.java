package dev.reknit.runtime.resilient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Classify;
import dev.reknit.Idempotent;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Once the body of a method with {@code @Idempotent(false)} has begun, only a declaration permits a repetition. */
@ReknitTest
class SingleEffectTest {
    private final List<String> charges = new ArrayList<>();
    private final Remote remote = new Remote();

    /** Its breaker rejects calls for the first second of each test. */
    @CircuitBreaker(name = "remote", delay = 1_000)
    static class Remote {
        void undeclared(Runnable request) {
            request.run();
        }

        @Idempotent(false)
        void declared(Runnable request) {
            request.run();
        }
    }

    @Retry(delay = 2_000, jitter = 0)
    @Idempotent(false)
    static class Payments {
        void pay(Runnable body) {
            body.run();
        }

        CompletableFuture<?> payLater(Runnable body) {
            return CompletableFuture.runAsync(body, Runnable::run);
        }

        @Classify(connectsOnce = true)
        void payByOneRequest(Runnable body) {
            body.run();
        }

        @RateLimit(1)
        void payWithinLimit(Runnable body) {
            body.run();
        }

        @RateLimit(1)
        CompletableFuture<?> payLaterWithinLimit(Runnable body) {
            return CompletableFuture.runAsync(body, Runnable::run);
        }
    }

    @Retry(delay = 2_000, jitter = 0)
    static void undeclared(Runnable body) {
        body.run();
    }

    interface Provider {
        void pay();

        CompletableFuture<?> payLater();
    }

    /** Has no policy, so that only the pool is declared. */
    record Plain(Runnable body) implements Provider {
        @Override
        public void pay() {
            body.run();
        }

        @Override
        public CompletableFuture<?> payLater() {
            return CompletableFuture.runAsync(body, Runnable::run);
        }
    }

    @RateLimit(1)
    record Limited(Runnable body) implements Provider {
        @Override
        public void pay() {
            body.run();
        }

        @Override
        public CompletableFuture<?> payLater() {
            return CompletableFuture.runAsync(body, Runnable::run);
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
    static class Providers {
        final List<Provider> all;

        @Redundant(from = "all")
        @Idempotent(false)
        Provider pool;

        Providers(Provider... all) {
            this.all = List.of(all);
        }
    }

    @BeforeEach
    void openBreaker() {
        remote.undeclared(() -> {});
        Reknit.circuitBreakers().named("remote").forEach(each -> each.open());
    }

    private Runnable charge(String by) {
        return () -> charges.add(by);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void mailAfterTheChargeIsRejected_nothingChargesAgain(boolean isMailDeclared, VirtualTime time) {
        Runnable body = () -> {
            charges.add("card");
            if (isMailDeclared) {
                remote.declared(() -> {});
            } else {
                remote.undeclared(() -> {});
            }
        };
        Provider pool = new Providers(new Plain(body), new Plain(body::run)).pool;
        List<Runnable> calls = List.of(
                () -> new Payments().pay(body),
                () -> new Payments().payLater(body).join(),
                () -> undeclared(() -> new Payments().pay(body)),
                pool::pay,
                () -> pool.payLater().join());

        for (Runnable each : calls) {
            charges.clear();
            assertThatThrownBy(each::run).hasStackTraceContaining(CircuitBreakerOpenException.class.getName());
            assertThat(charges).hasSize(1);
        }
        assertThat(time.now()).isZero();
    }

    @Test
    void ownLimitRejects_laterAttemptCharges(VirtualTime time) throws Exception {
        for (int i = 0; i < 2; i++) {
            new Payments().payWithinLimit(charge("blocking"));
        }
        for (int i = 0; i < 2; i++) {
            time.await(new Payments().payLaterWithinLimit(charge("later")));
        }
        assertThat(charges).containsExactly("blocking", "blocking", "later", "later");
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void methodDelegatesToADeclaredOne_laterAttemptCharges(boolean isDeclaredItself) {
        Runnable delegate = () -> remote.declared(charge("card"));
        if (isDeclaredItself) {
            new Payments().payByOneRequest(delegate);
        } else {
            undeclared(delegate);
        }
        assertThat(charges).hasSize(1);
    }

    @Test
    void delegationIsNotDeclared_logNamesTheAttribute(RecordedEvents events) {
        assertThatThrownBy(() -> new Payments().pay(() -> remote.declared(charge("card"))))
                .isInstanceOf(CircuitBreakerOpenException.class);

        assertThat(charges).isEmpty();
        assertThat(events.valuesOf(RuntimeCode.REPEAT_WITHHELD).get("fix"))
                .asString()
                .contains("Classify.connectsOnce");
    }

    @Test
    void limitOfAMemberRejects_poolFailsOver() {
        Provider pool = new Providers(new Limited(charge("first")), new Plain(charge("second"))).pool;

        pool.pay();
        pool.pay();
        pool.payLater().join();
        pool.payLater().join();

        assertThat(charges).containsExactly("first", "second", "first", "second");
    }

    @Test
    void limitsOfAllMembersReject_enclosingRetryCharges() {
        Provider pool = new Providers(new Limited(charge("first")), new Limited(charge("second"))).pool;
        pool.pay();

        undeclared(pool::pay);

        assertThat(charges).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void memberChargesAndThenCallsALimitedOne_poolDoesNotFailOver(boolean isOfSameClass) {
        Limited receipt = new Limited(() -> {});
        Runnable body = () -> {
            charges.add("first");
            receipt.pay();
            receipt.pay();
        };
        Provider pool =
                new Providers(isOfSameClass ? new Limited(body) : new Plain(body), new Plain(charge("second"))).pool;

        assertThatThrownBy(pool::pay).hasStackTraceContaining("RateLimitException");

        assertThat(charges).containsExactly("first");
    }

    interface Gateway {
        @Idempotent(false)
        void pay() throws IOException;
    }

    /** Has only the declaration of its interface. */
    record Bank(List<String> charges, @Nullable IOException failure) implements Gateway {
        @Override
        public void pay() throws IOException {
            if (!(failure instanceof ConnectException)) {
                charges.add(failure == null ? "paid" : "lost");
            }
            if (failure != null) {
                throw failure;
            }
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
    static class Banks {
        final List<Gateway> all;

        @Redundant(from = "all")
        @Classify(connectsOnce = true)
        Gateway pool;

        Banks(Gateway... all) {
            this.all = List.of(all);
        }
    }

    @Retry
    static void checkOut(Gateway gateway) throws IOException {
        gateway.pay();
        throw new IOException("receipt not sent");
    }

    @Test
    void onlyTheInterfaceIsDeclared_enclosingRetryDoesNotChargeAgain() {
        assertThatThrownBy(() -> checkOut(new Bank(charges, null))).hasMessage("receipt not sent");
        assertThat(charges).containsExactly("paid");
    }

    @Test
    void lambdaOfADeclaredInterface_takesEffectOnce() {
        assertThatThrownBy(() -> checkOut(() -> charges.add("paid"))).hasMessage("receipt not sent");
        assertThat(charges).containsExactly("paid");
    }

    @Test
    void poolOfLambdas_failsOverAfterARefusedConnection() throws IOException {
        Gateway refusing = () -> {
            throw new ConnectException();
        };
        new Banks(refusing, () -> charges.add("paid")).pool.pay();
        assertThat(charges).containsExactly("paid");
    }

    @Idempotent(false)
    record Till(List<String> charges) {
        void pay() {
            charges.add("paid");
        }

        static void refund(List<String> charges) {
            charges.add("refunded");
        }
    }

    @Test
    void onlyTheClassIsDeclared_itsMethodsTakeEffectOnce() {
        Till till = new Till(charges);
        for (Runnable each : List.<Runnable>of(till::pay, () -> Till.refund(charges), () -> charges.add("" + till))) {
            assertThatThrownBy(() -> undeclared(() -> {
                        each.run();
                        throw new IllegalStateException("receipt not sent");
                    }))
                    .hasMessage("receipt not sent");
        }
        // The method toString is exempt.
        assertThat(charges).hasSize(6).startsWith("paid", "refunded");
    }

    @Test
    void poolDeclaresTheSingleRequestOfItsMembers_failsOverOnlyAfterARefusedConnection() throws IOException {
        Bank healthy = new Bank(charges, null);
        new Banks(new Bank(charges, new ConnectException()), healthy).pool.pay();
        assertThatThrownBy(new Banks(new Bank(charges, new IOException("reset")), healthy).pool::pay)
                .hasMessage("reset");

        assertThat(charges).containsExactly("paid", "lost");
    }

    static final class Refusing implements Callable<String> {
        @Override
        @Idempotent(false)
        @Classify(connectsOnce = true)
        public String call() throws ConnectException {
            throw new ConnectException();
        }
    }

    @SuppressWarnings("NullAway.Init") // The weaver assigns the pool.
    static class Tasks {
        final List<Callable<String>> all = List.of(new Refusing(), () -> "second");

        @Redundant(from = "all")
        @Idempotent
        Callable<String> pool;
    }

    @Test
    void memberDeclaresItsSingleRequest_poolFailsOverAfterARefusedConnection() throws Exception {
        assertThat(new Tasks().pool.call()).isEqualTo("second");
    }
}
