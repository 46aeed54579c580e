package dev.reknit.workflow;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
@Tag("integration")
class FolderMapKillTest extends MapKillSuite {
    @TempDir
    Path folder;

    @Override
    protected List<String> options() {
        return List.of("-Dreknit.store.default.folder=" + folder);
    }
}
