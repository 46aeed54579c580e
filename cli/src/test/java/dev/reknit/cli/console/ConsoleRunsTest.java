package dev.reknit.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.RunReader.Activity;
import dev.reknit.workflow.internal.RunReader.Detail;
import dev.reknit.workflow.internal.RunReader.Entry;
import dev.reknit.workflow.internal.RunReader.Report;
import dev.reknit.workflow.internal.RunReader.Run;
import dev.reknit.workflow.internal.RunReader.Summary;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsoleRunsTest {
    private static final Detail START = record(0, "START");
    private static final Detail FAILURE = record(1, "FAILURE");
    private static final Detail BLOCK = record(1, "BLOCK");

    private static Detail record(int position, String kind) {
        return new Detail(new Entry(position, kind, "step" + position, 0, 0, ""), "", "");
    }

    private static List<String> actionsOfBlocked(Detail... records) {
        Run run = new Run("order", "a", 1, RunState.BLOCKED, 0, 0, false, "");
        return ConsoleRuns.actions(
                new Report(new Summary(run, Activity.NONE, 0, "", 0, 0, "", "", ""), List.of(records)));
    }

    @Test
    void retry_isOffered_unlessAHandlerHasCalledAStep() {
        assertThat(actionsOfBlocked(START, FAILURE, BLOCK)).containsExactly("retry", "cancel", "abandon");
        assertThat(actionsOfBlocked(START, FAILURE, record(2, "RESULT"), BLOCK)).containsExactly("cancel", "abandon");
    }
}
