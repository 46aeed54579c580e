package dev.reknit.runtime.context;

import dev.reknit.runtime.context.ContextCarrier.Captured;
import dev.reknit.runtime.context.ContextCarrier.Restored;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.Providers;
import dev.reknit.runtime.internal.TransientErrors;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Captures the context of all {@linkplain ContextCarrier carriers} together.
 *
 * <pre>{@code
 * Captured context = Contexts.capture();                   // on the thread of the caller
 * executor.execute(() -> {
 *     try (Restored ignored = context.restore()) {
 *         context.wrap(task).run();
 *     }
 * });
 * }</pre>
 */
public final class Contexts {
    private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

    /** The carriers, by class loader. An entry lasts as long as any class refers to its list. */
    private static final Map<ClassLoader, WeakReference<List<ContextCarrier>>> BY_LOADER = new WeakHashMap<>();

    private static final ClassValue<List<ContextCarrier>> BY_CLASS = new ClassCache<>() {
        @Override
        protected List<ContextCarrier> computeValue(Class<?> owner) {
            return carriers(owner.getClassLoader());
        }
    };

    /** Carries the scoped values that woven classes have declared; null without any. */
    static volatile @Nullable ContextCarrier scopedValues;

    /** Null unless a woven class has declared the tenant. */
    static volatile @Nullable Tenants tenants;

    private Contexts() {}

    /** Returns the {@linkplain dev.reknit.Tenant tenant} of the current thread; empty if it has none. */
    public static String tenant() {
        Tenants declared = tenants;
        return declared == null ? "" : declared.current();
    }

    /**
     * Like {@link #tenant}, but rejects a tenant that cannot be stored.
     *
     * @hidden Internal; not part of the API.
     */
    public static String storableTenant() {
        return tenants == null ? "" : Tenants.checked();
    }

    /**
     * Returns whether a class has declared the tenant.
     *
     * @hidden Internal; not part of the API.
     */
    public static boolean hasTenants() {
        return tenants != null;
    }

    /**
     * Captures the context of the current thread; {@link Captured#NOTHING} if it has none.
     *
     * @param owner an application class, whose class loader supplies carriers and the SLF4J MDC in addition to the
     *     runtime's
     */
    public static Captured capture(Class<?> owner) {
        return capture(BY_CLASS.get(owner));
    }

    /** As {@link #capture(Class)}, for the runtime's class loader. */
    public static Captured capture() {
        return capture(Contexts.class);
    }

    /**
     * Captures the tenant and the scoped values of a call whose method runs later, at a subscription.
     *
     * @return null if none is bound
     * @hidden Internal; not part of the API.
     */
    public static @Nullable Captured captureDeclared() {
        if (scopedValues == null && tenants == null) {
            return null;
        }
        Captured all = add(add(Captured.NOTHING, scopedValues), tenant().isEmpty() ? null : tenants);
        return all == Captured.NOTHING ? null : all;
    }

    /**
     * Calls a task with the result of {@link #captureDeclared}.
     *
     * @hidden Internal; not part of the API.
     */
    public static <T> T callWith(Captured declared, Supplier<T> task) {
        List<T> result = new ArrayList<>(1);
        declared.wrap(() -> result.add(task.get())).run();
        return result.getFirst();
    }

    static Captured capture(List<ContextCarrier> carriers) {
        Captured all = add(add(Captured.NOTHING, scopedValues), tenants);
        for (int i = 0; i < carriers.size(); i++) {
            all = add(all, carriers.get(i));
        }
        return all;
    }

    private static Captured add(Captured earlier, @Nullable ContextCarrier carrier) {
        if (carrier == null) {
            return earlier;
        }
        try {
            Captured captured = carrier.capture();
            return captured == null || captured == Captured.NOTHING ? earlier : new Combined(earlier, captured);
        } catch (Throwable broken) {
            report(carrier, broken);
            return earlier;
        }
    }

    /** Adds the context of one carrier to that of the earlier ones, and keeps its failures from the application. */
    private record Combined(Captured earlier, Captured last) implements Captured {
        @Override
        public Restored restore() {
            Restored outer = earlier.restore();
            Restored inner;
            try {
                inner = last.restore();
            } catch (Throwable broken) {
                report(last, broken);
                return outer;
            }
            return inner == null ? outer : () -> close(inner, outer);
        }

        private static void close(Restored inner, Restored outer) {
            try {
                inner.close();
            } catch (Throwable broken) {
                report(inner, broken);
            }
            outer.close();
        }

        @Override
        public Runnable wrap(Runnable task) {
            Runnable inner = earlier.wrap(task);
            try {
                return Objects.requireNonNullElse(last.wrap(inner), inner);
            } catch (Throwable broken) {
                report(last, broken);
                return inner;
            }
        }
    }

    /** Reports the failure of a carrier, or of an object that it has returned, once for each class. */
    private static void report(Object part, Throwable broken) {
        String type = part.getClass().getName();
        if (REPORTED.add(type)) {
            ErrorStream.print(RuntimeCode.CONTEXT_CARRIER_FAILED.with(type, broken));
        }
    }

    private static List<ContextCarrier> carriers(@Nullable ClassLoader application) {
        ClassLoader home = Contexts.class.getClassLoader();
        ClassLoader loader = application == null ? home : application;
        if (loader == null) {
            return List.of();
        }
        synchronized (BY_LOADER) {
            WeakReference<List<ContextCarrier>> known = BY_LOADER.get(loader);
            List<ContextCarrier> carriers = known == null ? null : known.get();
            if (carriers == null) {
                carriers = find(loader, home);
                BY_LOADER.put(loader, new WeakReference<>(carriers));
            }
            return carriers;
        }
    }

    private static List<ContextCarrier> find(ClassLoader loader, @Nullable ClassLoader home) {
        List<ContextCarrier> found = new ArrayList<>();
        ReflectiveMdcCarrier.of(loader).or(() -> ReflectiveMdcCarrier.of(home)).ifPresent(found::add);
        addServices(home, found);
        if (loader != home) {
            addServices(loader, found);
        }
        return found;
    }

    /** Adds the carriers that can be loaded. A carrier may fail to load because it depends on a missing library. */
    private static void addServices(@Nullable ClassLoader loader, List<ContextCarrier> found) {
        Providers<ContextCarrier> all = new Providers<>(ContextCarrier.class, loader);
        while (true) {
            try {
                if (!all.hasNext()) {
                    return;
                }
                ContextCarrier next = all.next().get();
                if (found.stream().noneMatch(known -> known.getClass() == next.getClass())) {
                    found.add(next);
                }
            } catch (ServiceConfigurationError | LinkageError missing) {
                TransientErrors.throwIfCauseOf(missing);
                if (REPORTED.add(String.valueOf(missing.getMessage()))) {
                    ErrorStream.print(RuntimeCode.SERVICE_PROVIDER_SKIPPED.with("ContextCarrier", missing));
                }
            }
        }
    }
}
