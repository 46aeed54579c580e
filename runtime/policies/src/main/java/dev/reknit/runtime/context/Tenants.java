package dev.reknit.runtime.context;

import dev.reknit.RefusedCallException;
import java.lang.ScopedValue.CallableOp;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads and binds the fields that are annotated with {@link dev.reknit.Tenant}. An application has one, but the tests
 * of a JVM may have several. The empty string stands for no tenant. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class Tenants implements ContextCarrier {
    private static final int MAX_LENGTH = 200;

    private final Holder[] holders;

    /** A {@code ScopedValue} or {@code ThreadLocal}, and the name of the class that declares it. */
    private record Holder(Object field, String declaringClass) {
        @Nullable
        Object value() {
            return field instanceof ScopedValue<?> scoped
                    ? scoped.isBound() ? scoped.get() : null
                    : ((ThreadLocal<?>) field).get();
        }

        @SuppressWarnings("unchecked") // The build has checked the type of the field.
        <T extends @Nullable Object, X extends Throwable> T call(@Nullable String tenant, CallableOp<T, X> task)
                throws X {
            if (field instanceof ScopedValue<?> scoped) {
                return tenant == null
                        ? task.call()
                        : ScopedValue.where((ScopedValue<String>) scoped, tenant)
                                .call(task);
            }
            ThreadLocal<@Nullable String> local = (ThreadLocal<@Nullable String>) field;
            String before = local.get();
            try {
                local.set(tenant);
                return task.call();
            } finally {
                local.set(before);
            }
        }
    }

    private Tenants(Holder[] holders) {
        this.holders = holders;
    }

    static Tenants adding(@Nullable Tenants known, Object field, String declaringClass) {
        Holder[] all = known == null ? new Holder[1] : Arrays.copyOf(known.holders, known.holders.length + 1);
        all[all.length - 1] = new Holder(field, declaringClass);
        return new Tenants(all);
    }

    String current() {
        String found = "";
        for (Holder each : holders) {
            if (each.value() instanceof String tenant && !tenant.isEmpty()) {
                if (!found.isEmpty() && !found.equals(tenant)) {
                    throw new RefusedCallException("The @Tenant field of " + each.declaringClass
                            + " has another tenant than a second such field. Keep one @Tenant");
                }
                found = tenant;
            }
        }
        return found;
    }

    /** Returns the current tenant, or rejects the call. The subject is used only in the message. */
    public static String require(Object subject) {
        String tenant = Contexts.tenant();
        if (tenant.isEmpty()) {
            throw new RefusedCallException(
                    subject + " has a policy with the scope TENANT, but the call has no tenant. Bind the field"
                            + " that is annotated with @Tenant, in a woven class, before the call");
        }
        return tenant;
    }

    /**
     * Returns the current tenant for stored data, or rejects it without repeating its text. An empty string is rejected
     * too, since a missing header must not give the access of a caller without a tenant.
     */
    public static String checked() {
        String tenant = Contexts.tenant();
        if (tenant.isEmpty()
                && Arrays.asList(Objects.requireNonNull(Contexts.tenants).values())
                        .contains("")) {
            throw new RefusedCallException(
                    "The tenant is an empty string. Bind an id, or leave the field unbound or null");
        }
        if (tenant.length() > MAX_LENGTH
                || tenant.codePoints()
                        .anyMatch(each ->
                                Character.isISOControl(each) || Character.getType(each) == Character.SURROGATE)) {
            throw new RefusedCallException("The tenant has more than " + MAX_LENGTH
                    + " characters, a control character or an unpaired surrogate. Bind its id");
        }
        return tenant;
    }

    /** Returns the name of the class that declares the current tenant, which must exist. */
    public static String declaringClass() {
        Tenants known = Contexts.tenants;
        return Arrays.stream(known == null ? new Holder[0] : known.holders)
                .filter(each -> each.value() != null)
                .findFirst()
                .orElseThrow()
                .declaringClass;
    }

    /**
     * Initializes the class that had declared a stored tenant, since a new process may not have used it yet. If the
     * class has been renamed, {@link #call} fails until the application has used the new one.
     */
    public static void initialize(String declaringClass, @Nullable ClassLoader loader) {
        try {
            Class.forName(declaringClass, /* initialize= */ true, loader);
        } catch (ClassNotFoundException renamed) {
            // The declaration may have moved to a class that is initialized already.
        }
    }

    /**
     * Calls a task with a tenant. A scoped value cannot be unbound, so a thread that has a tenant must not pass the
     * empty string.
     */
    public static <T extends @Nullable Object, X extends Throwable> T call(String tenant, CallableOp<T, X> task)
            throws X {
        Tenants known = Contexts.tenants;
        if (known == null && !tenant.isEmpty()) {
            throw new RefusedCallException("The tenant " + tenant + " cannot be bound, since no class that has been"
                    + " initialized declares it. Annotate its field with @Tenant, and read that field at start-up");
        }
        return known == null ? task.call() : known.callFrom(0, _ -> tenant.isEmpty() ? null : tenant, task);
    }

    private <T extends @Nullable Object, X extends Throwable> T callFrom(
            int index, IntFunction<@Nullable String> values, CallableOp<T, X> task) throws X {
        return index == holders.length
                ? task.call()
                : holders[index].call(values.apply(index), () -> callFrom(index + 1, values, task));
    }

    /** Returns the task that gives the thread locals among the fields their present values again. */
    @SuppressWarnings("unchecked") // Each gets its own value.
    public static Runnable keepThreadLocals() {
        Tenants known = Objects.requireNonNull(Contexts.tenants);
        @Nullable String[] values = known.values();
        return () -> {
            for (int i = 0; i < values.length; i++) {
                if (known.holders[i].field instanceof ThreadLocal<?> local) {
                    ((ThreadLocal<@Nullable String>) local).set(values[i]);
                }
            }
        };
    }

    private @Nullable String[] values() {
        @Nullable String[] values = new String[holders.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = (String) holders[i].value();
        }
        return values;
    }

    /** Also captures the lack of a tenant, since a pooled thread may have inherited a thread local. */
    @Override
    public Captured capture() {
        @Nullable String[] values = values();
        return new Captured() {
            @Override
            public Restored restore() {
                return () -> {};
            }

            @Override
            public Runnable wrap(Runnable task) {
                return () -> callFrom(0, index -> values[index], () -> {
                    task.run();
                    return true;
                });
            }
        };
    }
}
