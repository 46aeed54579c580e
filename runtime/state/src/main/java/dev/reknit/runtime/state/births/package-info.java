/**
 * Finds the objects that a rollback must spare: those that an exception carries, and those outside the state. Start
 * reading at {@link dev.reknit.runtime.state.births.CarriedObjects}.
 *
 * <p>{@code Births} asks this package for the former. {@code LibraryParts} and {@code ArgumentParts} use its
 * {@code StateSearch} for the objects of woven libraries and of arguments. The package may use
 * {@code touches}, {@code codecs}, the packages below those, and {@code ThreadWrites}.
 */
@NullMarked
package dev.reknit.runtime.state.births;

import org.jspecify.annotations.NullMarked;
