/**
 * Objects that outlive their process: the meaning of {@link dev.reknit.Checkpointed} on a class. This package has the
 * API and the gates. The implementation is in layered subpackages. Start reading at
 * {@link dev.reknit.runtime.durable.DurableGate}.
 *
 * <h2>Terms</h2>
 *
 * <p>The whole module uses these terms. {@code docs/contribute/internals/rollback.md} has an example.
 *
 * <ul>
 *   <li>A <i>part</i> is an object that is reachable from a durable object, and is saved with it. A <i>tracked</i> part
 *       has write barriers. An <i>untracked</i> one, such as a date, must be compared to find its changes.
 *   <li>A part's <i>number</i> is its id within one durable object. Stored data refers to parts by their numbers.
 *   <li>A <i>scope</i> is one call of a checkpointed method, which can roll back its writes from the thread's undo log.
 *       Scopes nest, like savepoints. A <i>transaction</i> comprises an outermost atomic call.
 *   <li>The <i>change tracker</i> of a durable object is notified of writes outside of scopes.
 *   <li>A <i>mark</i> is a field in each tracked part, with its number, the id of its tracker, and flags.
 *   <li>A part's <i>owner</i> is the tracker that numbered it last. A <i>sharer</i> is a former owner whose state may
 *       still contain the part.
 *   <li>The <i>journal</i> is a store's write-ahead log. A <i>redo record</i> holds the values that a call has changed;
 *       a <i>command</i> holds the call itself, which recovery runs again. Recovery skips a <i>void</i> record, which a
 *       later one has cancelled.
 *   <li>A <i>pack</i> is an immutable file into which compaction has merged the journal records of many objects.
 *   <li>A <i>shared store</i> is a database whose objects several processes use at once. A <i>home</i> manages the live
 *       objects of one store, which is local, shared or replicated.
 * </ul>
 */
@NullMarked
package dev.reknit.runtime.durable;

import org.jspecify.annotations.NullMarked;
