package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Fallback;
import dev.reknit.RateLimit;
import dev.reknit.testkit.ReknitTest;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** No cache keeps the result of a fallback, and a hit passes no policy. */
@ReknitTest
class CachedFallbackTest {
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile boolean isDown = true;

    @Configuration(proxyBeanMethods = false)
    @EnableCaching(proxyTargetClass = true)
    static class Caching {
        @Bean
        CacheManager cacheManager() {
            return new ConcurrentMapCacheManager();
        }
    }

    interface Catalog {
        @Cacheable(value = "client", key = "1")
        @Fallback(fallbackMethod = "unknown")
        String price();

        default String unknown() {
            return "unknown";
        }
    }

    @CacheConfig(cacheNames = "prices")
    static class Prices {
        @Cacheable(key = "1")
        @RateLimit(value = 2, window = 3_600_000)
        @Fallback(fallbackMethod = "unknown")
        public String blocking(Supplier<String> remote) {
            return remote.get();
        }

        @Cacheable(key = "1", sync = true)
        @Fallback(fallbackMethod = "unknown")
        public String synchronizedBlocking(Supplier<String> remote) {
            return remote.get();
        }

        @Cacheable(key = "1")
        @Fallback(fallbackMethod = "unknownLater")
        public CompletableFuture<String> future(Supplier<String> remote) {
            return CompletableFuture.supplyAsync(remote);
        }

        @Cacheable(key = "1", sync = true)
        @Fallback(fallbackMethod = "unknownLater")
        public CompletableFuture<String> synchronizedFuture(Supplier<String> remote) {
            return CompletableFuture.supplyAsync(remote);
        }

        @Cacheable(key = "1")
        @Fallback(fallbackMethod = "unknownMono")
        public Mono<String> mono(Supplier<String> remote) {
            return Mono.fromSupplier(remote);
        }

        @Cacheable(key = "1", sync = true)
        @Fallback(fallbackMethod = "unknownMono")
        public Mono<String> synchronizedMono(Supplier<String> remote) {
            return Mono.fromSupplier(remote);
        }

        @Cacheable(key = "1")
        @Fallback(fallbackMethod = "unknownFlux")
        public Flux<String> flux(Supplier<String> remote) {
            return Mono.fromSupplier(remote).flux();
        }

        @Cacheable(key = "1", sync = true)
        @Fallback(fallbackMethod = "unknownFlux")
        public Flux<String> synchronizedFlux(Supplier<String> remote) {
            return Mono.fromSupplier(remote).flux();
        }

        @CacheEvict(key = "1")
        @Fallback(fallbackMethod = "unknown")
        public String evict(Supplier<String> remote) {
            return remote.get();
        }

        String unknown(Supplier<String> remote) {
            return "unknown";
        }

        CompletableFuture<String> unknownLater(Supplier<String> remote) {
            return CompletableFuture.completedFuture("unknown");
        }

        Mono<String> unknownMono(Supplier<String> remote) {
            return Mono.just("unknown");
        }

        Flux<String> unknownFlux(Supplier<String> remote) {
            return Flux.just("un", "known");
        }
    }

    @BeforeEach
    void start() {
        context.register(Caching.class, ReknitAutoConfiguration.class, Prices.class);
        context.registerBean(
                Catalog.class,
                () -> ProxyFactory.getProxy(Catalog.class, (MethodInterceptor)
                        call -> call.getMethod().isDefault() ? "unknown" : remote()));
        context.refresh();
    }

    @AfterEach
    void stop() {
        context.close();
    }

    private String remote() {
        requests.incrementAndGet();
        if (isDown) {
            throw new IllegalStateException("down");
        }
        return "995";
    }

    @SuppressWarnings("unchecked")
    private Object call(String method) throws Exception {
        Object result = method.equals("client")
                ? context.getBean(Catalog.class).price()
                : Prices.class
                        .getMethod(method, Supplier.class)
                        .invoke(context.getBean(Prices.class), (Supplier<String>) this::remote);
        return switch (result) {
            case CompletableFuture<?> future -> future.join();
            case Publisher<?> publisher ->
                String.join(
                        "",
                        Objects.requireNonNull(Flux.from((Publisher<String>) publisher)
                                .collectList()
                                .block()));
            default -> result;
        };
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "blocking",
                "synchronizedBlocking",
                "future",
                "synchronizedFuture",
                "mono",
                "synchronizedMono",
                "flux",
                "synchronizedFlux",
                "client"
            })
    void outageEnds_callersGetTheRealValue_whichIsCached(String method) throws Exception {
        assertThat(call(method)).isEqualTo("unknown");
        isDown = false;
        assertThat(call(method)).isEqualTo("995");
        isDown = true;
        assertThat(call(method)).isEqualTo("995");

        assertThat(requests).hasValue(2);
    }

    @Test
    void fallbackOfAnEviction_stillEvicts() throws Exception {
        isDown = false;
        call("synchronizedBlocking");
        isDown = true;

        assertThat(call("evict")).isEqualTo("unknown");
        assertThat(call("synchronizedBlocking")).isEqualTo("unknown");
    }
}
