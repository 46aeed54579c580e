package dev.reknit.runtime.state;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the instances of a class are copied: the codecs that save their contents (none for a shared class), or the reason
 * why they cannot be captured. Immutable.
 *
 * @param refusal the problem and its remedy, worded to follow "it is a X, "; null if the class can be captured
 */
record CaptureLayout(List<Codec<?, ?>> parts, @Nullable String refusal) {
    /** The layout of a class whose instances are immutable, or not part of the state. */
    static final CaptureLayout SHARED = new CaptureLayout(List.of(), null);

    static CaptureLayout refused(String reason) {
        return new CaptureLayout(List.of(), reason);
    }

    boolean isShared() {
        return parts.isEmpty() && refusal == null;
    }
}
