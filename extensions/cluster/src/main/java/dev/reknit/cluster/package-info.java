/**
 * Durable objects that several machines have at the same time, by Raft. Start reading at {@link dev.reknit.cluster.ClusterStore}.
 *
 * <p><b>A call.</b> The woven method encodes its arguments ({@link dev.reknit.runtime.journal.OrderedCalls}) and does not run its body. {@link dev.reknit.cluster.Calls} sends
 * the call to the leader, with the number that it has in its process, and in one entry with others that wait ({@link dev.reknit.cluster.Batches}). When a majority has it on disk, each member applies it: {@link dev.reknit.cluster.ReplicatedState} passes over
 * what was made before, sets the time, which never goes back, and has the object run the body as a journal is run again after a crash. The caller gets
 * what the leader's body returned, or what the body returns or throws in its own process.
 *
 * <p><b>A read.</b> Any other method waits until the state here has every call that has returned ({@link dev.reknit.cluster.QuorumReads}), and runs here. What it changes is taken back.
 *
 * <p><b>An object</b> is found by its class and key in the group of its store. What its constructor made where it was called first is what all members begin with. {@link
 * dev.reknit.cluster.ObjectState} keeps its calls where nobody has constructed it.
 *
 * <p><b>A checkpoint</b> is a snapshot of Raft, and has all objects. {@link dev.reknit.cluster.Machine} writes it.
 *
 * <p><b>Members.</b> {@link dev.reknit.cluster.Node} is the server of Ratis. {@link dev.reknit.cluster.Admission} brings it into the group, {@link dev.reknit.cluster.Membership} decides
 * who may come, and {@link dev.reknit.cluster.Comparison} finds objects that have diverged. They ask each other {@link dev.reknit.cluster.Question}s.
 *
 * <p><b>One member</b> needs no group: its store is a folder.
 */
@NullMarked
package dev.reknit.cluster;

import org.jspecify.annotations.NullMarked;
