/**
 * Validates the annotations of a class, so that an invalid one fails the build. Start reading at
 * {@link dev.reknit.weaver.check.Check}.
 *
 * <p>This package has the types that all checks use. The checks are in subpackages, each of which may use those before
 * it: {@code state}, {@code replay}, {@code workflow}, {@code policy} and {@code registry}.
 */
@NullMarked
package dev.reknit.weaver.check;

import org.jspecify.annotations.NullMarked;
