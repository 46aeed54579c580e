package com.acme.async;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.LockedException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.RateLimitStore.Reservation;
import dev.reknit.runtime.RateLimitStores;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.tuples.Tuple2;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.internal.VertxInternal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlinx.coroutines.CoroutineScope;
import kotlinx.coroutines.CoroutineScopeKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.ExecutorsKt;
import kotlinx.coroutines.future.FutureKt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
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
    void lockedResponse_bareOrWrapped_isRefusedBeforeTheRequest() {
        Supplier<Future<HttpClientResponse>> request = download();

        assertThatThrownBy(() -> downloads.fetchAlone(request)).hasMessageContaining("Read the stream in the method");
        assertThatThrownBy(() -> downloads.fetchNamed(request)).hasMessageContaining("Downloads$Download");

        assertThat(sentOnLoop).isEmpty();
        assertThat(store.calls).isEmpty();
    }

    static Stream<Function<HttpClientResponse, Object>> wrappers() {
        return Stream.of(
                response -> response,
                response -> Map.of("a", List.of(Optional.of(response))),
                response -> Tuple2.of("a", new Downloads.Download("b", response)),
                io.vertx.mutiny.core.http.HttpClientResponse::newInstance,
                response -> Future.all(Future.succeededFuture("a"), Future.succeededFuture(response)),
                response -> (Supplier<Object>) () -> response,
                CompletableFuture::completedFuture,
                response -> Stream.concat(Stream.generate(Object::new).limit(2_000), Stream.of(response))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("wrappers")
    void lockedResponse_thatNoDeclarationShows_keepsItsBody(Function<HttpClientResponse, Object> wrap)
            throws Exception {
        Supplier<Future<HttpClientResponse>> request = download();
        CompletableFuture<HttpClientResponse> response = new CompletableFuture<>();
        Supplier<Future<?>> work = () -> request.get().map(each -> {
            response.complete(each);
            return wrap.apply(each);
        });

        Future<?> body = on(
                        loop,
                        () -> downloads
                                .fetchAny(work)
                                .compose(any -> response.join().body()))
                .get();
        respond(200);
        runUntil(body::isComplete);
        time.advance(ZERO); // Runs the scheduled release, which finds the lock released.

        assertThat(body.result()).hasToString("995");
        assertThat(store.calls).hasSize(2).startsWith("take");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void bodyThatIsReadUnderTheLock_arrives_unlessTheLeaseWasLost(boolean isLost) throws Exception {
        store.isLost = isLost;

        Future<Object> result = fetchLocked(response -> response.body().map(body -> List.of(body, vertx)));

        if (isLost) {
            assertThat(result.cause()).isInstanceOf(LockedException.class);
        } else {
            assertThat(((List<?>) result.result()).get(0)).hasToString("995");
        }
    }

    private Future<Object> fetchLocked(Function<HttpClientResponse, Future<?>> then) throws Exception {
        Supplier<Future<HttpClientResponse>> request = download();
        Supplier<Future<?>> work =
                () -> request.get().compose(each -> then.apply(each).map(value -> (Object) value));
        Future<Object> result = on(loop, () -> downloads.fetchAny(work)).get();
        respond(200);
        runUntil(() -> result.isComplete() && store.calls.size() == 2);
        assertThat(store.calls).containsExactly("take", "release");
        return result;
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockOfAStage_isTakenOffTheLoop_andTheCallContinuesOnIt(boolean isLost) throws Exception {
        store.isLost = isLost;
        List<Boolean> onLoop = new CopyOnWriteArrayList<>();
        Supplier<CompletionStage<String>> work = () -> {
            onLoop.add(Context.isOnEventLoopThread());
            return CompletableFuture.completedFuture("report");
        };

        CompletableFuture<Object> outcome = on(
                        loop,
                        () -> downloads.stage(work).<Object>handle((value, failure) -> {
                            onLoop.add(Context.isOnEventLoopThread());
                            return failure == null ? value : failure.getClass();
                        }))
                .get()
                .toCompletableFuture();
        runUntil(outcome::isDone);

        assertThat(outcome).isCompletedWithValue(isLost ? LockedException.class : "report");
        assertThat(onLoop).containsExactly(true, true);
        assertThat(store.calls).containsExactly("take", "release");
    }

    @Test
    void lockOfASuspendFunction_isTakenAndReleasedOffTheLoop() throws Exception {
        CoroutineScope onLoop = CoroutineScopeKt.CoroutineScope(
                ExecutorsKt.from((Executor) step -> on(loop, java.util.concurrent.Executors.callable(step))));

        CompletableFuture<String> report = FutureKt.future(
                onLoop,
                EmptyCoroutineContext.INSTANCE,
                CoroutineStart.DEFAULT,
                (scope, caller) -> downloads.suspending(caller));
        runUntil(report::isDone);

        assertThat(report).isCompletedWithValue("report");
        assertThat(store.calls).containsExactly("take", "release");
    }

    @Test
    void minimumHoldOfANestedCall_isRecordedOffTheLoop() throws Exception {
        CompletableFuture<String> report =
                on(loop, () -> downloads.stage(downloads::stageOnce)).get().toCompletableFuture();

        runUntil(report::isDone);

        assertThat(report).isCompletedWithValue("report");
        assertThat(store.calls).containsExactly("take", "renew", "release");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lockStore_isOpenedOffTheLoop(boolean cancels) throws Exception {
        environment = new Environment(environment.clock(), environment.scheduler(), null);
        Supplier<CompletionStage<String>> work = () -> CompletableFuture.completedFuture("report");

        CompletableFuture<String> first =
                on(loop, () -> downloads.stage(work)).get().toCompletableFuture();
        assertThat(first).isNotDone();
        if (cancels) {
            first.cancel(true);
        }
        time.advance(ZERO);
        runUntil(first::isDone);
        CompletableFuture<String> second =
                on(loop, () -> downloads.stage(work)).get().toCompletableFuture();
        runUntil(second::isDone);

        assertThat(first.isCompletedExceptionally()).isEqualTo(cancels);
        assertThat(second).isCompletedWithValue("report");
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

    // ---- shared rate limits

    @Test
    void sharedRateLimit_doesNotMakeTheLoopWaitForItsStore() throws Exception {
        CompletableFuture<Reservation> answer = new CompletableFuture<>();
        try (Environment.Binding ignored = RateLimitStores.of(environment).install(request -> answer)) {
            Future<Boolean> ranOnLoop = on(loop, downloads::limited).get();
            assertThat(ranOnLoop.isComplete()).isFalse();

            answer.complete(new Reservation(true, ZERO));
            runUntil(ranOnLoop::isComplete);

            assertThat(ranOnLoop.result()).isTrue();
        }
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
