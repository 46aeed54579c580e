package dev.reknit.opentelemetry;

import dev.reknit.runtime.context.ContextCarrier;
import io.opentelemetry.context.Context;

/**
 * Carries the context of OpenTelemetry, so that attempts on other threads belong to the caller's trace.
 *
 * @hidden Internal; not part of the API.
 */
public final class TelemetryCarrier implements ContextCarrier {
    @Override
    @SuppressWarnings("MustBeClosedChecker") // closed by the code that restores the context
    public Captured capture() {
        Context context = Context.current();
        return () -> context.makeCurrent()::close;
    }
}
