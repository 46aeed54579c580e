package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Messages, operation and the recipes in a folder. */
@Tag("integration")
class FolderOperationTest {
    private final VirtualTime time = VirtualTime.manual();

    @TempDir
    Path folder;

    private Environment inFolder() {
        Environment created = new Environment(time, time, new Random(1));
        created.configuration().set("reknit.store.default.folder", folder.toString());
        created.configuration().set("reknit.store.default.segmentBytes", "1048576");
        return created;
    }

    @Nested
    class Messages extends MessageSuite {
        @Override
        protected Environment environment() {
            return inFolder();
        }

        @Override
        protected void advance(Duration by) {
            time.advance(by);
        }
    }

    @Nested
    class Operating extends OperationSuite {
        @Override
        protected Environment environment() {
            return inFolder();
        }

        @Override
        protected void advance(Duration by) {
            time.advance(by);
        }
    }

    @Nested
    class ManualRecipes extends RecipeSuite {
        @Override
        protected Environment environment() {
            return inFolder();
        }

        @Override
        protected void advance(Duration by) {
            time.advance(by);
        }
    }
}
