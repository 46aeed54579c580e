/**
 * Copies and restores graphs of objects that cannot log their changes. Start reading at
 * {@link dev.reknit.runtime.state.copy.GraphSnapshot}.
 *
 * <p>{@code Capture} decides which objects belong to a copy, and reports those that are large or cannot be copied. The
 * scopes decide when to copy. This package may use {@code codecs} and the packages below that.
 */
@NullMarked
package dev.reknit.runtime.state.copy;

import org.jspecify.annotations.NullMarked;
