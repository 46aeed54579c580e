/**
 * Membership: founding a cluster from existing data, joining and leaving it, and the health of a member.
 * Start reading at {@link dev.reknit.cluster.internal.members.ClusterJoin}.
 */
@NullMarked
package dev.reknit.cluster.internal.members;

import org.jspecify.annotations.NullMarked;
