/**
 * Infers whether an object that a failed call has created may outlive the rollback, in a transient field or in the
 * exception. Start reading at {@link dev.reknit.runtime.state.births.TransientFields}.
 *
 * <p>{@code Births} asks this package before it omits or spares the entries of such objects. {@code LibraryParts} uses
 * its {@code StateSearch} before it spares the objects of a woven library. The package may use
 * {@code touches}, {@code codecs}, the packages below those, and {@code ThreadWrites}.
 */
@NullMarked
package dev.reknit.runtime.state.births;

import org.jspecify.annotations.NullMarked;
