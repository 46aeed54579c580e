package com.acme.async;

import static java.time.Duration.ofMillis;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import io.smallrye.mutiny.operators.multi.processors.BroadcastProcessor;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.ContextInternal;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** The demand and the cancellation that a source sees if its caller is on an event loop. */
@ReknitTest(manual = true)
class VertxSourcesTest {
    private Vertx vertx;
    private Context context;
    private Environment environment;

    @BeforeEach
    void start(Environment own) {
        environment = own;
        vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
        context = ((ContextInternal) vertx.getOrCreateContext()).duplicate();
    }

    @AfterEach
    void stop() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get(30, SECONDS);
    }

    private <T> T onContext(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(() -> {
            try (Environment.Binding ignored = environment.bind()) {
                return work.call();
            }
        });
        context.runOnContext(ignored -> task.run());
        return task.get(30, SECONDS);
    }

    private Caller call(Kind kind, Object source, String policy, long demand) throws Exception {
        Client client = EarlyElementsTest.returning(kind, source, policy);
        return onContext(() -> Caller.of(kind, client, demand));
    }

    /** Runs a step on the test's thread, and only then lets the event loop run the resulting tasks. */
    private void whileLoopIsBusy(Runnable step) throws Exception {
        CompletableFuture<Void> done = new CompletableFuture<>();
        context.runOnContext(ignored -> done.join());
        try {
            step.run();
        } finally {
            done.complete(null);
        }
        onContext(() -> null);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNI", "MULTI", "SINGLE", "MAYBE", "COMPLETABLE", "OBSERVABLE", "FLOWABLE", "PUBLISHER"})
    void timeout_cancelsTheAttemptOnTheContextBeforeTheCallFails(Kind kind, VirtualTime time) throws Exception {
        List<String> steps = new CopyOnWriteArrayList<>();
        Flux<String> hung = Flux.<String>never()
                .doOnCancel(() -> steps.add(context.equals(Vertx.currentContext()) ? "cancelled" : "no context"));
        Client client = EarlyElementsTest.returning(kind, kind.of(hung), "Timeout");
        onContext(() -> kind.call(client).subscribe(steps::add, failure -> steps.add("failed")));

        whileLoopIsBusy(() -> time.advance(ofMillis(1_000)));

        assertThat(steps).containsExactly("cancelled", "failed");
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5_000})
    void hotSourceOnAnotherThread_losesNoElement(int count) throws Exception {
        List<String> elements =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        BroadcastProcessor<String> hot = BroadcastProcessor.create();
        Caller caller = call(Kind.MULTI, hot, "Retry", Long.MAX_VALUE);

        whileLoopIsBusy(() -> elements.forEach(hot::onNext));
        hot.onNext("last");
        hot.onComplete();

        assertThat(caller.failure).isNull();
        assertThat(caller.values)
                .hasSize(count + 1)
                .startsWith(elements.toArray(String[]::new))
                .endsWith("last");
        assertThat(caller.completed).isTrue();
    }

    @Test
    void boundedDemand_isNotExceeded() throws Exception {
        List<Long> requests = new CopyOnWriteArrayList<>();
        Sinks.Many<String> sink = Sinks.many().unicast().onBackpressureBuffer();
        Caller caller = call(Kind.FLOWABLE, Kind.FLOWABLE.of(sink.asFlux().doOnRequest(requests::add)), "Retry", 2);

        whileLoopIsBusy(() -> List.of("a", "b", "c").forEach(sink::tryEmitNext));

        assertThat(caller.values).containsExactly("a", "b");
        assertThat(requests).containsExactly(2L);
    }
}
