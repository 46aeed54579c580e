package dev.reknit.runtime;

import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The handler behind {@link Guard#client}: applies the policies of an interface to a library's implementation of it.
 */
final class GuardedClient implements InvocationHandler {
    private static final @Nullable Object[] NO_ARGUMENTS = {};

    private final Object client;
    private final Map<Method, Target> targets = new HashMap<>();

    /**
     * How one method is called.
     *
     * @param guard null if it has no policy, or is woven
     * @param defaultCode the code of a default method, which runs on the proxy so that its calls are guarded
     */
    private record Target(
            Method method,
            @Nullable MethodGuard guard,
            @Nullable MethodHandle defaultCode) {}

    private GuardedClient(Class<?> type, Object client) throws ReflectiveOperationException {
        this.client = client;
        boolean anyPolicy = false;
        for (Method each : type.getMethods()) {
            if (!Modifier.isStatic(each.getModifiers())) {
                Method implementation = implementation(client, each);
                anyPolicy |= AnnotationLookup.of(each, type).hasPolicies();
                targets.put(each, target(type, each, implementation));
            }
        }
        if (!anyPolicy) {
            throw new IllegalArgumentException(
                    type.getName() + " has no policy; annotate the interface or its methods, as with @Retry");
        }
    }

    static <T> T of(Class<T> type, T client) {
        if (!type.isInterface()) {
            throw new IllegalArgumentException(type.getName() + " is not an interface; wrap its calls in Guard.call");
        }
        if (SourceProbe.IN_NATIVE_IMAGE) {
            NativeImage.require(type);
        }
        if (Proxy.isProxyClass(client.getClass()) && Proxy.getInvocationHandler(client) instanceof GuardedClient) {
            return client;
        }
        try {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, new GuardedClient(type, type.cast(client))));
        } catch (ReflectiveOperationException closed) {
            throw new IllegalArgumentException(
                    type.getName() + " cannot be guarded; " + OpenPackages.cure(type), closed);
        }
    }

    private Target target(Class<?> type, Method method, @Nullable Method implementation) throws IllegalAccessException {
        Class<?> owner = method.getDeclaringClass();
        boolean generated = Proxy.isProxyClass(client.getClass());
        boolean runsDefault = method.isDefault()
                && (generated || (implementation != null && implementation.isDefault()))
                && isOpen(owner);
        Method running = runsDefault ? method : implementation;
        boolean woven = running != null && AnnotationLookup.of(running).isWoven();
        MethodGuard guard = null;
        if (!woven && AnnotationLookup.of(method, type).hasPolicies()) {
            guard = MethodGuard.of(
                    lookup(type),
                    method.getName(),
                    MethodType.methodType(method.getReturnType(), method.getParameterTypes()));
        }
        if (!method.trySetAccessible()) {
            throw new IllegalAccessException(method.toString());
        }
        return new Target(
                method,
                guard,
                runsDefault ? lookup(owner).unreflectSpecial(method, owner).asFixedArity() : null);
    }

    /** Returns null if a native image hides the method, as it does in a lambda, a proxy or the class of a library. */
    private static @Nullable Method implementation(Object client, Method method) {
        try {
            return client.getClass().getMethod(method.getName(), method.getParameterTypes());
        } catch (NoSuchMethodException unregistered) {
            return null;
        }
    }

    private static boolean isOpen(Class<?> type) {
        OpenPackages.share(type);
        return type.getModule().isOpen(type.getPackageName(), GuardedClient.class.getModule());
    }

    private static MethodHandles.Lookup lookup(Class<?> type) throws IllegalAccessException {
        OpenPackages.share(type);
        GuardedClient.class.getModule().addReads(type.getModule());
        return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        @Nullable Object[] given = arguments == null ? NO_ARGUMENTS : arguments;
        Target target = targets.get(method);
        if (target == null) {
            // The method is declared by Object.
            return switch (method.getName()) {
                case "equals" -> proxy == given[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> client.toString();
            };
        }
        Call call = new Call(proxy, client, target, given);
        return target.guard == null ? call.make() : target.guard.call(call);
    }

    @SuppressWarnings("ArrayRecordComponent") // Calls are never compared, so the array component does no harm.
    private record Call(
            Object self,
            Object client,
            Target target,
            @Nullable Object[] arguments) implements MethodGuard.Call {
        @Override
        public @Nullable Object make() throws Throwable {
            if (target.defaultCode != null) {
                return target.defaultCode.bindTo(self).invokeWithArguments(arguments);
            }
            try {
                return target.method.invoke(client, arguments);
            } catch (InvocationTargetException thrown) {
                throw thrown.getTargetException();
            }
        }
    }
}
