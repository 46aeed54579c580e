/**
 * The operations by which the undo log finds and restores the mutable keys of a tracked collection. Start reading at
 * {@link dev.reknit.runtime.state.keys.KeyedTable}.
 */
@NullMarked
package dev.reknit.runtime.state.keys;

import org.jspecify.annotations.NullMarked;
