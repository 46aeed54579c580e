/**
 * Validates the annotations of checkpointed and durable objects, and the types of their state.
 * Start reading at {@link dev.reknit.weaver.check.state.CheckpointedCheck}.
 */
@NullMarked
package dev.reknit.weaver.check.state;

import org.jspecify.annotations.NullMarked;
