package dev.reknit.runtime.client;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A public method of a library that the runtime does not depend on, and whose class loader it may not see. The method
 * is found through the supertypes of each receiver. Calls allocate nothing. Thread-safe.
 */
public final class Getter extends ClassValue<Optional<MethodHandle>> {
    private final List<String> owners;
    private final String name;
    private final Class<?>[] parameters;

    private Getter(List<String> owners, String name, Class<?>... parameters) {
        this.owners = owners;
        this.name = name;
        this.parameters = parameters;
    }

    /** Returns a getter for a method without parameters that each of the given types has. */
    public static Getter of(String name, String... owners) {
        return new Getter(List.of(owners), name);
    }

    /** Returns a method that takes a string. */
    static Getter byKey(String name, String... owners) {
        return new Getter(List.of(owners), name, String.class);
    }

    @Override
    protected Optional<MethodHandle> computeValue(Class<?> type) {
        if (!owners.contains(type.getName())) {
            return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                    .flatMap(each -> get(each).stream())
                    .findFirst();
        }
        try {
            MethodHandle handle = MethodHandles.publicLookup().unreflect(type.getMethod(name, parameters));
            MethodType erased = handle.type().erase();
            return Optional.of(handle.asType(erased.returnType() == int.class ? erased : erased.generic()));
        } catch (ReflectiveOperationException unsupported) {
            throw new IllegalStateException(
                    "This version of " + type.getName() + " has no method " + name
                            + "; upgrade the library, or write a Classifier for it",
                    unsupported);
        }
    }

    List<String> owners() {
        return owners;
    }

    /** Returns whether objects of a type have this method. */
    public boolean isOf(Class<?> type) {
        return get(type).isPresent();
    }

    /** Calls the method; returns null if the receiver is null or of another type. */
    public @Nullable Object read(@Nullable Object receiver) {
        MethodHandle handle = handle(receiver);
        try {
            return handle == null ? null : (Object) handle.invokeExact(receiver);
        } catch (Throwable failure) {
            throw failed(failure);
        }
    }

    /** As {@link #read(Object)}, for a method that takes a string. */
    @Nullable
    Object read(@Nullable Object receiver, String key) {
        MethodHandle handle = handle(receiver);
        try {
            return handle == null ? null : (Object) handle.invokeExact(receiver, (Object) key);
        } catch (Throwable failure) {
            throw failed(failure);
        }
    }

    /** As {@link #read(Object)}, with 0 in place of null. */
    public int readInt(@Nullable Object receiver) {
        MethodHandle handle = handle(receiver);
        try {
            return handle == null ? 0 : (int) handle.invokeExact(receiver);
        } catch (Throwable failure) {
            throw failed(failure);
        }
    }

    private @Nullable MethodHandle handle(@Nullable Object receiver) {
        return receiver == null ? null : get(receiver.getClass()).orElse(null);
    }

    private IllegalStateException failed(Throwable failure) {
        return new IllegalStateException(name + " threw " + failure, failure);
    }
}
