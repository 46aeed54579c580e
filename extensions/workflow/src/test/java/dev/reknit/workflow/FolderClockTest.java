package dev.reknit.workflow;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.SystemTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The suite in a folder. */
@Tag("integration")
class FolderClockTest extends ClockSuite {
    private final AtomicLong aheadMillis = new AtomicLong();

    @TempDir
    Path folder;

    private final class WallClock implements Clock {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public Instant instant() {
            return Instant.now().plusMillis(aheadMillis.get());
        }

        @Override
        public void sleep(long nanos) throws InterruptedException {
            SystemTime.INSTANCE.sleep(nanos);
        }
    }

    @Override
    protected Environment environment() {
        Environment created = new Environment(new WallClock(), SystemTime.INSTANCE, null);
        created.configuration().set("reknit.store.default.folder", folder.toString());
        return created;
    }

    @Override
    protected void shift(Duration by) {
        aheadMillis.addAndGet(by.toMillis());
    }
}
