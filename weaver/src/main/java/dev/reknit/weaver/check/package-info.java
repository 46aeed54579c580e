/**
 * Validates the annotations of a class, so that an invalid one fails the build. Start reading at
 * {@link dev.reknit.weaver.check.Check}.
 */
@NullMarked
package dev.reknit.weaver.check;

import org.jspecify.annotations.NullMarked;
