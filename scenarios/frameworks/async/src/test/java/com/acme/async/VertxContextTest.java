package com.acme.async;

import static java.time.Duration.ofMillis;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;

/** The test's thread ends the requests and runs the timers, but each call continues on the context of its caller. */
@ReknitTest(manual = true)
@Tag("each-weaving")
class VertxContextTest {
    private static final String ON_LOOP = "request 7, event loop";
    private static final String OFF_LOOP = "request 7, other thread";

    private final Remote remote = new Remote();
    private final List<String> places = new CopyOnWriteArrayList<>();
    private Vertx vertx;
    private ContextInternal context;
    private Environment environment;
    private VirtualTime time;

    @BeforeEach
    void start(Environment own, VirtualTime virtual) {
        environment = own;
        time = virtual;
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setWorkerPoolSize(1));
        // Quarkus gives each request such a duplicate, and keeps the request scope in it.
        use(((ContextInternal) vertx.getOrCreateContext()).duplicate());
    }

    @AfterEach
    void stop() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(30, SECONDS);
    }

    private void use(ContextInternal callers) {
        context = callers;
        context.putLocal("request", 7);
    }

    private void record() {
        ContextInternal current = ContextInternal.current();
        Object request = current == null ? null : current.getLocal("request");
        places.add("request " + request + (Context.isOnEventLoopThread() ? ", event loop" : ", other thread"));
    }

    /** Returns a client that records where its methods run. */
    private Client recording(Kind kind) {
        return Remote.client(kind, () -> {
            record();
            return remote.client(Kind.FLUX).flux();
        });
    }

    private Client guarded(Kind kind, String... policies) {
        return ResultTypesTest.guarded(kind, recording(kind), recording(kind), policies);
    }

    /** Makes a call, and records where its first value or its completion arrives. */
    private CompletableFuture<String> call(Kind kind, Client client) {
        try (Environment.Binding ignored = environment.bind()) {
            Flux<String> result = kind.call(client);
            return result.next().doOnSuccess(value -> record()).toFuture();
        }
    }

    private <T> T onContext(Supplier<T> task) throws Exception {
        CompletableFuture<T> done = new CompletableFuture<>();
        context.runOnContext(ignored -> done.completeAsync(task, Runnable::run));
        return done.get(30, SECONDS);
    }

    /** Runs a step on the test's thread, and waits for the tasks that it has given to the context. */
    private void step(Runnable step) throws Exception {
        step.run();
        onContext(() -> null);
    }

    /** The elements of a stream arrive on the thread that emits them, here that of the test. */
    private void assertOnLoop(Kind kind, int attempts) {
        assertThat(places).hasSize(attempts + 1);
        assertThat(places.subList(0, attempts)).containsOnly(ON_LOOP);
        assertThat(places).endsWith(Kind.streams().contains(kind) ? "request null, other thread" : ON_LOOP);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"MONO", "FLUX"})
    void retriesTimeoutAndFallback_runOnTheEventLoop(Kind kind) throws Exception {
        Client client = guarded(kind, "Retry", "Timeout", "Fallback");
        CompletableFuture<String> result = onContext(() -> call(kind, client));

        step(() -> remote.request(0).fail("busy"));
        step(() -> time.advance(ofMillis(100)));
        step(() -> time.advance(ofMillis(1_000)));
        step(() -> time.advance(ofMillis(100)));
        step(() -> remote.request(2).fail("busy"));
        step(() -> remote.request(3).answer("list price"));

        result.get(30, SECONDS);
        assertOnLoop(kind, 4);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNI", "MULTI", "VERTX_FUTURE"})
    void hedge_runsOnTheEventLoop(Kind kind) throws Exception {
        Client client = guarded(kind, "Hedge");
        CompletableFuture<String> result = onContext(() -> call(kind, client));

        step(() -> time.advance(ofMillis(50)));
        step(() -> remote.request(1).answer("tea"));

        assertThat(result.get(30, SECONDS)).isEqualTo("tea");
        assertOnLoop(kind, 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNI", "MULTI", "VERTX_FUTURE"})
    void failoverFromAHungMember_runsOnTheEventLoop(Kind kind) throws Exception {
        Client pool = new Pools(recording(kind), recording(kind)).timed;
        CompletableFuture<String> result = onContext(() -> call(kind, pool));

        step(() -> time.advance(ofMillis(1_000)));
        step(() -> remote.request(1).answer("tea"));

        assertThat(result.get(30, SECONDS)).isEqualTo("tea");
        assertOnLoop(kind, 2);
    }

    @Test
    void queuedCall_startsOnItsOwnContext() throws Exception {
        Client client = guarded(Kind.UNI, "Bulkhead");
        Caller.of(Kind.UNI, client);
        CompletableFuture<String> result = onContext(() -> call(Kind.UNI, client));

        step(() -> remote.request(0).answer("tea"));
        step(() -> time.advance(ofMillis(0)));
        step(() -> remote.request(1).answer("rice"));

        assertThat(result.get(30, SECONDS)).isEqualTo("rice");
        assertThat(places).containsExactly("request null, other thread", ON_LOOP, ON_LOOP);
    }

    @Test
    void mono_keepsItsThreads() throws Exception {
        Client client = guarded(Kind.MONO, "Retry");
        onContext(() -> call(Kind.MONO, client));

        step(() -> remote.request(0).fail("busy"));
        step(() -> time.advance(ofMillis(100)));
        step(() -> remote.request(1).answer("tea"));

        assertThat(places).containsExactly(ON_LOOP, "request null, other thread", "request null, other thread");
    }

    @Test
    void onlyWorkerThreadAwaitsTheCall_itContinuesWithTheContextOffTheEventLoop() throws Exception {
        Client client = guarded(Kind.UNI, "Retry");
        environment.configuration().set("com.acme.async.GuardedClient/Retry/delay", "0");
        CompletableFuture<Void> subscribed = new CompletableFuture<>();
        CompletableFuture<String> result = context.executeBlocking(
                        () -> {
                            CompletableFuture<String> pending = call(Kind.UNI, client);
                            subscribed.complete(null);
                            return pending.get(30, SECONDS);
                        },
                        /* ordered= */ false)
                .toCompletionStage()
                .toCompletableFuture();
        subscribed.get(30, SECONDS);

        onContext(() -> {
            remote.request(0).fail("busy");
            return null;
        });
        time.advance(ofMillis(0));
        remote.request(1).answer("tea");

        assertThat(result.get(30, SECONDS)).isEqualTo("tea");
        assertThat(places).hasSize(3).containsOnly(OFF_LOOP);
    }

    @Test
    void workerVerticle_continuesOnItsWorker() throws Exception {
        use(((VertxInternal) vertx).createWorkerContext());
        Client client = guarded(Kind.UNI, "Retry");
        CompletableFuture<String> result = onContext(() -> call(Kind.UNI, client));
        onContext(() -> null); // The calling handler has returned.

        step(() -> remote.request(0).fail("busy"));
        CompletableFuture<Void> handler = new CompletableFuture<>();
        context.runOnContext(busy -> handler.join());
        time.advance(ofMillis(100));
        assertThat(remote.requests).as("while another handler runs").hasSize(1);
        step(() -> handler.complete(null));
        step(() -> remote.request(1).answer("tea"));

        assertThat(result.get(30, SECONDS)).isEqualTo("tea");
        assertThat(places).hasSize(3).containsOnly(OFF_LOOP);
    }

    @Test
    void vertxHasClosed_theCallStillEnds() throws Exception {
        Client client = guarded(Kind.UNI, "Timeout", "Bulkhead");
        CompletableFuture<String> result = onContext(() -> call(Kind.UNI, client));
        stop();
        context.nettyEventLoop().terminationFuture().sync();

        time.advance(ofMillis(1_000));

        assertThat(result).isCompletedExceptionally();
    }
}
