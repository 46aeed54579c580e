/**
 * Rewrites checkpointed classes, and the classes in their state, to log their changes while a scope is open. Start
 * reading at {@link dev.reknit.weaver.track.TrackingRewriter}.
 */
@NullMarked
package dev.reknit.weaver.track;

import org.jspecify.annotations.NullMarked;
