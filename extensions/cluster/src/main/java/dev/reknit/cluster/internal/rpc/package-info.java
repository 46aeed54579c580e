/**
 * The requests that members send each other beside Raft, over gRPC.
 * Start reading at {@link dev.reknit.cluster.internal.rpc.Request}.
 */
@NullMarked
package dev.reknit.cluster.internal.rpc;

import org.jspecify.annotations.NullMarked;
