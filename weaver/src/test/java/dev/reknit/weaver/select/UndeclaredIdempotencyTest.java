package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.CircuitBreaker;
import dev.reknit.Classifier;
import dev.reknit.Classify;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Probe;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Strategy;
import dev.reknit.Workflow;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.classify.GrpcFailures;
import dev.reknit.runtime.classify.HttpFailures;
import dev.reknit.runtime.classify.SqlFailures;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.HttpURLConnection;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.annotation.Async;

/** The build asks for {@code @Idempotent} where a policy may repeat an effect that the runtime cannot see. */
@SuppressWarnings({"NullAway", "UnusedVariable", "FutureReturnValueIgnored"})
class UndeclaredIdempotencyTest {
    @Classify(HttpFailures.class)
    @CircuitBreaker
    static class Client {
        void undeclared() {}

        List<HttpResponse<String>> several() {
            return null;
        }

        @Idempotent
        void get() {}

        @Idempotent(false)
        void post() {}

        void byArgument(HttpRequest request) {}

        HttpResponse<String> byResult() {
            return null;
        }

        CompletableFuture<HttpResponse<String>> byStage() {
            return null;
        }

        @Classify(SqlFailures.class)
        void query() {}
    }

    interface Api {
        void list();

        @Idempotent(false)
        void order();

        void send(HttpRequest request);

        @Probe
        boolean isUp();
    }

    static class Pools {
        List<Api> members;
        List<Callable<String>> tasks;

        @Redundant(from = "members")
        @Classify(HttpFailures.class)
        Api undeclared;

        @Redundant(from = "members")
        @Classify(HttpFailures.class)
        @Idempotent
        Api declared;

        @Redundant(from = "tasks")
        @Classify(HttpFailures.class)
        Callable<String> ofPlatform;

        @Redundant(from = "members")
        Api byDefault;
    }

