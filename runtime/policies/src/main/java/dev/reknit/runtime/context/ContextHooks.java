package dev.reknit.runtime.context;

import dev.reknit.runtime.event.Events;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The methods by which the initializer of a woven class declares its scoped values and its tenant.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ContextHooks {
    private static final List<ScopedValue<?>> VALUES = new ArrayList<>();

    private ContextHooks() {}

    /** Makes a value follow calls to other threads. The value is null while its class is being initialized. */
    public static synchronized void carry(@Nullable ScopedValue<?> value) {
        if (value != null && !VALUES.contains(value)) {
            VALUES.add(value);
            Contexts.scopedValues = new ScopedValueCarrier(VALUES.toArray(ScopedValue<?>[]::new)) {};
        }
    }

    /** Declares a {@code ScopedValue} or {@code ThreadLocal} of the named class as a holder of the tenant. */
    public static synchronized void tenant(Object holder, String declaringClass) {
        Contexts.tenants = Tenants.adding(Contexts.tenants, holder, declaringClass);
        Events.nameTenantsBy(Contexts::tenant);
    }
}
