/**
 * Rewinds the arguments that a failed attempt has consumed, such as streams and buffers. Start reading at
 * {@link dev.reknit.runtime.input.Inputs}.
 */
@NullMarked
package dev.reknit.runtime.input;

import org.jspecify.annotations.NullMarked;
