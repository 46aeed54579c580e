/**
 * Checks the settings against the beans during the start. Start reading at
 * {@link dev.reknit.spring.internal.check.ValueCheck}.
 */
@NullMarked
package dev.reknit.spring.internal.check;

import org.jspecify.annotations.NullMarked;
