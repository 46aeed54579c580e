/**
 * Records, for each call, whether a non-idempotent call has started within it, so that the enclosing call is not
 * repeated. Start reading at {@link dev.reknit.runtime.repeat.AttemptMark}.
 */
@NullMarked
package dev.reknit.runtime.repeat;

import org.jspecify.annotations.NullMarked;
