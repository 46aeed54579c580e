/**
 * Rolls back objects when a {@link dev.reknit.Checkpointed} method fails. Start reading at
 * {@link dev.reknit.runtime.state.CheckpointGate}, the constant that a woven method holds. Tracked objects write their
 * old values to the {@link dev.reknit.runtime.state.UndoLog}, and {@code LogScope} rolls those entries back.
 *
 * <p>Objects that cannot be tracked are copied instead: {@code GraphSnapshot} explains the approach and its limits, and
 * each family of types has one {@code Codec}. {@link dev.reknit.runtime.state.CopyRules} chooses between tracking and
 * copying. {@link dev.reknit.runtime.state.CapturableTypes} lets the weaver query the table of codecs.
 *
 * <h2>Terms</h2>
 *
 * <ul>
 *   <li>A <i>scope</i> is one call of a checkpointed method, from entry to exit. Scopes nest as calls do. A
 *       <i>transaction</i> comprises an outermost {@code @Atomic} call.
 *   <li>A <i>barrier</i> is woven code that runs at a write or read. A <i>tracked</i> object logs its own changes. An
 *       <i>untracked</i> one, such as a date, must be copied and compared.
 *   <li>A <i>part</i> is an object that is reachable from the state of a durable object. Its <i>number</i> is its id in
 *       that object's checkpoints and journal records.
 *   <li>The {@link dev.reknit.runtime.state.ChangeTracker} of a durable object is notified of writes outside of scopes.
 *   <li>A <i>mark</i> is a {@code long} field of a tracked part, with its number, its tracker's id and flags. While the
 *       part is <i>watched</i>, the next write outside of scopes notifies the tracker.
 *   <li>A part's <i>owner</i> is the tracker in its mark. A <i>sharer</i> is another tracker whose state may also refer
 *       to the part, usually a former owner.
 *   <li>A <i>touch</i> is the copy of a part that is made before code without barriers receives it.
 *   <li>A <i>replayable</i> call is a journaled call that recovery runs again.
 *   <li>A <i>use barrier</i> reports that woven code lets other code write an object. Code without them is
 *       <i>opaque</i>.
 *   <li>A <i>window</i> is the time in which such code may write a copied object for the call. A copy that has windows
 *       is <i>watched</i> by {@code CallUses}, which is unrelated to a watched part.
 *   <li>A call is <i>blind</i> if it may have written outside of windows. All that it has read then counts as written.
 * </ul>
 *
 * <h2>Packages</h2>
 *
 * <p>This package decides when a scope opens, what it logs or copies, and in which order a rollback undoes that. It is
 * one component with four subpackages, which it uses and which use it:
 *
 * <ul>
 *   <li>{@code codecs} and {@code copy} save and restore untracked objects.
 *   <li>{@code threads} separates the writes of other threads from those of the call.
 *   <li>{@code verify} checks a rollback independently.
 * </ul>
 *
 * <p>The subjects of this package begin at these classes:
 *
 * <ul>
 *   <li>{@code LockWait} decides whether a call that finds the lock of an object held waits, overtakes the holder, or
 *       fails with a deadlock.
 *   <li>{@code TableLog} logs the mutable keys of tracked maps and sets, and decides when a whole table is copied.
 *   <li>{@code NewObjects} and {@code CarriedObjects} find the objects that a rollback must spare.
 *   <li>{@code PartWalk} decides which parts code without barriers can reach through an argument or a receiver.
 *   <li>{@code PartOwners} decides which durable objects must learn of a change, where the part's mark cannot say that.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.state;

import org.jspecify.annotations.NullMarked;
