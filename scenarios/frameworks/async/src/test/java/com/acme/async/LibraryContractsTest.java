package com.acme.async;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.reactivex.rxjava3.core.Completable;
import io.reactivex.rxjava3.core.Flowable;
import io.reactivex.rxjava3.core.Maybe;
import io.reactivex.rxjava3.core.Observable;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Context;
import io.smallrye.mutiny.Multi;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Future;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import kotlin.Unit;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineName;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is particular to one library: contexts, empty values and kinds of failures. */
@ReknitTest(manual = true)
@Tag("each-weaving")
class LibraryContractsTest {
    private final AtomicInteger attempts = new AtomicInteger();

    private Client retried(Kind kind, Supplier<Object> results) {
        Client remote = (Client) Proxy.newProxyInstance(
                Client.class.getClassLoader(), new Class<?>[] {Client.class}, (proxy, method, arguments) -> {
                    attempts.incrementAndGet();
                    return results.get();
                });
        return ResultTypesTest.guarded(kind, remote, remote, "Retry");
    }

    private Uni<String> userAfterAFailure() {
        return Uni.createFrom()
                .context(context -> attempts.get() == 1
                        ? Uni.createFrom().failure(new IOException())
                        : Uni.createFrom().item(context.<String>get("user")));
    }

    @Test
    void contextOfAUniSubscriber_reachesARetry(VirtualTime time) {
        List<String> values = new ArrayList<>();

        retried(Kind.UNI, this::userAfterAFailure).uni().subscribe().with(Context.of("user", "ann"), values::add);
        time.advance(ofMillis(100));

        assertThat(values).containsExactly("ann");
    }

    @Test
    void contextOfAMultiSubscriber_reachesARetry(VirtualTime time) {
        List<String> values = new ArrayList<>();
        Multi<String> users =
                retried(Kind.MULTI, () -> userAfterAFailure().toMulti()).multi();

        users.subscribe().with(Context.of("user", "ann"), values::add);
        time.advance(ofMillis(100));

        assertThat(values).containsExactly("ann");
    }

    @Test
    void emptyValues_areAnswers() {
        assertThat(retried(Kind.UNI, Uni.createFrom()::nullItem).uni().await().indefinitely())
                .isNull();
        retried(Kind.MAYBE, Maybe::empty).maybe().test().assertResult();
        assertThat(retried(Kind.VERTX_FUTURE, Future::succeededFuture)
                        .vertxFuture()
                        .succeeded())
                .isTrue();
        assertThat(attempts).hasValue(3);
    }

    @Test
    void disposedBeforeItStarts_makesNoCall() {
        retried(Kind.SINGLE, Object::new).single().test(/* dispose= */ true);
        retried(Kind.MAYBE, Object::new).maybe().test(/* dispose= */ true);
        retried(Kind.COMPLETABLE, Object::new).completable().test(/* dispose= */ true);

        assertThat(attempts).hasValue(0);
    }

    @Test
    void vertxFailureFromAMessage_isRetriedAndDeliveredUnchanged(VirtualTime time) {
        Throwable busy = Future.failedFuture("busy").cause();
        List<Caller> callers = List.of(
                Caller.of(Kind.VERTX_FUTURE, retried(Kind.VERTX_FUTURE, () -> Future.failedFuture(busy))),
                Caller.of(Kind.UNI, retried(Kind.UNI, () -> Uni.createFrom().failure(busy))),
                Caller.of(Kind.SINGLE, retried(Kind.SINGLE, () -> Single.error(busy))),
                Caller.of(Kind.MAYBE, retried(Kind.MAYBE, () -> Maybe.error(busy))),
                Caller.of(Kind.COMPLETABLE, retried(Kind.COMPLETABLE, () -> Completable.error(busy))),
                Caller.of(Kind.OBSERVABLE, retried(Kind.OBSERVABLE, () -> Observable.error(busy))),
                Caller.of(Kind.FLOWABLE, retried(Kind.FLOWABLE, () -> Flowable.error(busy))),
                Caller.of(
                        Kind.MULTI, retried(Kind.MULTI, () -> Multi.createFrom().failure(busy))));

        time.advance(ofMillis(200));

        assertThat(attempts).hasValue(3 * callers.size());
        assertThat(callers).allMatch(each -> each.failure == busy);
    }

    @Test
    void fallbackMethods_returnTheTypeOfTheMethod() {
        Prices prices = new Prices();

        assertThat(prices.orListPrice(Uni.createFrom().failure(new IOException()))
                        .await()
                        .indefinitely())
                .isEqualTo("list price");
        prices.publish(Completable.error(new IOException())).test().assertResult();
    }

    @Test
    void kotlinFlow_keepsNullElementsAndTheContextOfItsCollector() throws InterruptedException {
        List<String> seen = new ArrayList<>();
        Thread collecting = Thread.currentThread();
        Flow<String> source = FlowKt.onStart(FlowKt.flowOf(null, "tea", null), (collector, continuation) -> {
            CoroutineName name = continuation.getContext().get(CoroutineName.Key);
            seen.add(name.getName() + (Thread.currentThread() == collecting ? " here" : " elsewhere"));
            return Unit.INSTANCE;
        });
        Flow<String> guarded = retried(Kind.KOTLIN_FLOW, () -> source).kotlinFlow();

        BuildersKt.runBlocking(
                new CoroutineName("order"), (scope, continuation) -> FlowKt.toList(guarded, seen, continuation));

        assertThat(seen).containsExactly("order here", null, "tea", null);
    }
}
