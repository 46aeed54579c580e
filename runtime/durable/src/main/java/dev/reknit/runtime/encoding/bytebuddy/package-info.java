/**
 * The interface of savable classes, in a package whose name makes Spring ignore it. See
 * {@link dev.reknit.runtime.encoding.bytebuddy.MockAccess}.
 */
@NullMarked
package dev.reknit.runtime.encoding.bytebuddy;

import org.jspecify.annotations.NullMarked;
