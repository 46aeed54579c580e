package dev.reknit.runtime.durable;

import dev.reknit.runtime.Description;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A store with durable objects, as {@code dev.reknit:type=Store,name="..."}. Objects are named as in the log lines: {@code OrderBook
 * "main"}.
 */
@Description("A store with durable objects")
public interface StoreMXBean {
    @Description("Location of the store")
    String getWhere();

    @Description("Whether the store has failed, and rejects writes until it is reopened")
    boolean isEnded();

    @Description("Why its database is unavailable, or null; the store resumes by itself")
    default @Nullable String getOutage() {
        return null;
    }

    @Description("The backup repository, without credentials; empty if none is configured")
    default String getBackupTarget() {
        return "";
    }

    @Description("Why the last backup failed; empty if it did not")
    default String getBackupFailure() {
        return "";
    }

    @Description("Live durable objects")
    String[] getObjects();

    @Description("Total number of calls that have changed an object since its last checkpoint")
    long getUnsaved();

    @Description("Checkpoints written since the live objects were constructed")
    long getCheckpoints();

    @Description("Failed checkpoints")
    long getFailedCheckpoints();

    @Description("The longest time that calls had to wait for a checkpoint, in nanoseconds")
    long getLongestPauseNanos();

    @Description("Known runs of the application that did not shut down cleanly")
    long getFailures();

    @Description("Position of the last durable journal record")
    long getSafePosition();

    /**
     * Returns the status of an object: {@code state}, {@code unsaved}, {@code checkpoints}, {@code failed},
     * {@code position}, {@code longestPauseNanos} and, if there was a checkpoint, {@code last}, {@code lastFull},
     * {@code lastBytes}, {@code lastPauseNanos}.
     *
     * @throws IllegalArgumentException if no object of that name is alive
     */
    @Description("Returns the checkpoint status of an object")
    Map<String, String> status(String object);

    /**
     * Writes a checkpoint of an object, and waits for it.
     *
     * @throws IllegalArgumentException if no object of that name is alive
     */
    @Description("Writes a checkpoint of an object, and waits for it")
    void checkpoint(String object);

    @Description("Writes a checkpoint of each changed object and waits for them; returns the number of objects")
    int checkpointAll();

    /**
     * Backs up the store to {@code reknit.store.<name>.backup.to}, waits, and returns the number of the backup.
     *
     * @throws IllegalStateException if that is not configured
     */
    @Description("Backs up the store to reknit.store.<name>.backup.to and waits; returns the number of the backup")
    long backUp();

    /** As {@link Checkpoints#compact(String)}; a failure is an {@link IllegalStateException}. */
    @Description("Merges the journal and all packs into one pack and waits; returns the number of bytes freed")
    default long compact() {
        throw new IllegalStateException("This store cannot be compacted");
    }
}
