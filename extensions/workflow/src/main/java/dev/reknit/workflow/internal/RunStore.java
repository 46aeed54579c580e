package dev.reknit.workflow.internal;

import dev.reknit.workflow.RunState;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Holds the runs of one store, and decides who owns them. Thread-safe.
 *
 * <p>Writes are durable on return. {@link #begin} and {@link #record} instead join the thread's atomic call or
 * transaction, if there is one. An owner's write throws {@link FencedException} unless id and epoch still match.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunStore extends AutoCloseable {
    /** Returns the store's time in epoch milliseconds, without a round trip. */
    long now();

    /** Inserts a run, which this process owns if it is RUNNING. If name and key exist, returns that run instead. */
    StoredRun begin(StoredRun run, StoredRecord start);

    /** Checks, before a step acts, that its record can join the atomic call of this thread. */
    default void checkJoinable() {}

    /**
     * Appends a record, sets the state and resets the claims.
     *
     * @return whether cancellation was requested
     */
    boolean record(StoredRun run, StoredRecord record, RunState state);

    /**
     * Gives up ownership to wait, block or end, resets the claims, and appends a last record if there is one. A run
     * that becomes WAITING is due at once if its cancellation was requested.
     */
    void release(StoredRun run, RunState state, long due, String reason, @Nullable StoredRecord last);

    /**
     * Takes active, due runs that have no live owner; none while paused. Raises their epoch and claims, and turns
     * WAITING into RUNNING.
     *
     * @param workflows values of {@link StoredRun#workflow}
     * @param oneSuspect whether one of the runs may be {@linkplain StoredRun#isSuspect suspect}; otherwise none is
     */
    List<StoredRun> claim(Set<String> workflows, int limit, boolean oneSuspect);

    /** Takes one run under the same conditions; null if they do not hold. */
    @Nullable
    StoredRun claim(String name, String key);

    /** Returns a run; null if there is none. */
    @Nullable
    StoredRun find(String name, String key);

    /** Returns the first record of a run, as the transaction of this thread sees it; null if there is none. */
    @Nullable
    StoredRecord start(StoredRun run);

    /** Returns the records with the run's id, by index. */
    List<StoredRecord> history(StoredRun run);

    /** Returns runs sorted by name and key, after the given pair; two empty strings select the first page. */
    List<StoredRun> list(@Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit);

    /** Counts the runs. */
    List<Count> counts();

    /** Requests cancellation, and makes a WAITING run due. Returns false if the run has ended or is gone. */
    boolean cancel(StoredRun run);

    /**
     * Changes a run for an operator: raises the epoch, clears owner and claims, and keeps only the first records.
     *
     * @param records how many to keep; {@link Integer#MAX_VALUE} for all
     * @return false, without a change, unless id, epoch and state are as expected
     */
    boolean reset(StoredRun expected, RunState state, long due, String reason, int records);

    /** Deletes an ended run with its records. Returns false if it has not ended or is gone. */
    boolean delete(StoredRun run);

    /** Deletes some ended runs that are due, each atomically with its records, and returns their number. */
    int purge(int limit);

    /** Durably stops or allows claims by all processes. */
    void setPaused(boolean paused);

    /** Returns whether claims are stopped. */
    boolean isPaused();

    /** Gives up all runs that this process still owns. */
    @Override
    void close();

    /** The number of runs of one workflow version in one state, and the earliest of their due times. */
    record Count(String name, int version, RunState state, long runs, long oldestDue) {}
}
