/**
 * Implements {@link dev.reknit.Hedge}. Start reading at {@link dev.reknit.runtime.hedge.HedgePolicy}.
 * {@link dev.reknit.runtime.hedge.Race} runs the two attempts of a blocking call, and
 * {@link dev.reknit.runtime.hedge.StageRace} those of an asynchronous one.
 */
@NullMarked
package dev.reknit.runtime.hedge;

import org.jspecify.annotations.NullMarked;
