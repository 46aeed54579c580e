package dev.reknit.microprofile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Deadline;
import dev.reknit.runtime.Environment;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.InterceptionFactory;
import jakarta.inject.Inject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.ExecutionContext;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.FallbackHandler;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.jboss.weld.environment.se.WeldContainer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Calls on Weld, mainly in cases that the TCK does not cover. */
@org.junit.jupiter.api.Timeout(120)
class CallsTest {
    private static WeldContainer container;

    @BeforeAll
    static void start() {
        container = Containers.start(
                Map.of(),
                Service.class,
                Stereotyped.class,
                Worker.class,
                Request.class,
                Scoped.class,
                Clients.class,
                Names.class);
    }

    @AfterAll
    static void stop() {
        container.close();
    }

    private static <T> T bean(Class<T> type) {
        return container.select(type).get();
    }

    /** Fails once, then returns the number of attempts. */
    private static Callable<Object> failingOnce(Exception failure) {
        AtomicInteger attempts = new AtomicInteger();
        return () -> {
            if (attempts.incrementAndGet() == 1) {
                throw failure;
            }
            return attempts.get();
        };
    }

    static class Service implements Serializable {
        @Retry(jitter = 0)
        Object retried(Callable<?> body) throws Exception {
            return body.call();
        }

        @Bulkhead(1)
        @Fallback(fallbackMethod = "busy", applyOn = BulkheadException.class)
        <T> Object limited(Callable<T> body) throws Exception {
            return body.call();
        }

        private <U> String busy(Callable<U> body) {
            return "busy";
        }

        @Timeout(1)
        void hanging() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @Fallback(Scoped.class)
        int counted() {
            throw new IllegalStateException();
        }
    }

    @ApplicationScoped
    static class Scoped implements FallbackHandler<Integer> {
        private int uses;

        @Override
        public Integer handle(ExecutionContext context) {
            return ++uses;
        }
    }

    @Test
    void interruptedException_isRetried() throws Exception {
        assertThat(bean(Service.class).retried(failingOnce(new InterruptedException())))
                .isEqualTo(2);
    }

    @Test
    void expiredDeadlineOfCaller_doesNotStopRetries() throws Exception {
        try (var ignored = Deadline.in(Environment.current(), 0).bind()) {
            assertThat(bean(Service.class).retried(failingOnce(new IOException())))
                    .isEqualTo(2);
        }
    }

    @Test
    void defaultMaxDuration_coversTheFirstAttempt() throws Exception {
        assertThat(bean(Service.class).retried(Deadline::remaining)).isNotEqualTo(Optional.empty());
    }

    @Test
    void policies_throwTheSpecifiedExceptions() throws Exception {
        Service other = bean(Service.class);

        assertThat(bean(Service.class).limited(() -> other.limited(() -> "free")))
                .isEqualTo("busy");
        assertThatThrownBy(other::hanging).isInstanceOf(TimeoutException.class);
    }

    @Test
    void reknitExceptionOfTheBody_isNotTranslated() {
        Exception failure = new dev.reknit.BulkheadException("of a woven method");

        assertThatThrownBy(() -> bean(Service.class).limited(failingOnce(failure)))
                .isSameAs(failure);
    }

    @Test
    void handlerWithScope_isShared() {
        assertThat(List.of(bean(Service.class).counted(), bean(Service.class).counted()))
                .containsExactly(1, 2);
    }

    @Test
    void passivatedBean_keepsItsPolicies() throws Exception {
        Service original = bean(Service.class);
        original.retried(() -> "used");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ObjectOutputStream(bytes).writeObject(original);

        Service copy = (Service) new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

        assertThat(copy.retried(failingOnce(new IOException()))).isEqualTo(2);
    }

    @Stereotype
    @Retry(jitter = 0)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Remote {}

    @Remote
    static class Stereotyped {
        Object call(Callable<?> body) throws Exception {
            return body.call();
        }
    }

    @Test
    void stereotype_suppliesPolicies() throws Exception {
        assertThat(bean(Stereotyped.class).call(failingOnce(new IOException()))).isEqualTo(2);
    }

