package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the contents that a class inherits from a JDK collection, without running its overrides. It calls
 * the methods of the JDK class as {@code super} does, and only those that call no overridable method. Thread-safe.
 */
final class InheritedContents {
    private final Class<?> base;
    private final Map<String, MethodHandle> methods = new HashMap<>();

    /** @param top the class that directly extends the JDK class */
    InheritedContents(Class<?> top) throws ReflectiveOperationException {
        base = top.getSuperclass();
        OpenPackages.share(top);
        InheritedContents.class.getModule().addReads(top.getModule());
        MethodHandles.Lookup lookup = MethodHandles.privateLookupIn(top, MethodHandles.lookup());
        add(lookup, "size", int.class);
        add(lookup, "clear", void.class);
        if (base == HashMap.class) {
            add(lookup, "entrySet", Set.class);
            add(lookup, "containsKey", boolean.class, Object.class);
            add(lookup, "put", Object.class, Object.class, Object.class);
        } else {
            add(lookup, "toArray", Object[].class);
            add(lookup, "add", boolean.class, Object.class);
            if (Set.class.isAssignableFrom(base)) {
                add(lookup, "contains", boolean.class, Object.class);
            }
        }
    }

    private void add(MethodHandles.Lookup lookup, String name, Class<?> result, Class<?>... parameters)
            throws ReflectiveOperationException {
        MethodHandle method =
                lookup.findSpecial(base, name, MethodType.methodType(result, parameters), lookup.lookupClass());
        List<Class<?>> unused = List.<Class<?>>of(Object.class, Object.class).subList(parameters.length, 2);
        methods.put(
                name,
                MethodHandles.dropArguments(method, 1 + parameters.length, unused)
                        .asType(MethodType.genericMethodType(3)));
    }

    /** Returns a view of an object's contents: a map, a set, or else a collection. It can be cleared and added to. */
    Object of(Object object) {
        if (base == HashMap.class) {
            return new AsMap(object);
        }
        return Set.class.isAssignableFrom(base) ? new AsSet(object) : new AsCollection(object);
    }

    /** Calls a method, which ignores the arguments that it has no parameter for. */
    private Object call(String name, Object object, @Nullable Object first, @Nullable Object second) {
        try {
            return (Object) Objects.requireNonNull(methods.get(name)).invokeExact(object, first, second);
        } catch (RuntimeException | Error thrown) {
            throw thrown;
        } catch (Throwable undeclared) {
            throw new IllegalStateException("A key of a " + object.getClass().getName() + " has thrown", undeclared);
        }
    }

    private class AsCollection extends AbstractCollection<@Nullable Object> {
        final Object object;

        AsCollection(Object object) {
            this.object = object;
        }

        @Override
        public Iterator<@Nullable Object> iterator() {
            return Arrays.<@Nullable Object>asList((Object[]) call("toArray", object, null, null))
                    .iterator();
        }

        @Override
        public int size() {
            return (Integer) call("size", object, null, null);
        }

        @Override
        public boolean add(@Nullable Object element) {
            return (Boolean) call("add", object, element, null);
        }

        @Override
        public void clear() {
            Object _ = call("clear", object, null, null);
        }
    }

    private final class AsSet extends AsCollection implements Set<@Nullable Object> {
        AsSet(Object object) {
            super(object);
        }

        @Override
        public boolean contains(@Nullable Object element) {
            return (Boolean) call("contains", object, element, null);
        }
    }

    private final class AsMap extends AbstractMap<@Nullable Object, @Nullable Object> {
        private final Object object;

        AsMap(Object object) {
            this.object = object;
        }

        @Override
        @SuppressWarnings("unchecked") // The entries are only read.
        public Set<Entry<@Nullable Object, @Nullable Object>> entrySet() {
            return (Set<Entry<@Nullable Object, @Nullable Object>>) call("entrySet", object, null, null);
        }

        @Override
        public boolean containsKey(@Nullable Object key) {
            return (Boolean) call("containsKey", object, key, null);
        }

        @Override
        public @Nullable Object put(@Nullable Object key, @Nullable Object value) {
            return call("put", object, key, value);
        }

        @Override
        public void clear() {
            Object _ = call("clear", object, null, null);
        }
    }
}