    static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }

    /** Returns the members with an error, after checking that each error names the remedy. */
    static List<String> refused(Class<?> type) {
        List<Problem> errors = problems(type).stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .toList();
        assertThat(errors)
                .allMatch(each ->
                        each.message().matches(".*; add (to the field, or to each such method, )?@Idempotent.*"));
        return errors.stream()
                .map(each -> each.member().replaceFirst("\\(.*", ""))
                .toList();
    }

    @Retry
    @Classify(HttpFailures.class)
    static class Classified {
        Callable<HttpResponse<String>> client;

        void hidden() throws Exception {
            client.call();
        }

        HttpResponse<String> onlyInResult() throws Exception {
            return client.call();
        }

        void byArgument(HttpRequest request) throws Exception {
            client.call();
        }

        @Idempotent(false)
        void declared() throws Exception {
            client.call();
        }

        Object getter() {
            return client;
        }
    }

    @Test
    void httpClassifier_needsARequestOrADeclaration_onlyIfAPolicyRepeats() {
        assertThat(refused(Classified.class)).containsExactly("hidden", "onlyInResult");
        assertThat(refused(Client.class)).isEmpty();
    }

    static class Transport {
        HttpClient http;

        Object send() {
            return http.sendAsync(null, null);
        }

        @Idempotent
        Object declared() {
            return send();
        }

        @Resilient
        Object guarded(HttpRequest request) {
            return send();
        }
    }

    static class SubTransport extends Transport {}

    static class ByKey implements Classifier {
        @Override
        public boolean isIdempotent(Method method, List<Object> arguments) {
            return !arguments.isEmpty();
        }
    }

    @Resilient
    static class Presets {
        SubTransport transport;

        int direct(HttpURLConnection connection) throws IOException {
            return connection.getResponseCode();
        }

        Object byLambdaAndOtherClass() {
            return Optional.of(transport).map(each -> each.send());
        }

        @Classify(causes = true)
        Object withoutAClassifier() {
            return transport.send();
        }

        CompletableFuture<HttpResponse<String>> byResponse(Supplier<CompletableFuture<HttpResponse<String>>> client) {
            return client.get();
        }

        Object byArgument(HttpRequest request) {
            return transport.send();
        }

        @Idempotent(false)
        Object declared() {
            return transport.send();
        }

        @Classify(ByKey.class)
        Object decidedByItsClassifier() {
            return transport.send();
        }

        Object ofDeclaredCalls() {
            return List.of(transport.declared(), transport.guarded(null));
        }

        int withoutHttp(int[] all) {
            return all.clone().length;
        }

        Transport getter() {
            return transport;
        }

        @Override
        public String toString() {
            return transport.toString();
        }
    }

    static class PlainRetry {
        @Retry
        Object send(Transport transport) {
            return transport.send();
        }
    }

    @Test
    void resilient_needsADeclarationUnlessItShowsARequest() {
        assertThat(refused(Presets.class))
                .containsExactly(
                        "direct",
                        "byLambdaAndOtherClass",
                        "withoutAClassifier",
                        "byResponse",
                        "ofDeclaredCalls",
                        "withoutHttp");
        assertThat(refused(PlainRetry.class)).isEmpty();
    }

    static class Member implements Runnable {
        @Override
        public void run() {
            new Transport().send();
        }
    }

    static class HttpPools {
        List<Member> members;
        List<Callable<Object>> lambdas = List.of(() -> new Transport().send());
        List<Api> unknown;

        @Redundant(from = "members")
        Runnable ofClasses;

        @Redundant(from = "lambdas")
        Callable<Object> ofLambdas;

        @Redundant(from = "members")
        @Idempotent(false)
        Runnable declared;

        @Redundant(from = "unknown")
        Api withoutHttp;

        @Redundant(from = "lambdas", strategy = Strategy.VOTE)
        Callable<Object> vote;
    }

    @Test
    void pool_isRefusedWithItsUndeclaredMethods() {
        assertThat(refused(Pools.class)).containsExactly("undeclared", "ofPlatform", "byDefault");
        assertThat(problems(Pools.class).get(0).message()).contains("a call of list() that");
        assertThat(refused(HttpPools.class)).containsExactly("ofClasses", "ofLambdas", "withoutHttp");
    }

    static class Payments {
        @Idempotent(false)
        void charge() {}

        CompletableFuture<Void> chargeLater() {
            return CompletableFuture.runAsync(this::charge);
        }
    }

    record Charge(Payments payments) implements Runnable {
        @Override
        public void run() {
            payments.charge();
        }
    }

    @Retry
    static class Checkout {
        Payments payments;

        void byAnotherClass() {
            payments.chargeLater().join();
        }

        void byATask(ExecutorService executor) {
            executor.submit(new Charge(payments));
        }

        void byAnArgument() {
            elsewhere(payments::charge);
        }

        @Idempotent(false)
        void declared() {
            elsewhere(payments::charge);
        }

        void afterOtherWork() {
            elsewhere(() -> {});
            payments.charge();
        }

        void byALambdaOnThisThread() {
            List.of(1).forEach(each -> payments.charge());
        }

        private static void elsewhere(Runnable task) {
            new Thread(task).start();
        }
    }

    @Test
    void effectOnAnotherThread_needsADeclaration() {
        assertThat(refused(Checkout.class)).containsExactly("byAnotherClass", "byATask", "byAnArgument");
    }

    static class Mailer {
        @Async
        @Idempotent(false)
        void send() {}

        @Async
        void log() {}
    }

    static class Steps {
        Mailer mailer;
        Payments payments;
        ExecutorService executor;

        @Step
        void onOwnExecutor() throws Exception {
            executor.submit(() -> payments.charge()).get();
        }

        @Step(undo = "refund")
        void onOwnThread() {
            payments.charge();
        }

        void refund(boolean hasReturned) {
            payments.chargeLater().join();
        }

        @Step
        @Idempotent(false)
        void declared() {
            executor.submit(new Charge(payments));
        }

        @Step
        @Idempotent
        void withStepKey() {
            executor.submit(new Charge(payments));
        }

        @Step
        void throughADeclaredMethod() {
            chargeElsewhere();
        }

        @Idempotent(false)
        void chargeElsewhere() {
            executor.submit(new Charge(payments));
        }

        @Step
        void throughSpring() {
            mailer.send();
        }

        @Step
        void withOtherTasks() {
            executor.submit(() -> {});
            mailer.log();
        }

        @Step
        void startingARun() {
            executor.submit(this::body);
        }

        @Workflow
        void body() {
            declared();
            withStepKey();
        }
    }

    static class Body {
        @Workflow
        void order() {
            CompletableFuture.runAsync(Body::charge).join();
        }

        @Idempotent(false)
        static void charge() {}
    }

    @Test
    void effectOfAStepOnAnotherThread_needsADeclaration() {
        assertThat(refused(Steps.class)).containsExactly("onOwnExecutor", "refund", "throughSpring");
    }

    @Test
    void effectOfABodyOnAnotherThread_needsAStep() {
        assertThat(problems(Body.class))
                .filteredOn(each -> each.severity() == Problem.Severity.ERROR)
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("Body.charge", "call it in a @Step with @Idempotent(false)");
    }

    @Classify(SqlFailures.class)
    static class Orders {
        List<Api> members;

        @Redundant(from = "members")
        Api pool;

        @Retry
        void place() {}

        @Hedge
        @Classify(GrpcFailures.class)
        void quote() {}

        @Retry
        @Idempotent(false)
        void declared() {}

        @Retry(maxRetries = 0)
        @CircuitBreaker
        void notRepeated() {}
    }

    @Test
    void sqlAndGrpcCalls_needADeclarationIfAPolicyRepeatsThem() {
        assertThat(refused(Orders.class)).containsExactlyInAnyOrder("place", "quote", "pool");
        assertThat(problems(Orders.class))
                .filteredOn(each -> each.member().equals("place()"))
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .contains("connectsOnce = true");
    }

    @Retry
    static class HiddenEffects {
        List<Callable<String>> members;
        Transport transport;

        @Redundant(from = "members")
        @Idempotent(false)
        Callable<String> pool;

        void poolElsewhere(ExecutorService executor) {
            executor.submit(pool::call);
        }

        void requestElsewhere(ExecutorService executor, HttpRequest request) {
            executor.submit(() -> transport.guarded(request));
        }

        void poolHere() throws Exception {
            pool.call();
        }
    }

    @Test
    void poolOrGuardedRequestOnAnotherThread_needsADeclaration() {
        assertThat(refused(HiddenEffects.class)).containsExactly("poolElsewhere", "requestElsewhere");
    }
}
