package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.Environment;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The messages for a step whose receiver is missing, or is a mock. */
@Tag("integration")
class StepReceiverTest extends VirtualTimeFixture {
    @TempDir
    Path folder;

    private final Shop shop = new Shop();

    static class Bank {
        @Step
        void charge() {}
    }

    static final class Shop {
        volatile Bank bank;

        @Workflow
        void place() {
            bank.charge();
            Workflows.sleep(Duration.ofDays(1));
        }
    }

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @Test
    void nullReceiver_isNamed() {
        Workflows.serve(shop);
        assertThat(start(shop::place).reason()).contains(".bank\" is null");
    }

    @Test
    void replayOfARealStepOnAMock_namesTheMock(@TempDir Path files) throws IOException {
        shop.bank = new Bank();
        Workflows.serve(shop);
        WorkflowHistories.save(start(shop::place), files.resolve("history"));
        shop.bank = mock(Bank.class);

        assertThatThrownBy(() -> WorkflowHistories.replayUnfinished(folder))
                .hasMessageContaining("a mock of " + Bank.class.getName())
                .hasMessageNotContaining("patched");
        assertThatThrownBy(() -> WorkflowHistories.replay(files.resolve("history")))
                .hasMessageContaining("a mock of " + Bank.class.getName());
    }
}
