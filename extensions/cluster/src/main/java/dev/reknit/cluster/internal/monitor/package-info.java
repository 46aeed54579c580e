/**
 * The events and meters of a member.
 * Start reading at {@link dev.reknit.cluster.internal.monitor.Monitor}.
 */
@NullMarked
package dev.reknit.cluster.internal.monitor;

import org.jspecify.annotations.NullMarked;
