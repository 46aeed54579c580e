package dev.reknit.runtime.redundancy;

import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.internal.ClassFields;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The method or field that {@link dev.reknit.Redundant#from()} names, which supplies a group's instances at each call.
 * The search starts at the field's own class; within a class, a method takes precedence over a field. Immutable.
 */
final class Source {
    private final String place;
    private final Read read;

    /**
     * The source field. Null if a method supplies the instances, or if the field can be read only through the lookup.
     */
    private final @Nullable Field field;

    /** Whether the source is a final field that holds the collection itself. */
    private final boolean isFinal;

    @FunctionalInterface
    private interface Read {
        @Nullable
        Object from(@Nullable Object owner) throws Throwable;
    }

    private Source(String place, Read read, @Nullable Field field) {
        this.place = place;
        this.read = read;
        this.field = field;

        this.isFinal = field != null
                && Modifier.isFinal(field.getModifiers())
                && Collection.class.isAssignableFrom(field.getType());
    }

    /**
     * Looks up the method or field with the given name.
     *
     * @param place the field and its attribute, for messages
     * @param ofStatic whether the annotated field is static
     * @throws IllegalArgumentException if there is no such member, or if it is an instance member and the annotated
     *     field is static
     */
    static Source find(MethodHandles.Lookup lookup, String place, String name, boolean ofStatic) {
        for (Class<?> type = lookup.lookupClass(); type != null; type = type.getSuperclass()) {
            Member found = declared(type, name);
            if (found != null) {
                if (ofStatic && !Modifier.isStatic(found.getModifiers())) {
                    throw new IllegalArgumentException(place + ": the annotated field is static, so " + name
                            + " must be static too; it is declared in " + type.getName());
                }
                Read read = reader(lookup, found, place);
                return new Source(place, read, found instanceof Field own && own.trySetAccessible() ? own : null);
            }
        }
        throw new IllegalArgumentException(place + ": neither a method " + name + "() without parameters nor a field "
                + name + " in " + lookup.lookupClass().getName() + " or a superclass");
    }

    /** Creates the source for a group whose owner is itself the list of instances. */
    static Source ofOwner(String place) {
        return new Source(place, owner -> owner, null);
    }

    private static @Nullable Member declared(Class<?> type, String name) {
        for (Method each : type.getDeclaredMethods()) {
            if (each.getName().equals(name) && each.getParameterCount() == 0 && !each.isBridge()) {
                return each;
            }
        }
        return ClassFields.declaredBy(type).named(name);
    }

    private static Read reader(MethodHandles.Lookup lookup, Member member, String place) {
        try {
            if (member instanceof Method method) {
                Invoker invoker = Invoker.of(lookup, method);
                Object[] none = {};
                return owner -> invoker.invoke(owner, none);
            }
            Field field = (Field) member;
            OpenPackages.share(field.getDeclaringClass());
            if (field.trySetAccessible()) {
                return field::get;
            }
            MethodHandle getter = lookup.unreflectGetter(field);
            return Modifier.isStatic(field.getModifiers())
                    ? owner -> (Object) getter.invoke()
                    : owner -> (Object) getter.invoke(owner);
        } catch (IllegalAccessException denied) {
            throw new IllegalArgumentException(
                    place + ": " + member + " cannot be read; " + OpenPackages.cure(member.getDeclaringClass()),
                    denied);
        }
    }

    /** Returns whether the source can never supply other instances than those in the given list. */
    boolean isConstant(Object given) {
        return isFinal && InstanceReader.isFixed(given);
    }

    /**
     * Reads the source, and unwraps a supplier.
     *
     * @return an {@link Iterable}, array or {@link java.util.stream.Stream}, if the source is valid; never null
     * @throws IllegalStateException if the source returns null or throws a checked exception; an unchecked one is
     *     propagated
     */
    Object read(@Nullable Object owner) {
        Object given;
        try {
            given = field != null ? field.get(owner) : read.from(owner);
            // Test the common classes first, because a failed instanceof test against an interface is slow.
            if (given != null
                    && (given instanceof Members || given instanceof Object[] || InstanceReader.isIndexed(given))) {
                return given;
            }
            if (given instanceof Supplier<?> supplier && !(given instanceof Iterable<?>)) {
                given = supplier.get();
            }

        } catch (RuntimeException | Error own) {
            throw own;
        } catch (Throwable checked) {
            if (checked instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IllegalStateException(place + " threw " + checked, checked);
        }
        if (given == null) {
            throw new IllegalStateException(
                    place + " returned null; it must return an Iterable, array, Stream or Supplier of one of these, and"
                            + " be set before the field is first used");
        }
        return given;
    }

    @Override
    public String toString() {
        return place;
    }
}
