package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.internal.StackReserve;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.runtime.store.internal.StagedFolder;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Which thread commits a batch, and what happens to other threads while a caller commits. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DirectCommitTest {
    private static final String CALLER = "caller";
    private static final String WRITER = "writer";
    private static final LogSettings SETTINGS =
            LogSettings.DEFAULTS.withSegmentBytes(64 << 10).withAsyncDelay(Duration.ofMinutes(1));

    /** The thread that has fsynced each batch: the caller itself, or the journal's writer thread. */
    private final List<String> committers = new CopyOnWriteArrayList<>();

    private volatile IoThread.Action duringCallersFsync = () -> {};

    @Test
    void loneCaller_commitsItself(@TempDir Path path) throws IOException {
        try (Folder folder = DiskFolder.open(path);
                Log log = open(folder, SETTINGS)) {
            Thread.currentThread().interrupt();
            append(log, Durability.SYNC);
            append(log, Durability.GROUP);
            log.awaitDurable(append(log, Durability.ASYNC));

            assertThat(Thread.interrupted()).isTrue();
            assertThat(committers).hasSize(3).containsOnly(OS.WINDOWS.isCurrentOs() ? WRITER : CALLER);
        }
    }

    @Test
    void folderThatMapsNames_leavesTheFileOfThatNameAlone(@TempDir Path path) throws IOException {
        try (Folder folder = DiskFolder.open(path)) {
            Log.open(folder, SETTINGS).close();
            byte[] original = Files.readAllBytes(path.resolve(Segments.name(1)));
            Folder staged = new StagedFolder(folder, folder);
            for (int start = 0; start < 3; start++) {
                try (Log log = Log.open(staged, SETTINGS)) {
                    assertThat(append(log, Durability.SYNC)).isEqualTo(2L * start + 1);
                }
            }
            assertThat(path.resolve(Segments.name(1))).hasBinaryContent(original);
        }
    }

    @Test
    void customDataFile_isCommittedByTheWriter() {
        try (Log log = open(new HeldForces(new SimulatedDisk().open()), SETTINGS)) {
            append(log, Durability.SYNC);
            assertThat(committers).containsExactly(WRITER);
        }
    }

    @Test
    void newSegment_isStartedByTheWriter() {
        try (Log log = open()) {
            for (int i = 0; i < 3; i++) {
                log.append(1, ByteBuffer.allocate(30 << 10), Durability.SYNC);
            }
            assertThat(committers).containsExactly(CALLER, CALLER, WRITER);
        }
    }

    @Test
    void virtualThread_leavesTheCommitToTheWriter() throws Exception {
        try (Log log = open()) {
            FutureTask<Long> call = new FutureTask<>(() -> append(log, Durability.SYNC));
            Thread.startVirtualThread(call);
            assertThat(call.get()).isOne();
            assertThat(committers).containsExactly(WRITER);
        }
    }

    @Test
    void callerWithLittleStack_leavesTheCommitToTheWriter() {
        try (Log log = open()) {
            append(log, Durability.SYNC);
            appendNearTheEndOfTheStack(log, 0);
            assertThat(committers).containsExactly(CALLER, WRITER);
        }
    }

    /** Descends until the probe has failed in a hundred frames in a row. */
    private static void appendNearTheEndOfTheStack(Log log, int framesInReserve) {
        if (framesInReserve < 100) {
            appendNearTheEndOfTheStack(log, StackReserve.isAvailable() ? 0 : framesInReserve + 1);
        } else {
            append(log, Durability.SYNC);
        }
    }

    @Test
    void callersThatArriveMeanwhile_shareTheNextFsync() throws Exception {
        try (Log log = open()) {
            FutureTask<Long> second = new FutureTask<>(() -> append(log, Durability.SYNC));
            FutureTask<Long> third = new FutureTask<>(() -> append(log, Durability.SYNC));
            duringCallersFsync = () -> List.of(second, third).forEach(each -> runUntilItWaits(each, "await"));
            append(log, Durability.SYNC);

            assertThat(List.of(second.get(), third.get())).containsExactly(2L, 3L);
            assertThat(committers).containsExactly(CALLER, WRITER);
        }
    }

    @Test
    void asynchronousRecordThatArrivesMeanwhile_isWrittenWithoutAnotherCall() {
        try (Log log = open(new SimulatedDisk().open(), SETTINGS.withAsyncDelay(Duration.ofMillis(1)))) {
            duringCallersFsync = () -> append(log, Durability.ASYNC);
            append(log, Durability.SYNC);
            log.awaitDurable(2, Durability.ASYNC);
            assertThat(committers).containsExactly(CALLER, WRITER);
        }
    }

    @Test
    void close_waitsForTheCallersCommit() throws Exception {
        Log log = open();
        FutureTask<Boolean> closing = new FutureTask<>(log::close, true);
        duringCallersFsync = () -> runUntilItWaits(closing, "join");
        append(log, Durability.SYNC);
        closing.get();

        assertThat(log.failure()).isNull();
        assertThat(committers).containsExactly(CALLER, WRITER);
    }

    @Test
    void failedFsync_failsTheWaitingCallersAndWritesNothingMore() {
        try (Log log = open()) {
            FutureTask<Long> second = new FutureTask<>(() -> append(log, Durability.SYNC));
            duringCallersFsync = () -> {
                runUntilItWaits(second, "await");
                throw new IOException("planned");
            };

            assertThatThrownBy(() -> append(log, Durability.SYNC)).isInstanceOf(StoreFailedException.class);
            assertThatThrownBy(second::get).hasCauseInstanceOf(StoreFailedException.class);
            assertThat(log.durable()).isZero();
        }
        assertThat(committers).containsExactly(CALLER);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "The writer thread commits to all disk files")
    void folderThatIsTakenOverDuringTheFsync_acknowledgesNothing(@TempDir Path path) throws IOException {
        try (Folder folder = DiskFolder.open(path);
                Log log = open(folder, SETTINGS)) {
            duringCallersFsync = () -> Files.writeString(path.resolve(FolderLock.NAME), "a rival");
            assertThatThrownBy(() -> append(log, Durability.SYNC)).hasMessageContaining("open in another process");
        }
    }

    private static long append(Log log, Durability durability) {
        return log.append(1, ByteBuffer.allocate(40), durability);
    }

    /** Starts a task on another thread, and returns once that thread is in a method of the given name. */
    private static void runUntilItWaits(Runnable task, String method) {
        Thread thread = new Thread(task);
        thread.start();
        while (Stream.of(thread.getStackTrace())
                .noneMatch(each -> each.getMethodName().equals(method))) {
            Thread.onSpinWait();
        }
    }

    private Log open() {
        return open(new SimulatedDisk().open(), SETTINGS);
    }

    private Log open(Folder folder, LogSettings settings) {
        return Log.open(
                new ForwardingFolder(folder) {
                    @Override
                    public DataFile create(String name) throws IOException {
                        return observed(super.create(name));
                    }
                },
                settings);
    }

    /** Records the calls of {@link DataFile#force(Runnable)}, which only commits use. */
    private DataFile observed(DataFile file) {
        InvocationHandler observer = (proxy, method, arguments) -> {
            if (method.getName().equals("force") && arguments != null) {
                committers.add(IoThread.isCurrent() ? WRITER : CALLER);
                if (!IoThread.isCurrent()) {
                    duringCallersFsync.run();
                }
            }
            try {
                return method.invoke(file, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (DataFile)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {DataFile.class}, observer);
    }
}
