/**
 * Rewinds arguments that can be read only once, such as streams, after a failed attempt. Start reading at
 * {@link dev.reknit.runtime.input.Inputs}.
 */
@NullMarked
package dev.reknit.runtime.input;

import org.jspecify.annotations.NullMarked;
