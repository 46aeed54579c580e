package com.acme.async;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.impl.VertxInternal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Callers that may block and callers that must not, with a real server. */
@ReknitTest(manual = true)
@Timeout(120)
class VertxThreadsTest {
    private final Downloads downloads = new Downloads();
    private final RecordingStore store = new RecordingStore();
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    private final Context loop = vertx.getOrCreateContext();
    private final BlockingQueue<HttpServerRequest> requests = new LinkedBlockingQueue<>();
    private final List<Boolean> sentOnLoop = new CopyOnWriteArrayList<>();
    private Environment environment;
    private VirtualTime time;

    @BeforeEach
    void start(Environment own, VirtualTime virtual) {
        environment = own;
        time = virtual;
        LeaseRegistry.of(own).use(store);
    }

    @AfterEach
    void stop() {
        await(vertx.close());
    }

    private static <T> T await(Future<T> future) {
        return future.toCompletionStage().toCompletableFuture().join();
    }

    private <T> FutureTask<T> task(Callable<T> work) {
        return new FutureTask<>(() -> {
            try (Environment.Binding ignored = environment.bind()) {
                return work.call();
            }
        });
    }

    private <T> FutureTask<T> on(Context context, Callable<T> work) {
        FutureTask<T> task = task(work);
        context.runOnContext(ignored -> task.run());
        return task;
    }

    /** Runs the tasks that are due, on this thread, until a condition holds. */
    private void runUntil(BooleanSupplier condition) throws Exception {
        while (!condition.getAsBoolean()) {
            time.advance(ZERO);
            on(loop, () -> null).get();
        }
    }

    private Supplier<Future<HttpClientResponse>> download() {
        int port = await(vertx.createHttpServer().requestHandler(requests::add).listen(0, "127.0.0.1"))
                .actualPort();
        HttpClient client = vertx.createHttpClient();
        return () -> {
            sentOnLoop.add(Context.isOnEventLoopThread());
            return client.request(HttpMethod.GET, port, "127.0.0.1", "/").compose(HttpClientRequest::send);
        };
    }

    private void respond(int status) throws Exception {
        runUntil(() -> !requests.isEmpty());
        requests.remove().response().setStatusCode(status).end("995");
    }

    // ---- the body of a response

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void blockingCaller_getsTheBody_andItsRetryAndFallbackStayOffTheLoop(int rejected) throws Exception {
        Supplier<Future<HttpClientResponse>> request = download();
        FutureTask<Future<String>> body = task(
                () -> downloads.fetch(request).compose(HttpClientResponse::body).map(Object::toString));
        await(loop.executeBlocking(java.util.concurrent.Executors.callable(body)));

        for (int i = 0; i < rejected; i++) {
            respond(503);
        }
        respond(200);

        assertThat(await(body.get())).isEqualTo("995");
        assertThat(sentOnLoop).hasSize(rejected + 1).containsOnly(false);
    }

    @Test
    void lockedResponse_keepsItsBody() throws Exception {
        Supplier<Future<HttpClientResponse>> request = download();
        Future<String> body = on(
                        loop,
                        () -> downloads
                                .fetchAlone(request)
                                .compose(HttpClientResponse::body)
                                .map(Object::toString))
                .get();

        respond(200);

        assertThat(await(body)).isEqualTo("995");
        runUntil(() -> store.calls.size() == 2);
        assertThat(store.calls).containsExactly("take", "release");
    }

    // ---- worker verticles

    @ParameterizedTest
    @EnumSource(names = {"UNI", "SINGLE", "MULTI", "VERTX_FUTURE"})
    void workerVerticleAwaitsTheCall_getsItsValueAfterAFailureAndATimeout(Kind kind) throws Exception {
        Remote remote = new Remote();
        Client client = ResultTypesTest.guarded(kind, remote.client(kind), remote.client(kind), "Retry", "Timeout");
        CompletableFuture<Void> subscribed = new CompletableFuture<>();
        FutureTask<String> result = on(((VertxInternal) vertx).createWorkerContext(), () -> {
            CompletableFuture<String> pending = kind.call(client).next().toFuture();
            subscribed.complete(null);
            return pending.get();
        });
        subscribed.get();

        remote.request(0).fail("busy");
        time.advance(ofMillis(1_200));
        remote.request(2).answer("tea");

        assertThat(result.get()).isEqualTo("tea");
    }

