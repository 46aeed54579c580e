package dev.reknit.runtime;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/**
 * Calls a method of an application's class, whatever its visibility. Its exceptions are thrown unwrapped.
 *
 * @apiNote SPI, for authors of extensions.
 */
@FunctionalInterface
public interface Invoker {
    /**
     * Calls the method.
     *
     * @param self the object; ignored for a static method
     * @param arguments the arguments, primitives boxed
     */
    @Nullable
    Object invoke(@Nullable Object self, @Nullable Object[] arguments) throws Throwable;

    /** Returns an invoker for a method that is accessible to the lookup's class. */
    static Invoker of(MethodHandles.Lookup lookup, Method method) throws IllegalAccessException {
        OpenPackages.share(method.getDeclaringClass());
        if (method.trySetAccessible()) {
            return (self, arguments) -> {
                try {
                    return method.invoke(self, arguments);
                } catch (InvocationTargetException wrapped) {
                    throw wrapped.getCause() == null ? wrapped : wrapped.getCause();
                }
            };
        }
        // The method's module is not open to this one, so use the woven class's own lookup, which has access.
        MethodHandle handle = lookup.unreflect(method).asFixedArity();
        MethodHandle spread = (Modifier.isStatic(method.getModifiers())
                        ? MethodHandles.dropArguments(handle, 0, Object.class)
                        : handle)
                .asSpreader(Object[].class, method.getParameterCount());
        return (self, arguments) -> (Object) spread.invoke(self, arguments);
    }
}
