/**
 * Decides how much heap and stack a call sets aside, so that it can still roll back when they run out. Start reading at
 * {@link dev.reknit.runtime.state.reserve.HeapReserve}.
 *
 * <p>This package uses neither the undo log nor another subpackage.
 */
@NullMarked
package dev.reknit.runtime.state.reserve;

import org.jspecify.annotations.NullMarked;
