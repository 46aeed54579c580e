package dev.reknit.runtime.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A sweep deletes a lock file while it has the file open, which operating systems treat differently. */
class IdleLockFilesTest {
    private static final String IDLE = "lock idle[key=1]";
    private static final String HELD = "lock held[key=1]";
    private static final String ON_HOLD = "lock job[key=1]";

    @Test
    void sweep_deletesOnlyFreeLocks(@TempDir Path folder) throws IOException {
        try (FolderLeaseStore store = new FolderLeaseStore(folder)) {
            long idle = store.take(IDLE, 2 * System.currentTimeMillis()).token();
            store.release(IDLE, idle);
            long job = store.take(ON_HOLD).token();
            store.renew(ON_HOLD, job, Duration.ofHours(1));
            store.release(ON_HOLD, job);
            long held = store.take(HELD).token();

            store.deleteIdle(Long.MAX_VALUE);

            assertThat(folder.toFile().list())
                    .noneMatch(each -> each.contains("idle"))
                    .anyMatch(each -> each.contains("held"));
            assertThat(store.take(ON_HOLD).token()).isZero();
            long next = store.take(IDLE).token();
            assertThat(next).isGreaterThan(idle);
            store.release(IDLE, next);
            store.release(HELD, held);
        }
    }
}
