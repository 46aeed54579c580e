/**
 * Races between writes and the change trackers of objects. Start reading at
 * {@link dev.reknit.runtime.state.WriteOrWatch}.
 */
@NullMarked
package dev.reknit.runtime.state;

import org.jspecify.annotations.NullMarked;
