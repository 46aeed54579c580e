package dev.reknit.testkit.store;

import dev.reknit.runtime.store.Store;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/**
 * The contract of {@link Store} as tests. To test an implementation, extend {@link LogContract} and
 * {@link SnapshotContract}, and implement {@link #open}:
 *
 * <pre>{@code
 * class JdbcLogTest extends LogContract {
 *     private final Database database = new Database();
 *
 *     @Override
 *     protected Store open() {
 *         return new JdbcStore(database.url());
 *     }
 * }
 * }</pre>
 *
 * <p>Needs JUnit Jupiter. Test power failures with {@link dev.reknit.testkit.crash.CrashSuite}.
 */
@Timeout(120)
public abstract class StoreContract {
    private final Appended appended = new Appended();
    private @Nullable Store store;

    /** For subclasses. */
    protected StoreContract() {}

    /**
     * Opens the store of this test. The first call must return an empty store, and later calls must reopen that same
     * store. At most one instance is open at a time.
     */
    protected abstract Store open();

    /** Abandons a store as if its process had been killed. The default implementation closes it cleanly. */
    protected void kill(Store running) {
        running.close();
    }

    /**
     * Makes all further writes of a store fail.
     *
     * @return false if that is not supported, which skips the failure tests
     */
    protected boolean breakDown(Store running) {
        return false;
    }

    @BeforeEach
    final void openTheStore() {
        store = open();
    }

    @AfterEach
    final void closeTheStore() {
        store().close();
    }

    /** Returns the currently open store of this test. */
    protected final Store store() {
        return Objects.requireNonNull(store, "the store is opened before each test");
    }

    /** Closes the store and opens it again. */
    protected final Store reopened() {
        store().close();
        store = open();
        return store;
    }

    /** Kills the store and opens it again. */
    protected final Store killed() {
        kill(store());
        store = open();
        return store;
    }

    /** Returns the records that this test has appended. */
    final Appended appended() {
        return appended;
    }
}
