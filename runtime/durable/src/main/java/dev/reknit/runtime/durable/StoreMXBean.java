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
    @Description("Where the store is")
    String getWhere();

    @Description("Whether it has ended by a failure, so that nothing more is saved until it is opened anew")
    boolean isEnded();

    @Description("Why its database is unavailable, or null; the store resumes by itself")
    default @Nullable String getOutage() {
        return null;
    }

    @Description("The objects that are alive")
    String[] getObjects();

    @Description("How many calls have changed an object since its last checkpoint, all objects together")
    long getUnsaved();

    @Description("How many checkpoints were written since the objects that are alive were constructed")
    long getCheckpoints();

    @Description("How many checkpoints could not be written")
    long getFailedCheckpoints();

    @Description("The longest time that calls had to wait for a checkpoint, in nanoseconds")
    long getLongestPauseNanos();

    @Description("How many runs of the program are known that did not end in good order")
    long getFailures();

    @Description("The position of the last record of the log that is safe")
    long getSafePosition();

    /**
     * How things stand with an object: {@code state}, {@code unsaved}, {@code checkpoints}, {@code failed}, {@code position}, {@code
     * longestPauseNanos} and, if there was a checkpoint, {@code last}, {@code lastFull}, {@code lastBytes}, {@code lastPauseNanos}.
     *
     * @throws IllegalArgumentException if no object of that name is alive
     */
    @Description("How things stand with an object")
    Map<String, String> status(String object);

    /**
     * Writes a checkpoint of an object, and waits for it.
     *
     * @throws IllegalArgumentException if no object of that name is alive
     */
    @Description("Writes a checkpoint of an object, and waits for it")
    void checkpoint(String object);

    @Description(
            "Writes a checkpoint of each object that was changed since its last one, and waits for them; how many objects there are")
    int checkpointAll();

    /**
     * Makes a backup of the store, to where {@code reknit.store.<name>.backup.to} says, and waits for it; its number.
     *
     * @throws IllegalStateException if that is not configured
     */
    @Description(
            "Makes a backup of the store, to where reknit.store.<name>.backup.to says, and waits for it; its number")
    long backUp();
}
