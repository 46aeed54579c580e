/**
 * Finds the changes of a durable object that its store does not have yet, and encodes them. Start reading at
 * {@link dev.reknit.runtime.durable.changes.UnsavedState}. A <i>part</i> is any object that is reachable from the
 * durable one.
 *
 * <p>Comparing the whole state would find every change, but a commit would then cost as much as the state is large. So
 * writes report themselves where the weaver can arrange that. A <i>tracked</i> part, such as an object of a woven
 * class, has write barriers. An <i>untracked</i> one, such as a date or an object of a library, has none, and must be
 * compared. The mechanisms below differ in how they narrow that comparison down. Each covers a gap of the others.
 *
 * <p><b>Invariant.</b> Every part whose contents differ from the saved state is in
 * {@link dev.reknit.runtime.durable.changes.PendingChanges}, or is reachable only through a part that is, or is still
 * to be found by one of the mechanisms. A mechanism may report a part that has not changed. If it does not know which
 * parts have changed, it reports all of them, and the whole state is saved.
 *
 * <h2>Writes within a call</h2>
 *
 * <p>These are found when the call ends, so they are durable when it returns.
 *
 * <ol>
 *   <li><b>The undo log.</b> Barriers record each old value for a rollback, and {@code CallChanges} reads the written
 *       parts from those entries. That costs only as much as the changes. It misses unwoven code and other threads.
 *   <li><b>Copies.</b> Before the call uses an untracked part, or passes any part to unwoven code, the undo log copies
 *       it; {@code DurableParts} says which objects are parts. {@code CallChanges} compares each copy with its
 *       original. {@code DurableParts} also registers unwoven parts, so that a call on another object finds their
 *       owner. Copies miss a part that unwoven code has kept from earlier, beyond the bounded search of
 *       {@code RetainedParts}.
 *   <li><b>A full comparison.</b> A call that has waited for other threads, or has passed a capturing lambda to unwoven
 *       code, may have changed anything. {@code UnsavedState.compareAfterCall} then compares the whole state. This
 *       finds the writes of other threads, but cannot roll them back.
 * </ol>
 *
 * <h2>Writes outside of calls</h2>
 *
 * <p>No caller waits for these, so a crash can lose them until a commit or checkpoint has saved them.
 *
 * <ol start="4">
 *   <li><b>Dirty flags.</b> The first write to a tracked part sets its flag, and queues the part in
 *       {@code OutsideWrites} at once, on any thread. The next commit or checkpoint takes the queue. Flags miss
 *       untracked parts and reflection.
 *   <li><b>Verification of an encoding.</b> Tracking of a part starts when it is encoded, so both the flag and the
 *       encoding can miss a concurrent write. {@code PendingVerifications} compares the part with its encoded bytes
 *       before the next encoding. It covers only that race.
 *   <li><b>The watch list.</b> {@code WatchList} has the untracked parts that callers have recently received or passed.
 *       It compares their fingerprints at the next call, or within seconds. It is bounded, so it misses a part that a
 *       caller keeps for long.
 *   <li><b>Fingerprints of all untracked parts.</b> {@code ObjectTable} compares them at each checkpoint, and in a
 *       small state at each call. Once the watch list has evicted a part, they are also compared in the background,
 *       seconds after each call. That pass leaves a part to the checkpoint if calls have changed it too, and it is
 *       large or the object has other copies. Fingerprints miss reflective writes to tracked parts.
 *   <li><b>The audit.</b> {@code ReflectedWrites} compares the tracked parts as well. It runs at the final checkpoint,
 *       at each checkpoint of a small state, and at each commit of a class that is known to use reflection. Otherwise
 *       it runs in the background, at growing intervals. Nothing backs it up: a write that it has not yet found is lost
 *       in a crash, or if the object is dropped without {@code release}.
 * </ol>
 *
 * <h2>Parts of several objects</h2>
 *
 * <p>A dirty flag has one owner, and a commit takes over the parts that it meets. When such a part changes,
 * {@code OutsideWrites} also queues it for the former owner. At that object's next commit or checkpoint,
 * {@code SharedParts} searches its state, which shows whether the part has moved or is shared.
 *
 * <h2>Testing and dependencies</h2>
 *
 * <p>The comparisons of small states would hide a defect of the other mechanisms, since most tests have small states.
 * {@code reknit/verify=strict} switches them off, and checks each commit by code that shares no logic with this
 * package.
 *
 * <p>Each mechanism reports to {@code PendingChanges}. {@code UnsavedState} runs them in order. The layers above are
 * reached only through {@link dev.reknit.runtime.durable.changes.ChangeListener} and
 * {@link dev.reknit.runtime.durable.changes.JournalMode}.
 */
@NullMarked
package dev.reknit.runtime.durable.changes;

import org.jspecify.annotations.NullMarked;
