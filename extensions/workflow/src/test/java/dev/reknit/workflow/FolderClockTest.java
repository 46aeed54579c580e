package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
@Tag("integration")
class FolderClockTest extends ClockSuite {
    private final ShiftedClock clock = new ShiftedClock();

    @TempDir
    Path folder;

    @Override
    protected Environment environment() {
        Environment created = new Environment(clock, SystemTime.INSTANCE, null);
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }

    @Override
    protected void shift(Duration by) {
        clock.shift(by);
    }
}
