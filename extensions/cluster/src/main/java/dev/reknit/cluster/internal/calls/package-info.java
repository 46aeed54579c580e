/**
 * The client side of the log: appending calls exactly once, linearizable reads, and leases.
 * Start reading at {@link dev.reknit.cluster.internal.calls.Calls}.
 */
@NullMarked
package dev.reknit.cluster.internal.calls;

import org.jspecify.annotations.NullMarked;
