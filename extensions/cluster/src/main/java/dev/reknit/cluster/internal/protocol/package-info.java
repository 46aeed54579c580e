/**
 * The formats of log entries, snapshots and messages between members. Stored logs and older members depend on every byte.
 * Start reading at {@link dev.reknit.cluster.internal.protocol.Command}.
 */
@NullMarked
package dev.reknit.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;
