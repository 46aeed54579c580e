/**
 * Compares states and the effects of calls between processes. Start reading at
 * {@link dev.reknit.runtime.encoding.compare.EffectFingerprints}, and for stored states at
 * {@link dev.reknit.runtime.encoding.compare.StateTree}.
 */
@NullMarked
package dev.reknit.runtime.encoding.compare;

import org.jspecify.annotations.NullMarked;