    public interface Client {
        @Retry(jitter = 0)
        Object call(Callable<?> body) throws Exception;
    }

    static class Clients {
        @Produces
        Client client(InterceptionFactory<Client> factory) {
            return factory.createInterceptedInstance(Callable::call);
        }
    }

    @Test
    void productOfInterceptionFactory_isGuarded() throws Exception {
        assertThat(bean(Client.class).call(failingOnce(new IOException()))).isEqualTo(2);
    }

    abstract static class Lookup<T> {
        @Fallback(fallbackMethod = "same")
        public T inherited(T key) {
            throw new IllegalStateException();
        }

        T same(T key) {
            return key;
        }
    }

    public static class Names extends Lookup<String> implements Function<String, String> {
        @Override
        @Fallback(fallbackMethod = "same")
        public String apply(String key) {
            throw new IllegalStateException();
        }
    }

    @Test
    void callThroughBridgeMethod_isGuarded() {
        Function<String, String> names = bean(Names.class);

        assertThat(names.apply("a")).isEqualTo("a");
        assertThat(bean(Names.class).inherited("b")).isEqualTo("b");
    }

    @RequestScoped
    static class Request {
        String name() {
            return "request";
        }
    }

    /** Not a bean. */
    static class Injected implements FallbackHandler<CompletionStage<String>> {
        static final AtomicInteger DESTROYED = new AtomicInteger();

        @Inject
        Request request;

        @Override
        public CompletionStage<String> handle(ExecutionContext context) {
            return CompletableFuture.completedStage(request.name() + " "
                    + context.getMethod().getName() + " " + context.getParameters()[0] + " " + context.getFailure());
        }

        @PreDestroy
        void destroy() {
            DESTROYED.incrementAndGet();
        }
    }

    @Asynchronous
    static class Worker {
        @PostConstruct
        void callbacksNeedNoFuture() {}

        @Fallback(Injected.class)
        CompletionStage<String> failing(int argument) {
            return CompletableFuture.failedStage(new IOException());
        }

        @Retry(jitter = 0)
        Future<?> future(Supplier<Future<?>> body) {
            return body.get();
        }

        @Timeout(3_600_000)
        @Bulkhead(value = 1, waitingTaskQueue = 1)
        CompletableFuture<String> limited(Runnable body) {
            body.run();
            return CompletableFuture.completedFuture("done");
        }

        @Override
        public int hashCode() {
            return 7;
        }
    }

    @Test
    void asynchronousClass_leavesMethodsOfObjectAlone() {
        assertThat(bean(Worker.class).hashCode()).isEqualTo(7);
    }

    @Test
    void failedStage_isHandledInRequestContext() throws Exception {
        assertThat(bean(Worker.class).failing(5).toCompletableFuture().get())
                .isEqualTo("request failing 5 java.io.IOException");
        assertThat(Injected.DESTROYED).hasValue(1);
    }

    @Test
    void failedFuture_isNotRetried() {
        AtomicInteger attempts = new AtomicInteger();

        Future<?> result = bean(Worker.class)
                .future(() -> CompletableFuture.failedFuture(new IOException("attempt " + attempts.incrementAndGet())));

        assertThatThrownBy(result::get).cause().hasMessage("attempt 1");
    }

    @Test
    void callThatCallerEnds_keepsItsPermitWhileRunning() throws Exception {
        Worker worker = bean(Worker.class);
        List<Consumer<CompletableFuture<String>>> endings =
                List.of(call -> call.cancel(true), call -> call.complete("early"));
        for (Consumer<CompletableFuture<String>> ending : endings) {
            Semaphore started = new Semaphore(0);
            CompletableFuture<Void> finish = new CompletableFuture<>();
            Runnable body = () -> {
                started.release();
                finish.join();
            };
            CompletableFuture<String> first = worker.limited(body);
            started.acquire();

            ending.accept(first);
            Future<String> queued = worker.limited(body);
            Future<String> rejected = worker.limited(body);
            finish.complete(null);

            assertThatThrownBy(rejected::get).hasCauseInstanceOf(BulkheadException.class);
            assertThat(queued.get()).isEqualTo("done");
        }
    }
}
