/**
 * The Ratis server of a member, its files, and the workarounds for Ratis.
 * Start reading at {@link dev.reknit.cluster.internal.raft.Node}.
 */
@NullMarked
package dev.reknit.cluster.internal.raft;

import org.jspecify.annotations.NullMarked;
