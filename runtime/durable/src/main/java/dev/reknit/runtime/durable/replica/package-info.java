/**
 * Durable objects with replicas, in one process or in a cluster.
 * Start reading at {@link dev.reknit.runtime.durable.replica.ReplicaSet}.
 */
@NullMarked
package dev.reknit.runtime.durable.replica;

import org.jspecify.annotations.NullMarked;
