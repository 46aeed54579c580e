package dev.reknit.models;

import static org.assertj.core.api.Assertions.assertThat;

import com.openai.errors.OpenAIServiceException;
import dev.reknit.samples.assistant.standin.Protocol;
import dev.reknit.samples.assistant.standin.Reply;
import dev.reknit.springai.ResilientChatModel;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.retry.RetryConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.openai.OpenAiChatModel;
import org.springframework.ai.openai.OpenAiChatOptions;

/**
 * Sends the same calls through three clients at once, each to its own pair of providers, and prints the table of
 * docs/performance/incidents.md. It takes real time, since the clients of the providers have no virtual clock.
 */
@Tag("integration")
@EnabledIfSystemProperty(named = "reknit.slow", matches = "true")
class IncidentsTest extends Providers {

    private static final int CALLS_PER_SECOND = 20;
    private static final int SECONDS = 20;
    private static final int ATTEMPTS = 5;
    private static final Reply ANSWER = new Reply.Text("answer", 100);

    private volatile long began;

    enum Incident {
        /** The first provider answers 500 from the second 3 to the second 17. */
        OUTAGE,
        /** In that time, each provider admits 10 requests in each period of two seconds, and answers 429 to others. */
        THROTTLING
    }

    /** The providers of one client. */
    private final class Pair {
        final AtomicInteger wasted = new AtomicInteger();
        final List<ChatModel> models = new ArrayList<>();

        Pair(Incident incident) throws IOException {
            for (int i = 0; i < 2; i++) {
                boolean isFirst = i == 0;
                Map<Long, Integer> admitted = new ConcurrentHashMap<>();
                models.add(model(Protocol.OPENAI, _ -> {
                    long millis = (System.nanoTime() - began) / 1_000_000;
                    Reply reply = ANSWER;
                    if (began != 0 && millis >= 3_000 && millis < 17_000) {
                        if (incident == Incident.OUTAGE && isFirst) {
                            reply = new Reply.Failure(500, "server_error", "");
                        } else if (incident == Incident.THROTTLING
                                && admitted.merge(millis / 2_000, 1, Integer::sum) > 10) {
                            reply = new Reply.Failure(429, "rate_limit_error", "" + (2 - millis / 1_000 % 2));
                        }
                    }
                    wasted.addAndGet(reply instanceof Reply.Failure ? 1 : 0);
                    return reply;
                }));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void incident_isReported(Incident incident) throws Exception {
        List<Pair> pairs = List.of(new Pair(incident), new Pair(incident), new Pair(incident));
        List<ChatModel> clients =
                List.of(pairs.get(0).models.getFirst(), resilience4j(pairs.get(1)), reknit(pairs.get(2)));
        clients.forEach(each -> each.call("warm up"));
        List<AtomicInteger> answered =
                Stream.generate(AtomicInteger::new).limit(3).toList();

        began = System.nanoTime();
        try (ScheduledExecutorService arrivals = Executors.newSingleThreadScheduledExecutor();
                ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<?> last = CompletableFuture.completedFuture(true);
            for (int call = 0; call < SECONDS * CALLS_PER_SECOND; call++) {
                Runnable arrive = () -> IntStream.range(0, 3).forEach(i -> {
                    var _ = callers.submit(() -> {
                        clients.get(i).call("question");
                        answered.get(i).incrementAndGet();
                    });
                });
                last = arrivals.schedule(arrive, call * 1_000L / CALLS_PER_SECOND, TimeUnit.MILLISECONDS);
            }
            last.get();
        }

        for (int i = 0; i < 3; i++) {
            String name = List.of("Spring AI", "Resilience4j", "Reknit").get(i);
            System.out.printf("| %s | %s | %s | %s |%n", incident, name, answered.get(i), pairs.get(i).wasted);
        }
        if (incident == Incident.OUTAGE) {
            assertThat(answered.get(2)).hasValue(SECONDS * CALLS_PER_SECOND);
        }
    }

    private static ChatModel reknit(Pair pair) {
        return ResilientChatModel.builder("chat")
                .member("first", pair.models.get(0))
                .member("second", pair.models.get(1))
                .idempotent(true)
                .build();
    }

    /** A breaker for each provider, a failover by hand, and a retry with the same waits that obeys Retry-After. */
    private static ChatModel resilience4j(Pair pair) {
        CircuitBreakerConfig settings = CircuitBreakerConfig.custom()
                .slidingWindowSize(10)
                .minimumNumberOfCalls(10)
                .permittedNumberOfCallsInHalfOpenState(2)
                .waitDurationInOpenState(Duration.ofSeconds(5))
                .build();
        List<Function<Prompt, ChatResponse>> members = new ArrayList<>();
        for (ChatModel each : pair.models) {
            OpenAiChatOptions options =
                    ((OpenAiChatModel) each).getOptions().mutate().maxRetries(0).build();
            ChatModel once = OpenAiChatModel.builder().options(options).build();
            members.add(io.github.resilience4j.circuitbreaker.CircuitBreaker.decorateFunction(
                    io.github.resilience4j.circuitbreaker.CircuitBreaker.of("provider", settings), once::call));
        }
        RetryConfig waits = RetryConfig.custom()
                .maxAttempts(ATTEMPTS)
                .intervalBiFunction((attempt, outcome) -> Math.max(
                                250L << attempt,
                                outcome.getLeft() instanceof OpenAIServiceException response
                                        ? response.headers().values("retry-after").stream()
                                                        .mapToLong(Long::parseLong)
                                                        .sum()
                                                * 1_000
                                        : 0)
                        + ThreadLocalRandom.current().nextInt(250))
                .build();
        return io.github.resilience4j.retry.Retry.decorateFunction(
                io.github.resilience4j.retry.Retry.of("chat", waits), (Prompt prompt) -> {
                    try {
                        return members.getFirst().apply(prompt);
                    } catch (RuntimeException failure) {
                        return members.getLast().apply(prompt);
                    }
                })::apply;
    }
}
