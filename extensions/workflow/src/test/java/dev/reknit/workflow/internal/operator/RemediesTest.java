package dev.reknit.workflow.internal.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.store.RunReader.Remedy;
import dev.reknit.workflow.internal.store.RunReason;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The records have no payloads, as in an encrypted store without its key. scenarios/frameworks/console runs the
 * commands.
 */
class RemediesTest {
    private static final StoredRecord START = record(0, Kind.START);
    private static final StoredRecord FAILURE = record(1, Kind.FAILURE);
    private static final StoredRecord BLOCK = record(0, Kind.BLOCK);

    private static StoredRecord record(int position, Kind kind) {
        return new StoredRecord(0, position, kind, "step" + position, 0, 1, "", new byte[0]);
    }

    private static List<String> actions(RunState state, String reason, StoredRecord... records) {
        return new Remedies("order", "a", new RunReason(reason), List.of(records))
                .in(state).stream().map(Remedy::action).toList();
    }

    @Test
    void bugOfAStep_isRetried_withForceIfAHandlerHasCalledAStep() {
        StoredRecord block = record(1, Kind.BLOCK);
        assertThat(actions(RunState.BLOCKED, "", START, FAILURE, block))
                .containsExactly("retry", "complete", "cancel", "abandon");
        assertThat(actions(RunState.BLOCKED, "", START, FAILURE, record(2, Kind.RESULT), block))
                .containsExactly("retry --force", "complete --force", "cancel", "abandon");
    }

    @Test
    void workThatMayBeDone_isCompletedFirst() {
        assertThat(actions(RunState.BLOCKED, RunReason.IN_DOUBT, START, record(1, Kind.BEGIN), BLOCK))
                .startsWith("complete", "retry");
        assertThat(actions(RunState.BLOCKED, RunReason.RESULT_OF + "step1", START, record(1, Kind.UNSAVED), BLOCK))
                .startsWith("complete", "retry");
    }

    @Test
    void message_isDiscardedFirst_onlyIfNoCodeCanReadIt() {
        String reason = RunReason.MISFIT + "x" + RunReason.MESSAGE_ID + "5f0c2a9e-7b41-d3c8-19aa-60e2f4b7c135";
        assertThat(actions(RunState.BLOCKED, reason + " (java.lang.ClassCastException)", START, BLOCK))
                .startsWith("discard", "retry");
        assertThat(actions(RunState.BLOCKED, reason + ": a field was renamed", START, BLOCK))
                .startsWith("retry", "discard");
    }

    @Test
    void compensation_isNeitherCancelledNorRetriedAfterItsEnd() {
        StoredRecord undo = record(0, Kind.UNDO);
        assertThat(actions(RunState.BLOCKED, "", START, FAILURE, undo, BLOCK)).containsExactly("retry", "abandon");
        assertThat(actions(RunState.FAILED, "", START, FAILURE, undo, record(-1, Kind.RESULT)))
                .containsExactly("delete");
        assertThat(actions(RunState.FAILED, "", START, FAILURE)).containsExactly("retry", "delete");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the quoting of a POSIX shell")
    void command_protectsItsArgumentsFromTheShellAndTheCommandLine() {
        Remedy remedy = new Remedy("", "complete", "--string", List.of("@@pay", "-1", "it's\n"));
        assertThat(Remedies.command(Remedies.prefix(List.of("my runs")), remedy))
                .isEqualTo("reknit runs 'my runs' complete VALUE -- @@@pay -1 'it'\\''s'$'\\u000a'''");
    }
}
