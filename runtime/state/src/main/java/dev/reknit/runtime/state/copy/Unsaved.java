package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.state.codecs.ObjectPath;
import org.jspecify.annotations.Nullable;

/**
 * A part of the state that could not be captured, and will not be restored.
 *
 * @param reason the reason, worded to follow "cannot be captured: "
 * @param cause the exception from reading the part; null if no read was attempted
 */
public record Unsaved(
        Object object,
        ObjectPath place,
        String reason,
        @Nullable Throwable cause) {}
