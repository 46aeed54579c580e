package dev.reknit.migration;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import dev.reknit.spring.ReknitApplication;
import dev.reknit.testkit.VirtualTime;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreakerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** One application on the real Resilience4j, and migrated to Reknit with the same settings, in virtual time. */
final class BothLibraries implements AutoCloseable {
    final Example peer;
    final Example reknit;

    private final PeerTime peerTime;
    private final Environment.Binding binding;

    /**
     * Starts both applications.
     *
     * @param classes the beans, written for Resilience4j; {@code Mono} and {@code Flux} need no import
     */
    BothLibraries(List<String> classes, String yaml, Map<String, Object> variables, Path folder, VirtualTime time)
            throws Exception {
        List<String> before = new ArrayList<>(classes.stream()
                .map(each -> each.replaceAll("\\b(Mono|Flux)<", "reactor.core.publisher.$1<"))
                .toList());
        List<String> after = before.stream().map(BothLibraries::migrated).toList();
        before.add(PeerTime.BEAN);
        peerTime = new PeerTime(time);
        peer = new Example("resilience4j", before, yaml, variables, folder);
        peerTime.applyTo(peer);
        // The factories of Resilience4j are on the class path too, and would take precedence.
        String own = "reknit.compatibility: resilience4j\nspring.cloud.circuitbreaker.resilience4j.enabled: false\n";
        reknit = new Example("reknit", after, yaml + own, variables, folder);
        binding = reknit.bean(ReknitApplication.class).configure(Environment.current());
    }

    /** Translates the annotations as the guide shows. */
    private static String migrated(String source) {
        return source.replace("@RateLimiter", "@RateLimit")
                .replace("@TimeLimiter", "@Timeout")
                .replaceAll("(@\\w+\\(name = \"[^\"]+\"), (fallbackMethod = \"\\w+\")\\)", "@Fallback($2) $1)")
                .replace("@Retry(", "@Idempotent @Retry(");
    }

    /** Closes all breakers, and then returns what each library does; first Resilience4j. */
    <T> List<T> run(Function<Example, T> calls) {
        peer.bean(CircuitBreakerRegistry.class).getAllCircuitBreakers().forEach(CircuitBreaker::reset);
        Reknit.circuitBreakers().all().forEach(Control::reset);
        return List.of(calls.apply(peer), calls.apply(reknit));
    }

    /** Calls a method, and subscribes to its publisher. The result of a {@code Flux} is the list of its elements. */
    static CompletableFuture<?> subscribe(Example example, String method, Object server) {
        Object publisher = example.start(method, server).join();
        return (publisher instanceof Flux<?> flux ? flux.collectList() : (Mono<?>) publisher).toFuture();
    }

    /** Calls through Spring Cloud's blocking factory. The table of differences lists the wrapper that this removes. */
    static CompletableFuture<?> viaCloud(Example example, String id, String group, Callable<String> server) {
        Supplier<Object> call = () -> undeclared(server);
        Object outcome =
                example.bean(CircuitBreakerFactory.class).create(id, group).run(call, failure -> failure);
        while (outcome instanceof ExecutionException wrapper) {
            outcome = wrapper.getCause();
        }
        return outcome instanceof Throwable failure
                ? CompletableFuture.failedFuture(failure)
                : CompletableFuture.completedFuture(outcome);
    }

    /** Calls through Spring Cloud's reactive factory. */
    static CompletableFuture<?> viaReactiveCloud(Example example, String id, String group, Mono<String> server) {
        return example.bean(ReactiveCircuitBreakerFactory.class)
                .create(id, group)
                .run(server, Mono::error)
                .toFuture();
    }

    /** Throws checked exceptions as a Feign client does. */
    @SuppressWarnings("unchecked")
    private static <X extends Exception> String undeclared(Callable<String> server) throws X {
        try {
            return server.call();
        } catch (Exception failure) {
            throw (X) failure;
        }
    }

    @Override
    public void close() throws IOException {
        binding.close();
        reknit.close();
        peer.close();
        peerTime.close();
    }
}
