package dev.reknit.runtime.durable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.OutboxTest.Letters;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An outbox keeps its attempt limit, even if the text of the handler's exception cannot be computed. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class UnprintableFailureTest {
    private final BlockingQueue<String> attempts = new LinkedBlockingQueue<>();

    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new NullPointerException("the response has no body");
        }
    }

    private void rejectBad(String message) {
        attempts.add(message);
        if (message.equals("bad")) {
            throw new UnprintableException();
        }
    }

    @Test
    void lastAttempt_isNotRepeated() throws InterruptedException {
        try (World world = new World(new SimulatedDisk())) {
            Letters letters = new Letters(this::rejectBad, 1);
            letters.write("bad", false);
            letters.write("good", false);

            assertThat(List.of(attempts.take(), attempts.take())).containsExactly("bad", "good");
        }
    }
}
