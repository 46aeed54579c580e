package dev.reknit.runtime.state;

import org.jspecify.annotations.Nullable;

/**
 * A part of the state that could not be captured, and will not be restored.
 *
 * @param reason the reason, worded to follow "cannot be captured: "
 * @param cause the exception from reading the part; null if no read was attempted
 */
record Unsaved(
        Object object,
        ObjectPath place,
        String reason,
        @Nullable Throwable cause) {}
