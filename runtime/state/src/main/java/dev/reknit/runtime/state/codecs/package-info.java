/**
 * Decides how the contents of one object are read, compared and written back, and which types and fields are left out.
 * Start reading at {@link dev.reknit.runtime.state.codecs.Codec}.
 *
 * <p>Each family of types has a codec, which {@code TypeRules} selects, and {@code SavedContents} holds its result.
 * This package knows nothing of calls. Of the subpackages, it may use only {@code fields} and {@code wrappers}.
 */
@NullMarked
package dev.reknit.runtime.state.codecs;

import org.jspecify.annotations.NullMarked;
