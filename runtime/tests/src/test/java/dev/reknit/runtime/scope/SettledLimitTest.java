package dev.reknit.runtime.scope;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.BreakerScope;
import dev.reknit.Classify;
import dev.reknit.Key;
import dev.reknit.RateLimit;
import dev.reknit.RateLimitException;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.testkit.RecordedEvents;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rate limits that take an estimate, and then the amount in the result. Woven. */
@ReknitTest
class SettledLimitTest {

    private static final int LIMIT = 1_000;

    private final Model model = new Model();

    static final class Model {
        @RateLimit(value = LIMIT, permitsParameter = 1, permitsUsed = "tokens", scope = BreakerScope.KEY)
        @Classify(connectsOnce = true)
        Long ask(@Key String user, int estimate, Callable<Long> answer) throws Exception {
            return answer.call();
        }

        @RateLimit(value = LIMIT, permitsParameter = 1, permitsUsed = "tokens", scope = BreakerScope.KEY)
        CompletableFuture<Long> askLater(@Key String user, int estimate, CompletableFuture<Long> answer) {
            return answer;
        }

        long tokens(Long answer) {
            return Math.abs(answer) == 13 ? Long.parseLong("unlucky") : answer;
        }
    }

    /** Returns the permits that a user has left, and takes them. */
    private int left(String user) throws Exception {
        int left = 0;
        try {
            while (true) {
                model.ask(user, 1, () -> 1L);
                left++;
            }
        } catch (RateLimitException exhausted) {
            return left;
        }
    }

    @ParameterizedTest
    @CsvSource({"FIXED,100,900", "FIXED,700,300", "FIXED,0,1000", "FIXED,-1,700", "SMOOTH,100,900", "SMOOTH,700,300"})
    void result_replacesTheEstimate_unlessItsAmountIsUnknown(String type, long used, int left) throws Exception {
        Reknit.configuration().set("RateLimit/type", type);

        model.ask("ann", 300, () -> used);

        assertThat(left("ann")).isEqualTo(left);
        assertThat(left("bob")).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @CsvSource({"FIXED,3000", "SMOOTH,2501"})
    void deficit_isPaidByTheTimeThatPasses(String type, long millis, VirtualTime time) throws Exception {
        Reknit.configuration().set("RateLimit/type", type);
        model.ask("ann", 1, () -> 3_500L);

        assertThatThrownBy(() -> model.ask("ann", 1, () -> 1L))
                .isInstanceOfSatisfying(
                        RateLimitException.class,
                        each -> assertThat(each.retryAfter()).hasMillis(millis));
        time.advance(Duration.ofSeconds(3));
        assertThat(left("ann")).isEqualTo(500);

        model.ask("bob", 1, () -> 3_500L);
        time.advance(Duration.ofHours(1));
        assertThat(left("bob")).isEqualTo(LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"FIXED", "SMOOTH"})
    void hugeAmount_doesNotOverflow(String type, VirtualTime time) throws Exception {
        Reknit.configuration().set("RateLimit/type", type);
        model.ask("ann", 1, () -> Long.MAX_VALUE);

        time.advance(Duration.ofDays(365));

        assertThat(left("ann")).isZero();
    }

    @Test
    void failedAttempt_costsItsEstimate_unlessItWasNotExecuted() throws Exception {
        for (Exception each : List.of(new IOException("reset"), new ConnectException("refused"))) {
            assertThatThrownBy(() -> model.ask(each.getMessage(), 300, () -> {
                        throw each;
                    }))
                    .isSameAs(each);
        }

        assertThat(List.of(left("reset"), left("refused"))).containsExactly(700, LIMIT);
    }

    @Test
    void brokenMethod_leavesTheEstimate_andTheResult(RecordedEvents events) throws Exception {
        assertThat(model.ask("ann", 300, () -> 13L)).isEqualTo(13);

        assertThat(left("ann")).isEqualTo(700);
        assertThat(events.withCode(RuntimeCode.RATE_LIMIT_UNSETTLED)).hasSize(1);
    }

    @Test
    void surplus_admitsAWaitingCallAtOnce(VirtualTime time) {
        Reknit.configuration().set("RateLimit/maxWait", "5s");
        CompletableFuture<Long> answer = new CompletableFuture<>();
        var _ = model.askLater("ann", 900, answer);
        CompletableFuture<Long> waiting = model.askLater("ann", 500, CompletableFuture.completedFuture(500L));
        assertThat(waiting).isNotDone();

        answer.complete(10L);
        time.advance(Duration.ZERO);

        assertThat(waiting).isCompleted();
    }

    /** The oracle is the sum of the results, from any moment to any later one. */
    @ParameterizedTest
    @CsvSource({"FIXED,3", "SMOOTH,3", "FIXED,1", "SMOOTH,1", "FIXED,0.33", "SMOOTH,0.33"})
    void wrongEstimates_keepEachKeyNearItsLimit(String type, double error, VirtualTime time) {
        Reknit.configuration().set("RateLimit/type", type);
        long seed = Long.getLong("reknit.seed", 1);
        Random random = new Random(seed);
        int seconds = 100;
        int maxCall = 150;
        int callers = 4;
        long[][] usedBySecond = new long[2][seconds + 1];
        List<List<Runnable>> running = List.of(new ArrayList<>(), new ArrayList<>());
        for (int tick = 0; tick < 100 * seconds; tick++) {
            for (int user = 0; user < 2; user++) {
                List<Runnable> calls = running.get(user);
                long used = 30 + random.nextInt(maxCall - 30);
                int estimate = (int) (used * (error == 1 ? Math.pow(3, random.nextDouble(-1, 1)) : error));
                CompletableFuture<Long> answer = new CompletableFuture<>();
                if (calls.size() < callers
                        && !model.askLater("user" + user, estimate, answer).isDone()) {
                    usedBySecond[user][tick / 100 + 1] += used;
                    calls.add(() -> answer.complete(used));
                }
                if (!calls.isEmpty() && random.nextInt(3) == 0) {
                    calls.remove(random.nextInt(calls.size())).run();
                }
            }
            time.advance(Duration.ofMillis(10));
        }

        for (long[] sums : usedBySecond) {
            Arrays.parallelPrefix(sums, Long::sum);
            assertThat(sums[seconds]).as("seed %d", seed).isGreaterThan(seconds * LIMIT * 6L / 10);
            for (int from = 0; from < seconds; from++) {
                for (int to = from + 1; to <= seconds; to++) {
                    assertThat(sums[to] - sums[from])
                            .as("seed %d, seconds %d to %d", seed, from, to)
                            .isLessThanOrEqualTo((to - from + 1L) * LIMIT + 3L * callers * maxCall);
                }
            }
        }
    }
}
