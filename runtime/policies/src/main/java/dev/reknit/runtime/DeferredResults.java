package dev.reknit.runtime;

import dev.reknit.runtime.internal.IncompleteRuntimeException;
import java.lang.ref.WeakReference;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Finds the {@link DeferredResult} adapter for a method's result type. Thread-safe. */
final class DeferredResults {
    /**
     * The known adapters, by the class loader of the guarded classes. The values are weak too, because they may refer
     * to that loader.
     */
    private static final Map<ClassLoader, WeakReference<List<DeferredResult<?>>>> KNOWN = new WeakHashMap<>();

    private DeferredResults() {}

    /** Returns the adapter for a method; null if its result needs none, or none is registered. */
    static @Nullable DeferredResult<?> of(Method method) {
        if (isSuspend(method)) {
            return SuspendFunction.of(method);
        }
        Class<?> type = method.getReturnType();
        if (GuardedMethod.isStandardFuture(type)) {
            return null;
        }
        DeferredResult<?> registered = mayHaveAdapter(type)
                ? registered(type, method.getDeclaringClass().getClassLoader())
                : null;
        if (registered != null) {
            return registered;
        }
        boolean isFuture = Future.class.isAssignableFrom(type) || CompletionStage.class.isAssignableFrom(type);
        return isFuture && FutureInterface.canImplement(type) ? new FutureInterface(type) : null;
    }

    /**
     * Returns the adapter like {@link #of}, but throws if a method with call policies lacks the artifact for its
     * result.
     *
     * @param owner the type whose annotations apply; null for a method of a pool
     */
    static @Nullable DeferredResult<?> required(Method method, @Nullable Class<?> owner) {
        DeferredResult<?> adapter = of(method);
        String result = method.getReturnType().getName();
        String artifact =
                adapter != null || !mayHaveAdapter(method.getReturnType()) ? null : Services.adapterArtifact(result);
        if (artifact != null
                && (owner == null || AnnotationLookup.of(method, owner).hasPolicies())) {
            throw new IncompleteRuntimeException(
                    method.getDeclaringClass().getName() + "." + GuardedMethod.describe(method) + " returns " + result
                            + ", which cannot be guarded without its adapter. Add the dependency " + artifact,
                    null);
        }
        return adapter;
    }

    /** Spares ordinary results the search for services. */
    private static boolean mayHaveAdapter(Class<?> type) {
        return !isPlain(type.getName())
                && (type.getTypeParameters().length > 0 || Services.adapterArtifact(type.getName()) != null);
    }

    private static @Nullable DeferredResult<?> registered(Class<?> type, @Nullable ClassLoader loader) {
        DeferredResult<?> offered = null;
        for (DeferredResult<?> each : known(loader)) {
            if (each.type() == type) {
                return each;
            }
            offered = offered != null ? offered : each.adapterFor(type);
        }
        return offered;
    }

    /** Recognizes a Kotlin suspend function without loading any class for it. */
    static boolean isSuspend(Method method) {
        int last = method.getParameterCount() - 1;
        return method.getReturnType() == Object.class
                && last >= 0
                && method.getParameterTypes()[last].getName().equals(SuspendFunction.CONTINUATION);
    }

    /** Returns whether a JDK type is known to have no deferred work, such as a collection. */
    private static boolean isPlain(String name) {
        return name.startsWith("java.") && name.indexOf('.', "java.util.".length()) < 0;
    }

    static List<DeferredResult<?>> known(@Nullable ClassLoader loader) {
        if (loader == null) {
            return List.of();
        }
        synchronized (KNOWN) {
            WeakReference<List<DeferredResult<?>>> reference = KNOWN.get(loader);
            List<DeferredResult<?>> known = reference == null ? null : reference.get();
            if (known == null) {
                known = find(loader);
                KNOWN.put(loader, new WeakReference<>(known));
            }
            return known;
        }
    }

    private static List<DeferredResult<?>> find(ClassLoader loader) {
        return Services.of(DeferredResult.class, loader).stream()
                .<DeferredResult<?>>map(each -> each)
                .toList();
    }
}
