/**
 * The formats of log entries, snapshots and messages between members. Stored logs and the members of the last release
 * depend on every byte.
 * Start reading at {@link dev.reknit.cluster.internal.protocol.Command}.
 */
@NullMarked
package dev.reknit.cluster.internal.protocol;

import org.jspecify.annotations.NullMarked;
