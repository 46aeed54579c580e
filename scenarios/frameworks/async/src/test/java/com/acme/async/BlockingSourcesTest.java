package com.acme.async;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Retry;
import dev.reknit.TimeoutException;
import dev.reknit.reactor.Publishers;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;

/** Sources that block the subscribing thread in a request, which only their cancellation ends. */
@ReknitTest(manual = true)
@Timeout(60)
class BlockingSourcesTest {
    private final AtomicInteger sent = new AtomicInteger();
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();
    private Environment environment;

    @BeforeEach
    void keep(Environment own) {
        environment = own;
    }

    @AfterEach
    void unblock() {
        cancelled.complete(null);
        mayReturn.complete(null);
    }

    private void request(Consumer<Runnable> onCancel, Consumer<Throwable> fail) {
        sent.incrementAndGet();
        onCancel.accept(() -> cancelled.complete(null));
        blocked.complete(null);
        CompletableFuture.allOf(cancelled, mayReturn).join();
        fail.accept(new IOException("cancelled"));
    }

    private Object source(Kind kind) {
        Single<String> single =
                Single.create(sink -> request(cancel -> sink.setCancellable(cancel::run), sink::tryOnError));
        Flux<String> flux = Flux.create(sink -> request(cancel -> sink.onCancel(cancel::run), failure -> {}));
        return switch (kind) {
            case SINGLE -> single;
            case MAYBE -> single.toMaybe();
            case COMPLETABLE -> single.ignoreElement();
            case OBSERVABLE -> single.toObservable();
            case FLOWABLE -> single.toFlowable();
            case UNI -> Uni.createFrom().emitter(sink -> request(sink::onTermination, failure -> {}));
            case MULTI -> Multi.createFrom().emitter(sink -> request(sink::onTermination, failure -> {}));
            default -> kind.of(flux);
        };
    }

    static List<Kind> lazy() {
        return Kind.cancellable().stream()
                .filter(each -> !each.isEager() && each != Kind.KOTLIN_FLOW)
                .toList();
    }

    /** Subscribes on another thread, as {@code subscribeOn} does, and returns that thread once the source blocks. */
    private Thread subscribe(Flux<String> result, Caller caller) {
        Thread thread = new Thread(() -> {
            try (Environment.Binding ignored = environment.bind()) {
                result.subscribe(caller);
            }
        });
        thread.start();
        blocked.join();
        return thread;
    }

    private void assertCancels(Kind kind, Flux<String> result, VirtualTime time) throws InterruptedException {
        Caller caller = new Caller(kind, Long.MAX_VALUE);
        Thread thread = subscribe(result, caller);

        caller.cancel();

        assertThat(cancelled).isDone();
        mayReturn.complete(null);
        thread.join();
        time.advance(ofMillis(10_000));
        assertThat(sent).hasValue(1);
        caller.assertPending();
    }

    @ParameterizedTest
    @MethodSource("lazy")
    void callerCancels_theRequestIsCancelledAndNotRepeated(Kind kind, VirtualTime time) throws Exception {
        Client client = EarlyElementsTest.returning(kind, source(kind), "Fallback", "Retry", "Timeout", "Bulkhead");
        assertCancels(kind, kind.call(client), time);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "FLUX"})
    void callerOfAPoolCancels_theRequestIsCancelled(Kind kind, VirtualTime time) throws Exception {
        Object source = source(kind);
        Pools pools = new Pools(EarlyElementsTest.returning(source), EarlyElementsTest.returning(source));
        assertCancels(kind, kind.call(pools.timed), time);
    }

    @Test
    @SuppressWarnings("unchecked") // The source has strings.
    void callerOfAGuardCancels_theRequestIsCancelled(VirtualTime time) throws Exception {
        Guard guard = Guard.of("blocking", Guard.policy(Retry.class));
        assertCancels(Kind.FLUX, Publishers.guard(guard, (Flux<String>) source(Kind.FLUX)), time);
    }

    @ParameterizedTest
    @MethodSource("lazy")
    void timeout_cancelsTheRequest_whichKeepsItsLockUntilItReturns(Kind kind, VirtualTime time) throws Exception {
        Client client = EarlyElementsTest.returning(kind, source(kind), "Timeout", "Locked");
        Caller caller = new Caller(kind, Long.MAX_VALUE);
        Thread thread = subscribe(kind.call(client), caller);

        time.advance(ofMillis(1_000));

        assertThat(cancelled).isDone();
        Caller next = Caller.of(kind, EarlyElementsTest.returning(kind, kind.of(Flux.just("tea")), "Locked"));
        time.advance(ofMillis(100));
        next.assertPending();
        mayReturn.complete(null);
        thread.join();
        time.advance(ZERO);
        assertThat(caller.failure).isInstanceOf(TimeoutException.class);
        next.assertAnswered("tea");
    }

    @Test
    void methodBlocksBeyondItsTimeout_itsResultIsNotSubscribedTo(VirtualTime time) {
        Client slow = Remote.client(Kind.MONO, () -> {
            time.advance(ofMillis(1_000));
            return Flux.defer(() -> Flux.just("request " + sent.incrementAndGet()));
        });

        Caller caller = Caller.of(Kind.MONO, ResultTypesTest.guarded(Kind.MONO, slow, slow, "Timeout", "Bulkhead"));

        assertThat(caller.failure).isInstanceOf(TimeoutException.class);
        assertThat(sent).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "FLUX"})
    void hedge_answersWhileTheFirstRequestBlocks(Kind kind, VirtualTime time) throws Exception {
        Flux<String> first = kind.call(EarlyElementsTest.returning(source(kind)));
        Client remote = Remote.client(kind, () -> sent.get() == 0 ? first : Flux.just("tea"));
        Caller caller = new Caller(kind, Long.MAX_VALUE);
        Thread thread = subscribe(kind.call(ResultTypesTest.guarded(kind, remote, remote, "Hedge")), caller);

        time.advance(ofMillis(50));

        caller.assertAnswered("tea");
        assertThat(cancelled).isDone();
        mayReturn.complete(null);
        thread.join();
    }
}
