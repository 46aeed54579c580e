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
 *   <li>A <i>scope</i> is one call of a checkpointed method, from entry to exit. Scopes nest as calls do. A <i>unit</i>
 *       is the transaction of an outermost {@code @Atomic} call.
 *   <li>A <i>barrier</i> is woven code that runs at a write or read. A <i>tracked</i> object logs its own changes. An
 *       <i>untracked</i> one, such as a date, must be copied and compared.
 *   <li>A <i>part</i> is an object that is reachable from the state of a durable object. Its <i>number</i> is its id in
 *       that object's checkpoints and journal records.
 *   <li>A <i>keeper</i> is the change tracker of one durable object. It is notified of writes outside of scopes.
 *   <li>A <i>mark</i> is a {@code long} field of a tracked part, with its number, its keeper's id and flags. While the
 *       part is <i>watched</i>, the next write outside of scopes notifies the keeper. {@code UndoLog.mark()} is
 *       unrelated: it returns a position in the log.
 *   <li>A part's <i>owner</i> is the keeper in its mark. A <i>sharer</i> is another keeper whose state may also refer
 *       to the part, usually a former owner.
 *   <li>A <i>touch</i> is the copy of a part that is made before code without barriers receives it.
 *   <li>A <i>replayable</i> call, "repeatable" in method names, is a journaled call that recovery runs again.
 *   <li>A <i>use barrier</i> reports that woven code lets other code write an object. Code without them is
 *       <i>opaque</i>.
 *   <li>A <i>window</i> is the time in which such code may write a copied object for the call. A copy that has windows
 *       is <i>watched</i> by {@code CallUses}, which is unrelated to a watched part.
 *   <li>A call is <i>blind</i> if it may have written outside of windows. All that it has read then counts as written.
 * </ul>
 *
 * <h2>Files</h2>
 *
 * <p>The package is flat, because many of its classes are released and keep their names. Its files by subject:
 *
 * <ul>
 *   <li>Entry points: {@code CheckpointGate}, {@code CheckpointCallSites}, {@code CheckpointPlan}, {@code Answer},
 *       {@code StateOpener}.
 *   <li>Scopes: {@code Scope}, {@code LogScope}, {@code CopyingScope}, {@code AlternateScope}, {@code OpenScopes},
 *       {@code ScopeIds}, {@code ScopeSlot}, {@code ScopeSavepoint}, {@code ScopeCaches}, {@code Compensations}.
 *   <li>Locks: {@code InstanceLock}, {@code LockWait}, {@code LockOwner}, {@code Waiter}, {@code HeldLocks},
 *       {@code PoolOrder}, {@code Residence}.
 *   <li>The undo log: {@code UndoLog}, {@code EntryStack}, {@code LoggedEntries}, {@code Undo}, {@code FieldsUndo},
 *       {@code SnapshotUndo}, {@code TouchUndo}, {@code Several}, {@code Rollback}, {@code RestoreFailure}.
 *   <li>Keeping it short: {@code Births}, {@code TransientFields}, {@code CarriedObjects}, {@code RepeatedWrites},
 *       {@code RedundantEntries}, {@code EntryCursor}.
 *   <li>Failed and late calls: {@code FailedRollback}, {@code HeapReserve}, {@code ScopeHeadroom}, {@code TimedScopes},
 *       {@code RevertedWrites}, {@code OtherReceivers}, {@code PathSearch}.
 *   <li>Mutable keys: {@code TableLog}, {@code TableChange}, {@code TableChanges}, {@code TableDraft}.
 *   <li>Other threads' writes to tracked state: {@code Separation}, {@code LockSections}, {@code WriteHistory},
 *       {@code LoggedWrite}, {@code LaterWrites}, {@code LastWrites}, {@code FieldWriters}, {@code ElementWrites},
 *       {@code RollbackLocks}.
 *   <li>Their writes to copied state: {@code UseLog}, {@code CallUses}, {@code ThreadTraits},
 *       {@code WatchedObject}, {@code WatchedSlot}, {@code WatchedViews}, {@code AliasSearch},
 *       {@code CopySeparation}, {@code Reverts}, {@code CacheCodec}.
 *   <li>Write barriers: {@code Tracked}, {@code TrackedCollection}, {@code TrackedFields}, {@code ArrayLog},
 *       {@code ArrayMarks}, {@code OpenFieldLog}, {@code StoredViews}, {@code SynchronizedViews},
 *       {@code WriteGuard}.
 *   <li>What is copied: {@code CopyRules}, {@code CapturableTypes}, {@code TypeRules}, {@code FollowedFields},
 *       {@code Kinds}, {@code Libraries}, {@code CaptureLayout}, {@code CaptureLayouts}, {@code LargeCopies}.
 *   <li>Copying: {@code Capture}, {@code GraphSnapshot}, {@code Saved}, {@code Unsaved}, {@code ObjectPath},
 *       {@code CaptureRejection},
 *       {@code Refill}, {@code Codec}, {@code ElementsCodec}, {@code MapCodec}, {@code ValueCodec},
 *       {@code FieldsCodec}, {@code ReflectedFields}, {@code InternalsCodec}, {@code JdkCodecs}, {@code JdkValues},
 *       {@code RandomPosition}.
 *   <li>Changes by code without barriers: {@code Touches}, {@code Touch}, {@code TouchLog}, {@code ScopeTouches},
 *       {@code PartWalk}, {@code PartLayout}, {@code KeptParts}, {@code Closures}, {@code Wrappers}.
 *   <li>Reporting changes of durable objects: {@code CommitListener}, {@code RedoListener}, {@code Changes},
 *       {@code ChangedObjects}, {@code InterimChanges}, {@code Keeper}, {@code Marked}, {@code MarkRepair},
 *       {@code Sharers}, {@code StateParts}, {@code Orphans}, {@code ForeignWriteScan}, {@code PartOwners},
 *       {@code UnlockedUse}.
 *   <li>Hashes of changes: {@code Digest}, {@code Digests}, {@code Digested}, {@code WrittenValues}, {@code Additions}.
 *   <li>Verification: {@code Verification}, {@code DeepCopy}, {@code CopyNode}, {@code CopyComparison},
 *       {@code NodePair}, {@code ElementPairing}, {@code JdkContents}, {@code RollbackCheck}, {@code LostTransients}.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.state;

import org.jspecify.annotations.NullMarked;
