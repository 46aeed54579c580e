/**
 * Decides when the checkpoints of a durable object are due, and writes, merges and prunes them. Start reading at
 * {@link dev.reknit.runtime.durable.checkpoint.Checkpointer}.
 */
@NullMarked
package dev.reknit.runtime.durable.checkpoint;

import org.jspecify.annotations.NullMarked;