    // ---- locks

    @ParameterizedTest
    @EnumSource(names = {"UNI", "MULTI", "VERTX_FUTURE"})
    void lock_isTakenAndReleasedOffTheLoop(Kind kind) throws Exception {
        Client client = EarlyElementsTest.returning(kind, kind.of(Flux.just("tea")), "Locked");

        Caller caller = on(loop, () -> Caller.of(kind, client)).get();
        runUntil(() -> caller.completed && store.calls.size() == 2);

        caller.assertAnswered("tea");
        assertThat(store.calls).containsExactly("take", "release");
    }

    @Test
    void lockOfAMono_isTakenOffTheThreadsOfReactor() throws Exception {
        Client client = EarlyElementsTest.returning(Kind.MONO, Mono.just("tea"), "Locked");
        Scheduler parallel = Schedulers.newSingle("loop");
        FutureTask<Caller> call = task(() -> Caller.of(Kind.MONO, client));
        parallel.schedule(call);
        Caller caller = call.get();
        parallel.dispose();

        time.advance(ZERO);

        caller.assertAnswered("tea");
        assertThat(store.calls).containsExactly("take", "release");
    }

    @Test
    void releaseShowsThatTheLeaseWasLost_theCallFails() throws Exception {
        store.isLost = true;
        Client client = EarlyElementsTest.returning(Kind.UNI, Uni.createFrom().item("tea"), "Locked");

        Caller caller = on(loop, () -> Caller.of(Kind.UNI, client)).get();
        runUntil(() -> caller.completed || caller.failure != null);

        assertThat(caller.failure).isInstanceOf(LockedException.class).hasMessageContaining("was lost");
        assertThat(store.calls).containsExactly("take", "release");
    }

    @Test
    void lockWithoutAWait_isGrantedToSuccessiveCalls() throws Exception {
        CompletableFuture<String> second = on(
                        loop,
                        () -> downloads
                                .reportOrSkip()
                                .chain(first -> {
                                    try (Environment.Binding ignored = environment.bind()) {
                                        return downloads.reportOrSkip();
                                    }
                                })
                                .subscribeAsCompletionStage())
                .get();

        runUntil(second::isDone);

        assertThat(second).isCompletedWithValue("report");
        assertThat(store.calls).containsExactly("take", "release", "take", "release");
    }

    @Test
    void minimumHold_isRecordedOffTheLoop() throws Exception {
        CompletableFuture<String> report = on(loop, () -> downloads.reportOnce().subscribeAsCompletionStage())
                .get();

        runUntil(report::isDone);

        assertThat(report).isCompletedWithValue("report");
        assertThat(store.calls).containsExactly("take", "renew", "release");
    }

    @Test
    void cancelledBeforeTheFirstPoll_theLockStaysFree() throws Exception {
        Client client = EarlyElementsTest.returning(Kind.UNI, Uni.createFrom().item("tea"), "Locked");
        on(loop, () -> Caller.of(Kind.UNI, client)).get().cancel();
        on(loop, () -> null).get();
        time.advance(ZERO);

        Caller.of(Kind.UNI, client).assertAnswered("tea");
    }

    /** A store for one lock, which records its calls and whether they block an event loop. */
    private static final class RecordingStore implements LeaseStore {
        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile boolean isLost;
        private final AtomicBoolean held = new AtomicBoolean();

        private void record(String call) {
            boolean blocks = Context.isOnEventLoopThread() || Schedulers.isInNonBlockingThread();
            calls.add(blocks ? call + " on the loop" : call);
        }

        @Override
        public Duration length() {
            return ZERO;
        }

        @Override
        public Answer take(String name) {
            record("take");
            return new Answer(held.getAndSet(true) ? 0 : calls.size(), "the test");
        }

        @Override
        public boolean renew(String name, long token) {
            return renew(name, token, ZERO);
        }

        @Override
        public boolean renew(String name, long token, Duration minHold) {
            record("renew");
            return true;
        }

        @Override
        public void release(String name, long token) {
            record("release");
            held.set(false);
        }

        @Override
        public boolean release(String name, long token, Duration minHold) {
            release(name, token);
            return !isLost;
        }

        @Override
        public void close() {}
    }
}
