/**
 * Decides which durable objects must learn of a change, where the mark of the part cannot say that. Start reading at
 * {@link dev.reknit.runtime.state.changes.PartOwners}.
 *
 * <p>An unwoven part has no mark, a shared part has several keepers, and the owner of a part may be gone or not locked.
 * The root package reports the changes through {@code Keeper} and {@code CommitListener}. This package uses no other
 * subpackage.
 */
@NullMarked
package dev.reknit.runtime.state.changes;

import org.jspecify.annotations.NullMarked;
