/**
 * The life of replicated objects: serving them, agreeing on outcomes, repair, snapshots and erasure.
 * Start reading at {@link dev.reknit.cluster.internal.objects.ClusterObjects}.
 */
@NullMarked
package dev.reknit.cluster.internal.objects;

import org.jspecify.annotations.NullMarked;
