package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.reknit.Key;
import dev.reknit.Workflow;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

/** The virtual time of a test moves the workflows of its context. */
@Tag("integration")
@Timeout(180)
@SpringBootTest(classes = WorkflowTimeTest.Application.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
@ReknitTest
@DirtiesContext
class WorkflowTimeTest {
    @Import({ReknitAutoConfiguration.class, Expenses.class})
    static class Application {}

    static class Expenses {
        final AtomicInteger reminders = new AtomicInteger();

        @Workflow(name = "expense")
        String claim(@Key String id) {
            return Workflows.receive("approval", String.class, Duration.ofDays(3))
                    .orElse("expired");
        }

        /** Its waits keep their thread. */
        @Workflow
        void remind() {
            for (int i = 0; i < 5; i++) {
                try {
                    Workflows.sleep(Duration.ofDays(1));
                } finally {
                    reminders.incrementAndGet();
                }
            }
        }

        @Workflow
        Instant wake(Duration after) {
            Workflows.sleep(after);
            return Instant.now();
        }

        @Workflow
        String nap() {
            Workflows.sleep(Duration.ofMillis(5));
            return "awake";
        }
    }

    @Autowired
    Expenses expenses;

    @Test
    void advance_endsAWaitForAMessage(VirtualTime time) {
        WorkflowRun run = Workflows.start(() -> expenses.claim("late"));
        time.advance(Duration.ofDays(2));
        assertThat(run.state()).isEqualTo(RunState.WAITING);
        time.advance(Duration.ofDays(2));
        assertThat(run.await(Duration.ZERO)).isEqualTo("expired");
    }

    @Test
    void advanceByZero_letsARunReact(VirtualTime time) {
        WorkflowRun run = Workflows.start(() -> expenses.claim("approved"));
        time.advance(Duration.ofDays(1));
        Workflows.send("expense", "approved", "approval", "ann");
        time.advance(Duration.ZERO);
        assertThat(run.await(Duration.ZERO)).isEqualTo("ann");
    }

    @Test
    void advance_stopsAtEachWaitOnAThread(VirtualTime time) {
        WorkflowRun run = Workflows.start(expenses::remind);
        time.advance(Duration.ofHours(84));
        assertThat(expenses.reminders).hasValue(3);
        time.advance(Duration.ofDays(2));
        assertThat(run.state()).isEqualTo(RunState.DONE);
    }

    /** Each repetition begins at the real date. */
    @RepeatedTest(2)
    void directCallAndAwait_skipASleep(VirtualTime time) {
        Instant start = Instant.now();
        Duration week = Duration.ofDays(7);
        assertThat(expenses.wake(week)).isCloseTo(start.plus(week), within(1, ChronoUnit.DAYS));
        Instant second = (Instant) Workflows.start(() -> expenses.wake(week)).await(week.plusDays(1));
        assertThat(second).isCloseTo(start.plus(week).plus(week), within(1, ChronoUnit.DAYS));
        assertThat(time.now()).isGreaterThan(Duration.ofDays(13));
    }

    @Test
    void await_leavesTheTimeToASenderOnAnotherThread(VirtualTime time) throws InterruptedException {
        WorkflowRun run = Workflows.start(() -> expenses.claim("remote"));
        time.advance(Duration.ZERO);
        assertThatThrownBy(() -> run.await(Duration.ofMillis(1))).hasMessageContaining("VirtualTime.advance");
        Thread sender = new Thread(() -> Workflows.send("expense", "remote", "approval", "bob"));
        sender.start();
        assertThat(run.await(Duration.ofDays(4))).isEqualTo("bob");
        sender.join();
    }

    @Test
    void runThatIsLeftWaitingOnItsThread_isNoLeakOfTheTest(VirtualTime time) {
        WorkflowRun run = Workflows.start(() -> expenses.wake(Duration.ofSeconds(10)));
        time.advance(Duration.ZERO);
        assertThat(run.progress().completedSteps()).isEmpty();
    }

    @Test
    void realTime_stillPasses() {
        assertThat(expenses.nap()).isEqualTo("awake");
    }
}
