/**
 * Replicates durable objects across machines with Raft. Start reading at {@link dev.reknit.cluster.ClusterStore}, which
 * assembles a member. A store with a single member is a plain folder.
 *
 * <p>Each package below {@code internal} uses only those listed after it, and the event types of this package:
 *
 * <ol>
 *   <li>{@code objects} serves the application's objects, agrees on outcomes, repairs, and writes snapshots.
 *   <li>{@code calls} appends calls exactly once, and makes reads linearizable.
 *   <li>{@code members} admits and removes members, and tracks their health.
 *   <li>{@code raft} runs the Ratis server.
 *   <li>{@code monitor} publishes events and meters.
 *   <li>{@code state} is the state machine.
 *   <li>{@code rpc} carries the requests between members that are not part of Raft.
 *   <li>{@code config} has the settings and credentials.
 *   <li>{@code protocol} defines log entries and messages.
 * </ol>
 */
@NullMarked
package dev.reknit.cluster;

import org.jspecify.annotations.NullMarked;
