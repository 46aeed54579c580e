package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.Environment;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRecord.Kind;
import dev.reknit.workflow.internal.StoredRun;
import dev.reknit.workflow.internal.history.WaitRecords;
import dev.reknit.workflow.testing.WorkflowHistories;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
class FolderRepetitionTest extends RepetitionSuite {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }

    @Test
    void renamedField_failsTheReplayBeforeADeployment() {
        script.code = () -> Payments.price().toString();
        start(this::run);
        store.setPaused(true);
        record("k", beforeTheRename(new Renamed(80)));

        assertThatThrownBy(() -> WorkflowHistories.replayUnfinished(folder))
                .hasMessageContainingAll("script k", "@FormerNames(\"former\")");
    }

    @Test
    void renamedFieldOfAResultOrReply_isReportedWithItsRemedy() {
        byte[] value = beforeTheRename(new Renamed(80));
        UUID id = WaitRecords.hash("script", "k", "price", "1");
        byte[] reply = ByteBuffer.allocate(WaitRecords.ID_BYTES + value.length)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .put(value)
                .array();
        long now = store.now();
        StoredRun run = store.begin(
                new StoredRun("script", "k", id, 1, RunState.RUNNING, now, now, 1000, 1, 0, false, ""),
                new StoredRecord(0, 0, Kind.START, "", now, 0, "", new byte[0]));
        store.append(run, new StoredRecord(1, 1, Kind.REPLY, "reply to price", now, 0, "", reply));
        store.release(run, RunState.DONE, Archives.NEVER, "", new StoredRecord(2, 0, Kind.END, "", now, 0, "", value));

        assertThatThrownBy(() -> find("script", "k").await(Duration.ZERO))
                .isInstanceOf(WorkflowException.class)
                .hasMessageContainingAll("The result of the run k", "@FormerNames(\"former\")");
        assertThatThrownBy(() -> find("script", "k").ask("price", "x", "1", Renamed.class, Duration.ZERO))
                .isInstanceOf(WorkflowException.class)
                .hasMessageContainingAll("The reply of the run k", "@FormerNames(\"former\")");
    }
}
