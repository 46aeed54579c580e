package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
@Tag("integration")
class FolderConcurrentSendersTest extends ConcurrentSendersSuite {
    @TempDir
    Path folder;

    @Override
    protected Environment environment() {
        Environment created = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }
}
