package dev.reknit.runtime.view;

import java.util.List;

/**
 * A store with durable objects.
 *
 * @param where its location
 * @param ended whether it has failed, and rejects writes
 * @param objects that are alive
 * @param unsaved how many calls have changed an object since its last checkpoint
 * @param checkpoints how many were written
 * @param failedCheckpoints how many could not be written
 * @param longestPauseNanos the longest time that calls had to wait for a checkpoint
 * @param safePosition the position of the last durable journal record
 */
public record StoreView(
        String name,
        String where,
        boolean ended,
        List<String> objects,
        long unsaved,
        long checkpoints,
        long failedCheckpoints,
        long longestPauseNanos,
        long safePosition) {}
