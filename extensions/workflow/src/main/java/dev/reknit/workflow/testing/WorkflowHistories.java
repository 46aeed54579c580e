package dev.reknit.workflow.testing;

import dev.reknit.runtime.store.KeyProvider;
import dev.reknit.workflow.WorkflowRun;
import dev.reknit.workflow.internal.SavedHistories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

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

    /**
     * Replays all unfinished runs of a store on the served workflows, each as {@link #replay} does. A run that is
     * blocked already, and stays so for the same reason, does not fail the test.
     *
     * @param store a folder, which is only read and may be in use. The test itself must use another store, because
     *     serving a workflow executes its runs there
     * @return the names of the patches whose old branch is still needed, each with those runs as "workflow key"
     * @throws AssertionError if a run would be blocked, or its version is not served
     * @throws dev.reknit.runtime.store.StoreException if there is no store, it is damaged, or it is encrypted
     */
    public static Map<String, List<String>> replayUnfinished(Path store) throws IOException {
        return SavedHistories.replayUnfinished(store, null);
    }

    /** As {@link #replayUnfinished(Path)}, for an encrypted store. */
    public static Map<String, List<String>> replayUnfinished(Path store, KeyProvider keys) throws IOException {
        return SavedHistories.replayUnfinished(store, keys);
    }
}
