package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
@Tag("integration")
class FolderMapTest extends MapSuite {
    @TempDir
    Path folder;

    @Override
    protected void configure(Environment empty) {
        empty.configuration().set("reknit.store.default.folder", folder.toString());
    }
}
