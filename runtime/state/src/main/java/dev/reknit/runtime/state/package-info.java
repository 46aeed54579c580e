/**
 * Rolls back objects when a {@link dev.reknit.Checkpointed} method fails. Start reading at
 * {@link dev.reknit.runtime.state.CheckpointGate}, the constant that a woven method holds. Tracked objects write their
 * old values to the {@link dev.reknit.runtime.state.UndoLog}, and {@code LogScope} rolls those entries back.
 *
 * <p>Objects that cannot be tracked are copied instead: {@code GraphSnapshot} explains the approach and its limits, and
 * each family of types has one {@code Codec}. {@link dev.reknit.runtime.state.CopyRules} chooses between tracking and
 * copying. {@link dev.reknit.runtime.state.CapturableTypes} lets the weaver query the table of codecs.
 */
@NullMarked
package dev.reknit.runtime.state;

import org.jspecify.annotations.NullMarked;
