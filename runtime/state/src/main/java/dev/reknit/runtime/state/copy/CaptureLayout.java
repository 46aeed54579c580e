package dev.reknit.runtime.state.copy;

import dev.reknit.runtime.state.codecs.Codec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the instances of a class are copied for a rollback: the codecs that save their contents, or the reason why they
 * cannot be copied. A class that needs no copy, such as an immutable one, has no codecs. Immutable.
 *
 * @param refusal the problem and its remedy, worded to follow "it is a X, "; null if the class can be captured
 */
public record CaptureLayout(
        List<Codec<?, ?>> parts, @Nullable String refusal) {
    /** The layout of a class whose instances are immutable, or not part of the state. Copies share them. */
    static final CaptureLayout SHARED = new CaptureLayout(List.of(), null);

    static CaptureLayout refused(String reason) {
        return new CaptureLayout(List.of(), reason);
    }

    public boolean isShared() {
        return parts.isEmpty() && refusal == null;
    }
}
