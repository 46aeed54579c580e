package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Durability;
import dev.reknit.runtime.lock.LeaseStore;
import dev.reknit.runtime.store.internal.MemoryFolder;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The timer by which an {@link InlineStore} commits the records that nobody waits for. */
@Timeout(60)
class InlineStoreTimerTest {
    private final WatchedFolder folder = new WatchedFolder();
    private final InlineStore store = open(folder);

    @Test
    void recordLeftFromASuspension_isCommittedAfterIt() throws InterruptedException {
        store.suspendTimer();
        append(store);
        WatchedFolder other = new WatchedFolder();
        append(open(other));
        other.synced.await();
        assertThat(folder.synced.getCount()).isOne();

        store.resumeTimer();

        folder.synced.await();
    }

    @Test
    void recordAfterASuspension_isCommitted() throws InterruptedException {
        store.suspendTimer();
        store.resumeTimer();

        append(store);

        folder.synced.await();
    }

    private static InlineStore open(RemoteFolder folder) {
        return new InlineStore(
                folder, FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withAsyncDelay(Duration.ZERO)));
    }

    private static void append(Store to) {
        long unused = to.append(1, buffer -> buffer.putInt(7), Durability.ASYNC);
    }

    /** Signals the first sync of a folder that has files, which shows that a record was committed. */
    private static final class WatchedFolder extends MemoryFolder implements RemoteFolder {
        final CountDownLatch synced = new CountDownLatch(1);

        WatchedFolder() {
            super("memory");
        }

        @Override
        public void sync() {
            if (!list().isEmpty()) { // Opening syncs the empty folder.
                synced.countDown();
            }
        }

        @Override
        public @Nullable String outage() {
            return null;
        }

        @Override
        public void onFailure(Consumer<IOException> listener) {}

        @Override
        public void failOnOutage() {}

        @Override
        public LeaseStore openLocks(Map<String, String> settings) {
            throw new UnsupportedOperationException();
        }
    }
}
