package dev.reknit.workflow.testing;

import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.internal.SavedHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that changed code can still resume the runs of an earlier release. */
public final class WorkflowHistories {
    private WorkflowHistories() {}

    /**
     * Writes the history of a run to a text file, replacing its content. The file contains the run's arguments and
     * results without encryption.
     *
     * @param run a run in any state, from {@code Workflows.start} or {@code Workflows.find}
     */
    public static void save(WorkflowRun run, Path file) throws IOException {
        Files.write(file, SavedHistories.save(run));
    }

    /**
     * Replays a saved history on the served workflow with its name and version. No step executes, and nothing is
     * recorded. Code beyond the last record is not checked.
     *
     * @throws AssertionError if that version is not served, or its code would block the run
     * @throws IllegalArgumentException if the file is not a saved history
     */
    public static void replay(Path file) throws IOException {
        SavedHistories.replay(Files.readAllLines(file), file.toString());
    }
}
