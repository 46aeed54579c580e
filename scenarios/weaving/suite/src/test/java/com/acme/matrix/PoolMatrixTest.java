package com.acme.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.matrix.Pools.Api;
import dev.reknit.AllInstancesFailedException;
import dev.reknit.RefusedCallException;
import dev.reknit.Strategy;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.scenarios.BeforeLoading;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** Each strategy of a pool with each type of result. */
@ReknitTest
@BeforeLoading(BeforeLoading.FIELD)
class PoolMatrixTest {
    private final AtomicInteger calls = new AtomicInteger();

    enum Result {
        PLAIN,
        COMPLETABLE,
        STAGE,
        FUTURE,
        PROMISE,
        MONO,
        FLUX;

        String of(Api api, VirtualTime time) throws Exception {
            Future<String> future = switch (this) {
                case PLAIN ->
                    CompletableFuture.completedFuture(Environment.system().call(api::plain));
                case COMPLETABLE -> api.completable();
                case STAGE -> api.stage().toCompletableFuture();
                case FUTURE -> api.future();
                case PROMISE -> api.promise();
                case MONO -> api.mono().toFuture();
                case FLUX -> api.flux().single().toFuture();
            };
            time.advance(Duration.ofSeconds(2));
            try {
                return future.get(0, TimeUnit.SECONDS);
            } catch (ExecutionException failed) {
                throw (Exception) failed.getCause();
            }
        }
    }

    static Stream<Arguments> cells() {
        return Stream.of(Strategy.values())
                .flatMap(by -> Stream.of(Result.values())
                        .filter(result -> by != Strategy.VOTE || result != Result.FLUX)
                        .map(result -> Arguments.of(by, result)));
    }

    private Api answering(String answer) {
        return () -> {
            calls.incrementAndGet();
            return CompletableFuture.completedFuture(answer);
        };
    }

    private static Api failing(Exception failure) {
        return () -> CompletableFuture.failedFuture(failure);
    }

    @ParameterizedTest
    @MethodSource("cells")
    void membersFailOrAreBusy_othersAnswer(Strategy by, Result result, VirtualTime time) throws Exception {
        Pools pools = new Pools(
                answering("busy"), failing(new IOException()), answering("tea"), answering("tea"), answering("tea"));
        for (int i = 0; i < 3; i++) {
            assertThat(result.of(pools.by(by), time)).isEqualTo("tea");
        }
    }

    @ParameterizedTest
    @MethodSource("cells")
    void allFail_callerGetsEachFailure(Strategy by, Result result, VirtualTime time) {
        Pools pools = new Pools(failing(new IOException()), answering("busy"));
        assertThatThrownBy(() -> result.of(pools.by(by), time))
                .isInstanceOfSatisfying(
                        AllInstancesFailedException.class,
                        all -> assertThat(all.failures()).hasSize(2));
    }

    @ParameterizedTest
    @EnumSource(names = "PLAIN", mode = EnumSource.Mode.EXCLUDE)
    void memberHangs_onlyAnIdempotentCallFailsOver(Result result, VirtualTime time) throws Exception {
        Pools pools = new Pools(CompletableFuture::new, answering("tea"));
        assertThatThrownBy(() -> result.of(pools.once(), time)).isInstanceOf(TimeoutException.class);
        assertThat(calls).hasValue(0);
        assertThat(result.of(pools.timed(), time)).isEqualTo("tea");
        assertThat(result.of(pools.by(Strategy.FASTEST), time)).isEqualTo("tea");
    }

    @ParameterizedTest
    @EnumSource(names = "PLAIN", mode = EnumSource.Mode.EXCLUDE)
    void connectionIsRefused_callWithOneRequestFailsOver(Result result, VirtualTime time) throws Exception {
        assertThat(result.of(new Pools(failing(new ConnectException()), answering("tea")).once(), time))
                .isEqualTo("tea");
    }

    @Test
    void eachSubscription_isACall() {
        Mono<String> mono = new Pools(answering("a"), answering("b"))
                .by(Strategy.ROUND_ROBIN)
                .mono();
        assertThat(calls).hasValue(0);
        assertThat(mono.repeat(1).collectList().block()).containsExactly("a", "b");
    }

    @Test
    void voteOnAStream_isRejected(VirtualTime time) {
        assertThatThrownBy(() -> Result.FLUX.of(new Pools(answering("a")).by(Strategy.VOTE), time))
                .isInstanceOf(RefusedCallException.class);
    }
}
