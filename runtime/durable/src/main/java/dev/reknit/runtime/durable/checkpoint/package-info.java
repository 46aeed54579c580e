/**
 * When checkpoints are due, and how they are written, found, merged and pruned.
 * Start reading at {@link dev.reknit.runtime.durable.checkpoint.CheckpointTask}.
 */
@NullMarked
package dev.reknit.runtime.durable.checkpoint;

import org.jspecify.annotations.NullMarked;
