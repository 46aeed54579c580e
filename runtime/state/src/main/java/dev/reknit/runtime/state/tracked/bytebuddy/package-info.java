/**
 * Holds the interface of tracked classes, under a name that Spring's proxy selection ignores. Start reading at
 * {@link dev.reknit.runtime.state.tracked.bytebuddy.MockAccess}.
 */
@NullMarked
package dev.reknit.runtime.state.tracked.bytebuddy;

import org.jspecify.annotations.NullMarked;
