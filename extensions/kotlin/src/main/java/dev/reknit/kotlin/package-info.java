/**
 * Guards Kotlin's suspend functions. It has no API. Start reading at {@link dev.reknit.kotlin.Caller}.
 */
@NullMarked
package dev.reknit.kotlin;

import org.jspecify.annotations.NullMarked;
