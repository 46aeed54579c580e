package dev.reknit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The verifier distinguishes linearizable histories from others. */
class VerifierTest {
    private final History history = new History();

    @Test
    void consistentAnswers_areAccepted() throws Exception {
        history.get(() -> 0);
        history.add(1, () -> 1);
        history.add(2, () -> history.add(3, () -> 4) + 2); // One within the other: both orders are possible.
        history.get(() -> 6);
        assertThat(history.isLinearizable()).isTrue();
    }

    @Test
    void staleRead_isRejected() throws Exception {
        history.add(1, () -> 1);
        history.get(() -> 0);
        assertThat(history.isLinearizable()).isFalse();
    }

    @Test
    void callAppliedTwice_isRejected() throws Exception {
        history.add(1, () -> 1);
        history.add(2, () -> 5);
        assertThat(history.isLinearizable()).isFalse();
    }

    @Test
    void unansweredCall_takesEffectOnceAtAnyTimeOrNever() throws Exception {
        history.unanswered(5, history.moment());
        history.get(() -> 0);
        assertThat(history.isLinearizable()).isTrue();
        history.get(() -> 5);
        assertThat(history.isLinearizable()).isTrue();
        history.get(() -> 0);
        assertThat(history.isLinearizable()).isFalse();
    }

    @Test
    void longHistoryWithConcurrentReads_isDecided() throws Exception {
        history.unanswered(5, history.moment());
        for (int i = 0; i < 100; i++) {
            history.get(() -> history.get(() -> history.get(() -> 0)));
        }
        history.add(1, () -> 6);
        history.add(History.REMOVE, () -> 0);
        assertThat(history.isLinearizable()).isTrue();
        history.get(() -> 6);
        assertThat(history.isLinearizable()).isFalse();
    }
}
