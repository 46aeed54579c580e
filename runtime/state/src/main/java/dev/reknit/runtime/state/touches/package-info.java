/**
 * Decides which parts of a durable object code without barriers can reach through an argument or a receiver.
 * Start reading at {@link dev.reknit.runtime.state.touches.PartWalk}.
 *
 * <p>The scopes keep a {@code Touch} of each such part, which a commit compares and a rollback restores. This package
 * may use {@code changes}, {@code codecs}, and the packages below those.
 */
@NullMarked
package dev.reknit.runtime.state.touches;

import org.jspecify.annotations.NullMarked;
