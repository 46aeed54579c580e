/**
 * Holds the interface of marked classes, under a name that Spring's proxy selection ignores. Start reading at
 * {@link dev.reknit.runtime.state.marked.bytebuddy.MockAccess}.
 */
@NullMarked
package dev.reknit.runtime.state.marked.bytebuddy;

import org.jspecify.annotations.NullMarked;
