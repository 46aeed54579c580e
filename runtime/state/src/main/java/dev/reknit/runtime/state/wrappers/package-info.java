/**
 * Finds the collections behind views and wrappers, for both the undo log and the tracked collections. Start reading at
 * {@link dev.reknit.runtime.state.wrappers.WrappedObjects}.
 */
@NullMarked
package dev.reknit.runtime.state.wrappers;

import org.jspecify.annotations.NullMarked;
