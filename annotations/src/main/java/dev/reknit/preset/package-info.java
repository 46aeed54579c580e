/**
 * Annotations that stand for several policies. They have a package of their own, because an application that imports
 * {@code dev.reknit.*} may have composed an annotation of the same name.
 *
 * <p>Start reading at {@link dev.reknit.preset.Resilient}.
 */
@NullMarked
package dev.reknit.preset;

import org.jspecify.annotations.NullMarked;
