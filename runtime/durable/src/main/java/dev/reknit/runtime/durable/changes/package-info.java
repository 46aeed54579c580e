/**
 * Finds the changes of a durable object that its store does not have yet, and encodes them. Start reading at
 * {@link dev.reknit.runtime.durable.changes.UnsavedState}. A <i>part</i> is any object that is reachable from the durable
 * one.
 *
 * <p><b>Invariant.</b> Every part whose contents differ from the saved state is in
 * {@link dev.reknit.runtime.durable.changes.PendingChanges}, or is reachable only through a part that is, or is still to
 * be found by one of the mechanisms below. A mechanism may report a part that has not changed. If it cannot tell which
 * parts have changed, it reports all of them, and the whole state is saved.
 *
 * <table class="striped">
 *   <caption>Which mechanism finds which write</caption>
 *   <tr><th>write</th><th>found by</th><th>when</th></tr>
 *   <tr><td>in a call, by woven code</td>
 *       <td>{@code CallChanges} reads the undo log</td><td>at the end of the call</td></tr>
 *   <tr><td>in a call, by unwoven code that got the part</td>
 *       <td>{@code CallChanges} compares what the undo log has copied; {@code DurableParts} selects those copies</td>
 *       <td>at the end of the call</td></tr>
 *   <tr><td>outside of calls, by woven code</td>
 *       <td>the write barrier sets a dirty flag, and adds the part to {@code OutsideWrites}</td><td>at once</td></tr>
 *   <tr><td>by another thread, while the part is being encoded</td>
 *       <td>{@code PendingVerifications} compares the part with its encoding</td><td>before the next encoding</td></tr>
 *   <tr><td>to a part that another durable object has, or had</td>
 *       <td>{@code OutsideWrites} queues it, and {@code SharedParts} searches the state for it</td>
 *       <td>at the next commit or checkpoint</td></tr>
 *   <tr><td>to an untracked part, such as an array or a date, that a caller got or passed recently</td>
 *       <td>{@code WatchList} compares fingerprints</td><td>at the next call, or within seconds</td></tr>
 *   <tr><td>to any other untracked part</td>
 *       <td>{@code ObjectTable} compares fingerprints</td>
 *       <td>at the next checkpoint; in a small state, at the next call; once the {@code WatchList} has dropped a
 *       part, seconds after each call</td></tr>
 *   <tr><td>in a call on another object, to an unwoven part</td>
 *       <td>the undo log copies the parts that {@code DurableParts} has registered</td>
 *       <td>at the end of that call</td></tr>
 *   <tr><td>by reflection, outside of calls</td>
 *       <td>{@code ReflectedWrites} audits the whole state</td>
 *       <td>at the next checkpoint; in a large state, in the background</td></tr>
 * </table>
 *
 * <p>Each mechanism reports to {@code PendingChanges}, and none knows {@code UnsavedState}. The layers above are reached
 * only through {@link dev.reknit.runtime.durable.changes.ChangeListener} and
 * {@link dev.reknit.runtime.durable.changes.JournalMode}.
 */
@NullMarked
package dev.reknit.runtime.durable.changes;

import org.jspecify.annotations.NullMarked;
