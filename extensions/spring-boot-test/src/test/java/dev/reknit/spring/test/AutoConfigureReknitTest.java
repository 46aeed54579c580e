package dev.reknit.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Fallback;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.Breakers;
import dev.reknit.testkit.Chaos;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import reactor.core.publisher.Mono;

/**
 * With {@code @AutoConfigureReknit}, a test's virtual time, faults and breakers also apply on the threads of the
 * application, whose settings and store remain in use.
 */
@SpringBootTest(classes = AutoConfigureReknitTest.Shop.class, properties = "reknit.overrides.retry.delay=1m")
@AutoConfigureReknit
@DirtiesContext
class AutoConfigureReknitTest {
    @TempDir
    static Path folder;

    @Autowired
    Prices prices;

    @Autowired
    ExecutorService server;

    static class Prices {
        @Retry(maxRetries = 1, jitter = 0)
        @CircuitBreaker(requestVolumeThreshold = 2, delay = 600_000)
        @Fallback(fallbackMethod = "cached")
        int price() {
            return 995;
        }

        int cached() {
            return 990;
        }

        @Fallback(fallbackMethod = "someDay")
        @Retry(maxRetries = 1, jitter = 0)
        @Timeout(60_000)
        Mono<String> delivery() {
            return Mono.just("tomorrow");
        }

        Mono<String> someDay() {
            return Mono.just("some day");
        }
    }

    @Checkpointed
    static class Cart {
        @Key
        final String customer;

        int articles;

        Cart(String customer) {
            this.customer = customer;
        }

        @Journaled
        int add() {
            return ++articles;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Shop {
        @Bean
        Prices prices() {
            return new Prices();
        }

        @Bean
        Cart cart() {
            return new Cart("ann");
        }

        /** Its thread is older than each test. */
        @Bean
        ExecutorService server() {
            ExecutorService server = Executors.newSingleThreadExecutor();
            server.execute(() -> {});
            return server;
        }
    }

    @DynamicPropertySource
    static void store(DynamicPropertyRegistry properties) {
        properties.add("reknit.stores.default.folder", () -> folder);
    }

    @RepeatedTest(2)
    void threadOfAServer_hasVirtualTimeTheSettingsAndANewBreaker(VirtualTime time, Chaos chaos, RecordedEvents events)
            throws Exception {
        chaos.in(Prices.class, "price").fail(() -> new IllegalStateException("busy"));

        assertThat(server.submit(prices::price).get()).isEqualTo(990);

        assertThat(chaos.struck()).isEqualTo(2);
        assertThat(time.now()).hasMinutes(1);
        assertThat(events.only(Event.GaveUp.class).attempts()).isEqualTo(2);
    }

    @Test
    void publisherHangsForAThreadOfAServer_timesOutInVirtualTime(VirtualTime time, Chaos chaos) throws Exception {
        assertThat(server.submit(() -> prices.delivery().block()).get()).isEqualTo("tomorrow");
        chaos.in(Prices.class, "delivery").hang();

        assertThat(time.await(
                        CompletableFuture.supplyAsync(() -> prices.delivery().block(), server)))
                .isEqualTo("some day");
    }

    @Test
    void breaker_canBeForced(Breakers breakers) throws Exception {
        assertThat(server.submit(prices::price).get()).isEqualTo(995);
        breakers.of(Prices.class, "price").forceOpen();
        assertThat(server.submit(prices::price).get()).isEqualTo(990);
    }

    @Test
    void durableObjects_areInTheStoreOfTheApplication(@Autowired Cart cart) {
        cart.add();
        new Cart("bob").add();

        assertThat(Checkpoints.keys(Cart.class)).containsExactly("ann", "bob");
        assertThat(folder).isNotEmptyDirectory();
    }
}
