package dev.reknit.workflow;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;

/** Kills processes whose runs are in a folder. */
class FolderKillTest extends KillSuite {
    @TempDir
    Path folder;

    @Override
    protected List<String> arguments() {
        return List.of("-Dreknit.store.default.folder=" + folder, WorkflowNode.class.getName());
    }
}
