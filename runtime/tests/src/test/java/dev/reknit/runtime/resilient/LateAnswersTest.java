package dev.reknit.runtime.resilient;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Reknit;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An exception that ends its call and keeps its changes is not replaced by a timeout, which would be retried. */
@ReknitTest
class LateAnswersTest {
    static final class Declined extends Exception {
        private static final long serialVersionUID = 1;
    }

    static final class Till {
        @Ephemeral
        private final VirtualTime time;

        @Ephemeral
        int requests;

        int declines;

        Till(VirtualTime time) {
            this.time = time;
        }

        @Resilient(timeout = 500, answers = Declined.class)
        @Checkpointed(skipOn = Declined.class)
        @Idempotent
        void pay(boolean counts) throws Declined {
            decline(counts);
        }

        @Retry(abortOn = Declined.class)
        @Timeout(500)
        @Checkpointed(skipOn = Declined.class)
        void payOrAbort() throws Declined {
            decline(true);
        }

        @Resilient(timeout = 500, answers = Declined.class)
        @Checkpointed
        @Idempotent
        void payOrRollBack() throws Declined {
            decline(true);
        }

        @Resilient(timeout = 500, answers = IllegalStateException.class)
        @Checkpointed(restoreOn = IllegalArgumentException.class)
        @Idempotent
        void hang(boolean wraps) throws IOException {
            declines++;
            try {
                time.sleep(ofSeconds(1).toNanos());
            } catch (InterruptedException stop) {
                if (wraps) {
                    throw new IllegalStateException(stop);
                }
                throw new IOException("closed");
            }
        }

        /** The first answer is late, and the client ignores the interrupt. */
        private void decline(boolean counts) throws Declined {
            time.advance(ofMillis(++requests == 1 ? 900 : 10));
            if (counts) {
                declines++;
            }
            throw new Declined();
        }
    }

    private Till till;

    @BeforeEach
    void start(VirtualTime time) {
        till = new Till(time);
    }

    @Test
    void lateAnswer_isAppliedOnce() {
        assertThatThrownBy(() -> till.pay(true)).isInstanceOf(Declined.class);
        assertThat(till.declines).isEqualTo(1);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void lateExceptionInAbortOn_isAppliedOnce() {
        assertThatThrownBy(till::payOrAbort).isInstanceOf(Declined.class);
        assertThat(till.declines).isEqualTo(1);
    }

    @Test
    void lateAnswerWithoutChanges_timesOutAndIsRetried() {
        assertThatThrownBy(() -> till.pay(false)).isInstanceOf(Declined.class);
        assertThat(till.requests).isEqualTo(2);
    }

    @Test
    void lateAnswerThatIsRolledBack_timesOutAndIsRetried() {
        assertThatThrownBy(till::payOrRollBack).isInstanceOf(Declined.class);
        assertThat(till.requests).isEqualTo(2);
        assertThat(till.declines).isZero();
    }

    @Test
    void discardLateResult_discardsTheAnswer() {
        Reknit.configuration().set("Timeout/discardLateResult", "true");
        assertThatThrownBy(() -> till.pay(true)).isInstanceOf(Declined.class);
        assertThat(till.declines).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptedCallWithChanges_timesOut(boolean wraps) {
        assertThatThrownBy(() -> till.hang(wraps)).isInstanceOf(TimeoutException.class);
        assertThat(till.declines).isEqualTo(5);
    }
}
