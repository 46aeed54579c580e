package dev.reknit.benchmarks.pending;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Each contender delivers its result, and guards the work itself: ten pending calls fill its bulkhead. */
class PendingCallsTest {
    @Test
    void tenStagesArePending_theNextCallFails() {
        for (Stages each : List.of(new Stages.Reknit(), new Stages.Resilience4j(/* timesOut= */ false))) {
            assertThat(each.get()).isEqualTo(PendingCalls.ANSWER);
            for (int i = 0; i < 10; i++) {
                assertThat(each.call()).isNotDone();
            }
            assertThatThrownBy(() -> each.call().toCompletableFuture().get(1, MINUTES))
                    .isInstanceOf(ExecutionException.class);
        }
    }

    @Test
    void otherContenders_deliverTheirResult() {
        for (Supplier<String> each : List.of(
                new Stages.Preset(),
                new Stages.Resilience4j(/* timesOut= */ true),
                new Stages.SmallRye(/* timesOut= */ true),
                new Monos.Reknit(),
                new Monos.Resilience4j(),
                new Unis.Reknit(),
                new Unis.Resilience4j())) {
            assertThat(each.get()).isEqualTo(PendingCalls.ANSWER);
        }
    }

    @Test
    void tenSinglesArePending_theNextCallFails() {
        for (Singles each : List.of(new Singles.Reknit(), new Singles.Resilience4j())) {
            assertThat(each.get()).isEqualTo(PendingCalls.ANSWER);
            for (int i = 0; i < 10; i++) {
                each.call().test().assertNoErrors();
            }
            each.call().test().awaitDone(1, MINUTES).assertError(RuntimeException.class);
        }
    }
}
