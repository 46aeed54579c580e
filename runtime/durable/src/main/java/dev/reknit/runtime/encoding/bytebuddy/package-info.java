/**
 * The interface of savable classes, in a package whose name makes Spring ignore it. Start reading at
 * {@link dev.reknit.runtime.encoding.bytebuddy.MockAccess}.
 */
@NullMarked
package dev.reknit.runtime.encoding.bytebuddy;

import org.jspecify.annotations.NullMarked;
