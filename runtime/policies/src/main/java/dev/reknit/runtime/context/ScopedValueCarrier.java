package dev.reknit.runtime.context;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Binds the caller's {@code ScopedValue}s in attempts on other threads. The values that a woven class declares or reads
 * need no carrier. For others, register a subclass as a {@link ContextCarrier} service:
 *
 * <pre>{@code
 * public class RequestValues extends ScopedValueCarrier {
 *     public RequestValues() {
 *         super(Request.TENANT, Request.USER);
 *     }
 * }
 * }</pre>
 *
 * <p>An abandoned attempt can outlive the caller's scope, so carry only values that stay valid after it.
 *
 * @apiNote SPI, for authors of extensions.
 */
public abstract class ScopedValueCarrier implements ContextCarrier {
    private final List<ScopedValue<?>> values;

    /** Creates a carrier of the given values. */
    protected ScopedValueCarrier(ScopedValue<?>... scopedValues) {
        values = List.of(scopedValues);
    }

    @Override
    public final Captured capture() {
        ScopedValue.Carrier bindings = null;
        for (ScopedValue<?> each : values) {
            if (each.isBound()) {
                bindings = with(bindings, each);
            }
        }
        return bindings == null ? Captured.NOTHING : new Bound(bindings);
    }

    private static <T> ScopedValue.Carrier with(ScopedValue.@Nullable Carrier others, ScopedValue<T> key) {
        return others == null ? ScopedValue.where(key, key.get()) : others.where(key, key.get());
    }

    private record Bound(ScopedValue.Carrier bindings) implements Captured {
        @Override
        public Restored restore() {
            return () -> {};
        }

        @Override
        public Runnable wrap(Runnable task) {
            return () -> bindings.run(task);
        }
    }
}
