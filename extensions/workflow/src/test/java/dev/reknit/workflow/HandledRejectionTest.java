package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Key;
import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starting a run under a key that is in use is rejected. That depends on data, so a step may translate the rejection
 * into its own exception, which fails the run. Other rejections are bugs, and block the run.
 */
class HandledRejectionTest extends VirtualTimeFixture {
    @TempDir
    Path folder;

    private final Theater theater = new Theater();

    static final class Taken extends RuntimeException {
        private static final long serialVersionUID = 1;

        Taken(Throwable cause) {
            super(cause);
        }
    }

    final class Theater {
        volatile UnaryOperator<RuntimeException> handler = Taken::new;
        volatile Runnable claim = () -> Workflows.start(() -> seat("A1", "bob"));

        @Workflow(failOn = RuntimeException.class)
        void buy() {
            script.pay("bob");
            claim();
        }

        @Workflow(failOn = {})
        void buyWithoutFailOn() {
            script.pay("bob");
            claim();
        }

        @Step
        void claim() {
            try {
                claim.run();
            } catch (RefusedCallException rejected) {
                throw handler.apply(rejected);
            }
        }

        @Workflow
        void seat(@Key String seat, String buyer) {}
    }

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @BeforeEach
    void sellTheSeat() {
        Workflows.serve(theater);
        theater.seat("A1", "ann");
    }

    private List<RunState> buyBothWays() {
        return List.of(
                start(theater::buy).state(), start(theater::buyWithoutFailOn).state());
    }

    @Test
    void keyInUse_asTheCauseOfTheApplicationsException_failsTheRunAndRefunds() {
        assertThat(buyBothWays()).containsExactly(RunState.FAILED, RunState.BLOCKED);
        assertThat(script.calls).containsExactly("pay bob", "refund paid bob", "pay bob");
    }

    @Test
    void unhandledKeyInUse_andAnyOtherRejection_blockTheRun() {
        theater.handler = rejected -> rejected;
        assertThat(buyBothWays()).containsOnly(RunState.BLOCKED);
        theater.handler = CompletionException::new;
        assertThat(buyBothWays()).containsOnly(RunState.BLOCKED);

        theater.handler = Taken::new;
        theater.claim = () -> Script.atomically(() -> script.nap("in a transaction"));
        assertThat(buyBothWays()).containsOnly(RunState.BLOCKED);
        assertThat(script.calls).containsOnly("pay bob");
    }
}
