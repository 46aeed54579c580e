package dev.reknit.runtime.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.store.internal.ForwardingFolder;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller's thread may be stopped or denied file access during its own commit. That does not fail the journal. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AbortedCommitTest {
    private static final LogSettings SETTINGS = LogSettings.DEFAULTS.withSegmentBytes(64 << 10);

    private final Folder folder = new SimulatedDisk().open();
    private final List<String> writersOperations = new CopyOnWriteArrayList<>();
    private volatile String failingOperation = "";

    @ParameterizedTest
    @ValueSource(strings = {"write", "force"})
    void deniedCaller_isCommittedByTheWriter(String operation) {
        try (Log log = open(new SecurityException("planned"), operation)) {
            assertThat(append(log)).isEqualTo(2);
            assertThat(writersOperations).containsExactly("write", "force");
            append(log);
        }
        assertThreeRecordsAreRecovered();
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "force"})
    void stoppedCaller_failsAlone(String operation) {
        Error stop = new Error("planned");
        try (Log log = open(stop, operation)) {
            assertThatThrownBy(() -> append(log)).isSameAs(stop);
            append(log);
        }
        assertThreeRecordsAreRecovered();
    }

    @ParameterizedTest
    @ValueSource(strings = {"write", "force"})
    void diskFailure_isNotRetried(String operation) {
        IOException failure = new IOException("planned");
        try (Log log = open(failure, operation)) {
            assertThatThrownBy(() -> append(log))
                    .isInstanceOf(StoreFailedException.class)
                    .hasCause(failure);
        }
        assertThat(writersOperations).doesNotContain("write", "force");
    }

    private void assertThreeRecordsAreRecovered() {
        try (Log log = Log.open(folder, SETTINGS)) {
            assertThat(log.torn()).isNull();
            assertThat(log.durable())
                    .as("the position of the clean-shutdown marker")
                    .isEqualTo(4);
        }
    }

    private static long append(Log log) {
        return log.append(1, ByteBuffer.allocate(40), Durability.SYNC);
    }

    /** Opens a journal with one record, in which an operation then fails on the threads of callers. */
    private Log open(Throwable failure, String operation) {
        Log log = Log.open(
                new ForwardingFolder(folder) {
                    @Override
                    public DataFile create(String name) throws IOException {
                        return failing(super.create(name), failure);
                    }
                },
                SETTINGS);
        append(log);
        writersOperations.clear();
        failingOperation = operation;
        return log;
    }

    private DataFile failing(DataFile file, Throwable failure) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (IoThread.isCurrent()) {
                writersOperations.add(method.getName());
            } else if (method.getName().equals(failingOperation)) {
                throw failure;
            }
            return method.invoke(file, arguments);
        };
        return (DataFile) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {DataFile.class}, handler);
    }
}
