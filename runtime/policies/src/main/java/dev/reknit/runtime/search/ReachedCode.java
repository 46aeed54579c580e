package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassCode;
import dev.reknit.runtime.internal.SourceProbe;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The evidence in class files about the HTTP requests of a method, and of the application methods that it calls. A
 * timeout does not show the HTTP method, nor do many exceptions, so the code is the only evidence. {@link CodeWalk}
 * collects it when a policy first needs the answer; this class finds the code to start at, and caches the result.
 * Immutable.
 *
 * <p>A <i>callback</i> is an abstract or overridable method that the code calls. The code behind it depends on the
 * objects of a call, so it is not part of the cached result, and {@link #with} adds it. Calls whose target is not known
 * make the result {@link Idempotency#UNKNOWN}.
 *
 * <p>{@link Declarations} looks up the {@code @Idempotent} of a method. The runtime always passes the same lookup, so
 * the caches are keyed by the method alone.
 *
 * @param idempotency what the code shows about its requests
 * @param callbacks the methods that {@link #with} resolves
 * @param staticFields the static fields that the code reads, which may hold clients
 * @param configuresClient whether the code sets how a client follows redirects
 */
record ReachedCode(
        Idempotency idempotency, List<Method> callbacks, List<Field> staticFields, boolean configuresClient) {
    /** Code that cannot be read, or that is behind a dynamic proxy. */
    static final ReachedCode UNKNOWN = new ReachedCode(Idempotency.UNKNOWN, List.of(), List.of(), false);

    private static final ClassValue<Results> CACHE = new ClassCache<>() {
        @Override
        protected Results computeValue(Class<?> type) {
            return new Results(new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }
    };

    /**
     * The cached results for one class.
     *
     * @param declared for the methods that the class declares
     * @param implemented for the interface methods that its objects implement
     * @param elsewhere the results of {@link #nonIdempotentElsewhere}
     */
    private record Results(
            Map<Method, ReachedCode> declared, Map<Method, ReachedCode> implemented, Map<Method, String> elsewhere) {}

    /** Examines the code of a method. */
    static ReachedCode of(Method method, Declarations declarations) {
        return CACHE.get(method.getDeclaringClass())
                .declared
                .computeIfAbsent(method, any -> CodeWalk.ofMethod(method, declarations));
    }

    /** Examines the code by which an object, which may be a lambda, implements the method of an interface. */
    static ReachedCode of(Object target, Method method, Declarations declarations) {
        Class<?> type = target.getClass();
        if (Proxy.isProxyClass(type)) {
            return UNKNOWN;
        }
        return CACHE.get(type).implemented.computeIfAbsent(method, any -> {
            try {
                boolean isLambdaMethod = type.isHidden() && isAbstract(method);
                return isLambdaMethod
                        ? ofLambda(type, declarations)
                        : of(CodeWalk.resolve(type, method.getName(), CodeWalk.descriptor(method)), declarations);
            } catch (NoSuchMethodException | LinkageError unreadable) {
                return UNKNOWN;
            }
        });
    }

    /**
     * Examines the code of a lambda. A lambda's class does not name its implementation method. The candidates are
     * therefore all lambdas of the enclosing class with the same interface and captured types, and their results must
     * agree.
     */
    private static ReachedCode ofLambda(Class<?> lambda, Declarations declarations) {
        try {
            Class<?> enclosing =
                    Class.forName(lambda.getName().split("\\$\\$Lambda", 2)[0], false, lambda.getClassLoader());
            // An image does not show the captured types, so all lambdas of the interface are candidates.
            String factory = SourceProbe.IN_NATIVE_IMAGE
                    ? ")" + lambda.getInterfaces()[0].descriptorString()
                    : factoryDescriptor(lambda);
            return ClassCode.of(enclosing).values().stream()
                    .flatMap(List::stream)
                    .filter(use -> use.factory().endsWith(factory))
                    .map(candidate -> CodeWalk.ofLambda(enclosing, candidate, declarations))
                    .reduce(ReachedCode::either)
                    .orElse(UNKNOWN);
        } catch (IOException | ClassNotFoundException | LinkageError unreadable) {
            return UNKNOWN;
        }
    }

    /** Returns the descriptor of the instruction that creates a lambda: from its captured types to its interface. */
    private static String factoryDescriptor(Class<?> lambda) {
        List<Class<?>> captured = Arrays.stream(lambda.getDeclaredFields())
                .filter(each -> !Modifier.isStatic(each.getModifiers()))
                .<Class<?>>map(Field::getType)
                .toList();
        return MethodType.methodType(lambda.getInterfaces()[0], captured).toMethodDescriptorString();
    }

    /**
     * Adds the code with which the given objects implement the callbacks. An abstract callback that none of the objects
     * implements may send any request.
     */
    ReachedCode with(List<@Nullable Object> objects, Declarations declarations) {
        ReachedCode all = this;
        for (Method callback : callbacks) {
            // The callbacks of an implementation are resolved on no objects, so its abstract ones make it UNKNOWN.
            List<ReachedCode> implementations = objects.stream()
                    .filter(callback.getDeclaringClass()::isInstance)
                    .map(each -> of(each, callback, declarations).with(List.of(), declarations))
                    .toList();
            if (implementations.isEmpty() && isAbstract(callback)) {
                all = all.both(UNKNOWN);
            }
            for (ReachedCode each : implementations) {
                all = all.both(each);
            }
        }
        return all;
    }

    /** Combines this with other code that runs too. */
    private ReachedCode both(ReachedCode other) {
        return join(other, idempotency.and(other.idempotency));
    }

    /** Combines this with other code that may run instead. The idempotency is unknown unless they agree on it. */
    private ReachedCode either(ReachedCode other) {
        return join(other, idempotency == other.idempotency ? idempotency : Idempotency.UNKNOWN);
    }

    private ReachedCode join(ReachedCode other, Idempotency joint) {
        return new ReachedCode(
                joint,
                Stream.concat(callbacks.stream(), other.callbacks.stream())
                        .distinct()
                        .toList(),
                Stream.concat(staticFields.stream(), other.staticFields.stream())
                        .distinct()
                        .toList(),
                configuresClient || other.configuresClient);
    }

    // ---- a separate search, which shares only the cache

    /**
     * Finds a method that is declared not idempotent, and that the given method may call on a thread unknown to Reknit.
     * Such a call is made from a lambda or task that the given method, or a method that it calls, passes to an
     * executor, a stage or a publisher.
     *
     * @param lazy whether the method returns a publisher, so that even its direct calls may do their work elsewhere;
     *     used only by the first search, whose result is cached
     * @return the name of the called method; empty if there is none
     */
    static String nonIdempotentElsewhere(Method method, boolean lazy, Declarations declarations) {
        Map<Method, String> known = CACHE.get(method.getDeclaringClass()).elsewhere;
        String found = known.get(method);
        if (found != null) {
            return found; // Without allocating the lambda below, since every failed attempt asks.
        }
        return known.computeIfAbsent(method, any -> OtherThreadSearch.findNonIdempotent(method, lazy, declarations));
    }

    static boolean isAbstract(Method method) {
        return Modifier.isAbstract(method.getModifiers());
    }
}
