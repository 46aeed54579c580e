/**
 * The replicated state machine: objects, leases and the calls already applied. It uses neither Ratis nor the network.
 * Start reading at {@link dev.reknit.cluster.internal.state.ReplicatedState}.
 */
@NullMarked
package dev.reknit.cluster.internal.state;

import org.jspecify.annotations.NullMarked;
