/**
 * Finds the changes of a durable object that its store does not have yet.
 * Start reading at {@link dev.reknit.runtime.durable.changes.UnsavedState}.
 */
@NullMarked
package dev.reknit.runtime.durable.changes;

import org.jspecify.annotations.NullMarked;
