/**
 * Records on a call that a non-idempotent call has started within it, so that it is not repeated. Start reading at
 * {@link dev.reknit.runtime.repeat.AttemptMark}.
 */
@NullMarked
package dev.reknit.runtime.repeat;

import org.jspecify.annotations.NullMarked;
