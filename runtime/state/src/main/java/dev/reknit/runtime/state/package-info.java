/**
 * Rolls back objects when a {@link dev.reknit.Checkpointed} method fails. Start reading at
 * {@link dev.reknit.runtime.state.CheckpointGate}, the constant that a woven method holds. Tracked objects write their
 * old values to the {@link dev.reknit.runtime.state.UndoLog}, and {@code LogScope} rolls those entries back.
 *
 * <p>Objects that cannot be tracked are copied instead: {@code GraphSnapshot} explains the approach and its limits, and
 * each family of types has one {@code Codec}. {@link dev.reknit.runtime.state.CopyRules} chooses between tracking and
 * copying. {@link dev.reknit.runtime.state.CapturableTypes} lets the weaver query the table of codecs.
 *
 * <p>The package is flat, because many of its classes are released and keep their names. Its files by subject:
 *
 * <ul>
 *   <li>Entry points: {@code CheckpointGate}, {@code CheckpointCallSites}, {@code CheckpointPlan}, {@code Answer},
 *       {@code StateOpener}.
 *   <li>Scopes: {@code Scope}, {@code LogScope}, {@code CopyingScope}, {@code AlternateScope}, {@code OpenScopes},
 *       {@code ScopeIds}, {@code ScopeSlot}, {@code Compensations}.
 *   <li>Locks: {@code InstanceLock}, {@code LockWait}, {@code LockOwner}, {@code Waiter}, {@code HeldLocks},
 *       {@code PoolOrder}, {@code Residence}.
 *   <li>The undo log: {@code UndoLog}, {@code EntryStack}, {@code LoggedEntries}, {@code Undo}, {@code FieldsUndo},
 *       {@code SnapshotUndo}, {@code TouchUndo}, {@code Several}, {@code Rollback}, {@code RestoreFailure}.
 *   <li>Write barriers: {@code Tracked}, {@code TrackedCollection}, {@code TrackedFields}, {@code ArrayLog},
 *       {@code ArrayMarks}, {@code OpenFieldLog}, {@code StoredViews}, {@code SynchronizedViews}.
 *   <li>What is copied: {@code CopyRules}, {@code CapturableTypes}, {@code TypeRules}, {@code FollowedFields},
 *       {@code Kinds}, {@code Libraries}, {@code CaptureLayout}, {@code CaptureLayouts}, {@code LargeCopies}.
 *   <li>Copying: {@code Capture}, {@code GraphSnapshot}, {@code Saved}, {@code Unsaved}, {@code ObjectPath},
 *       {@code Refill}, {@code Codec}, {@code ElementsCodec}, {@code MapCodec}, {@code ValueCodec},
 *       {@code FieldsCodec}, {@code ReflectedFields}, {@code InternalsCodec}, {@code JdkCodecs}, {@code JdkValues},
 *       {@code RandomPosition}.
 *   <li>Changes by code without barriers: {@code Touches}, {@code Touch}, {@code TouchLog}, {@code ScopeTouches},
 *       {@code PartWalk}, {@code PartLayout}, {@code KeptParts}, {@code Closures}, {@code Wrappers}.
 *   <li>Reporting changes of durable objects: {@code CommitListener}, {@code RedoListener}, {@code Changes},
 *       {@code ChangedObjects}, {@code InterimChanges}, {@code Keeper}, {@code Marked}, {@code Sharers},
 *       {@code StateParts}, {@code Orphans}.
 *   <li>Hashes of changes: {@code Digest}, {@code Digests}, {@code Digested}, {@code WrittenValues}, {@code Additions}.
 *   <li>Verification: {@code Verification}, {@code DeepCopy}, {@code CopyComparison}, {@code JdkContents}.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.state;

import org.jspecify.annotations.NullMarked;
