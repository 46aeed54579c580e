package dev.reknit.runtime.view;

import java.util.List;

/**
 * A snapshot of a store with durable objects.
 *
 * @param where the location of the store
 * @param ended whether the store has failed and rejects writes
 * @param objects the live objects
 * @param unsaved the number of calls that have changed an object since its last checkpoint
 * @param checkpoints the number of checkpoints written
 * @param failedCheckpoints the number of checkpoints that could not be written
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
