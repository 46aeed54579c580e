package com.acme.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.AllInstancesFailedException;
import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pool passes on the delay that its members ask for, and keeps a member away for no longer. */
@ReknitTest
@Tag("integration")
class PoolRetryAfterTest {
    private final Backend cheap = new Backend();
    private final Backend dear = new Backend();
    private final Providers providers = new Providers(cheap, dear);

    interface Provider {
        @Idempotent
        HttpResponse<String> ask() throws Exception;
    }

    static class Providers {
        final List<Provider> all;

        @Redundant(from = "all")
        Provider pool;

        Providers(Backend... backends) {
            all = Stream.of(backends)
                    .<Provider>map(each ->
                            () -> Backend.CLIENT.send(each.request("GET"), HttpResponse.BodyHandlers.ofString()))
                    .toList();
        }

        @Retry(jitter = 0)
        int retried() throws Exception {
            return pool.ask().statusCode();
        }
    }

    @AfterEach
    void stop() {
        cheap.close();
        dear.close();
    }

    private static void throttle(Backend backend, String seconds, int... statuses) {
        backend.retryAfter = seconds;
        backend.answer(statuses);
    }

    @Test
    void allMembersAskForADelay_plainRetryWaitsForTheShortest(VirtualTime time) throws Exception {
        throttle(cheap, "8", 429, 200);
        throttle(dear, "20", 429);

        assertThat(providers.retried()).isEqualTo(200);
        assertThat(time.now()).isEqualTo(Duration.ofSeconds(8));
    }

    @Test
    void allMembersAskForAnHour_plainRetryGivesUp(VirtualTime time) {
        throttle(cheap, "3600", 429);
        throttle(dear, "3600", 429);

        assertThatThrownBy(providers::retried)
                .isInstanceOfSatisfying(
                        AllInstancesFailedException.class,
                        all -> assertThat(all.retryAfter()).hasHours(1));
        assertThat(time.now()).isZero();
        assertThat(cheap.requests).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"1,6", "'',5"})
    void memberAsksForASecond_isEjectedForASecond(String seconds, int requests, VirtualTime time) throws Exception {
        throttle(cheap, seconds, 429, 429, 429, 429, 429, 200);
        for (int i = 0; i < 7; i++) {
            providers.pool.ask();
        }
        assertThat(cheap.requests).hasValue(5);

        time.advance(Duration.ofSeconds(1));
        providers.pool.ask();
        assertThat(cheap.requests).hasValue(requests);
    }

    @Test
    void bothMembersRefuseOneTenant_anotherIsServedAtOnce(VirtualTime time) throws Exception {
        throttle(cheap, "8", 429, 200);
        throttle(dear, "8", 429, 200);
        assertThatThrownBy(providers.pool::ask).isInstanceOf(AllInstancesFailedException.class);

        assertThat(providers.pool.ask().statusCode()).isEqualTo(200);
        assertThat(time.now()).isZero();
    }
}
