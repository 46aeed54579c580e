package dev.reknit.runtime.durable.commit;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The linearizability checker detects each kind of violation. */
class CounterHistoryTest {
    private final CounterHistory history = new CounterHistory();

    @BeforeEach
    void begin() {
        history.found("k", 5);
    }

    @Test
    void unfinishedCall_mayOrMayNotHaveTakenEffect() {
        history.begun(1, "k");
        assertThatCode(() -> history.check(Map.of("k", 5L))).doesNotThrowAnyException();
        assertThatCode(() -> history.check(Map.of("k", 6L))).doesNotThrowAnyException();
    }

    @Test
    void moreIncrementsThanCalls_areDetected() {
        history.begun(1, "k");
        assertThatThrownBy(() -> history.check(Map.of("k", 7L))).hasMessageContaining("nobody made it");
    }

    @Test
    void fewerIncrementsThanAcknowledged_areDetected() {
        history.begun(1, "k");
        history.ended(1, "k", 6);
        assertThatThrownBy(() -> history.check(Map.of("k", 5L))).hasMessageContaining("6 was acknowledged, 5 is there");
    }

    @Test
    void twoCallsWithTheSameResult_areDetected() {
        history.begun(1, "k");
        history.begun(2, "k");
        history.ended(1, "k", 6);
        assertThatThrownBy(() -> history.ended(2, "k", 6)).hasMessageContaining("two calls returned 6");
    }

    @Test
    void laterCallWithASmallerResult_isDetected() {
        history.begun(2, "k");
        history.begun(1, "k");
        history.ended(1, "k", 7);
        history.begun(3, "k");
        assertThatThrownBy(() -> history.ended(3, "k", 6)).hasMessageContaining("had ended before it began");
    }

    @Test
    void gapThatOnlyALaterCallCouldFill_isDetected() {
        history.begun(1, "k");
        history.ended(1, "k", 7);
        history.begun(2, "k");
        assertThatThrownBy(() -> history.check(Map.of("k", 7L))).hasMessageContaining("nobody made it 6");
    }
}
