/**
 * Translates Spring's properties into the runtime's settings. Start reading at
 * {@link dev.reknit.spring.internal.settings.SpringSettings}.
 */
@NullMarked
package dev.reknit.spring.internal.settings;

import org.jspecify.annotations.NullMarked;
