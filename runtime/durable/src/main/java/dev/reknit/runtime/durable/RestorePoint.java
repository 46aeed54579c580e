package dev.reknit.runtime.durable;

import java.time.Instant;

/**
 * A checkpoint to which {@link RestorePoints} can restore a durable object, even after a restart.
 *
 * @param time when it was written
 * @param position the last journal record that it covers
 */
public record RestorePoint(Instant time, long position) {}
