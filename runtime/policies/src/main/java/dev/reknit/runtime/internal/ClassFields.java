package dev.reknit.runtime.internal;

import java.lang.reflect.Field;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The static and instance fields of a class, followed by those of its superclasses. A superclass is read only when the
 * iteration reaches it, and throws a {@link LinkageError} then if the type of a field is missing.
 */
public final class ClassFields implements Iterable<Field> {
    private final @Nullable Class<?> first;
    private final boolean includesInherited;
    private final @Nullable Predicate<Class<?>> includes;
    private final @Nullable Consumer<Class<?>> beforeEach;

    private ClassFields(
            @Nullable Class<?> first,
            boolean includesInherited,
            @Nullable Predicate<Class<?>> includes,
            @Nullable Consumer<Class<?>> beforeEach) {
        this.first = first;
        this.includesInherited = includesInherited;
        this.includes = includes;
        this.beforeEach = beforeEach;
    }

    /** Returns the fields that a class itself declares. */
    public static ClassFields declaredBy(Class<?> type) {
        return new ClassFields(type, /* includesInherited= */ false, /* includes= */ null, /* beforeEach= */ null);
    }

    /** Returns the fields of a class and of all its superclasses. */
    public static ClassFields of(@Nullable Class<?> type) {
        return of(type, /* includes= */ null);
    }

    /** Returns the fields of a class and its superclasses, up to the first class that fails a test. */
    public static ClassFields of(@Nullable Class<?> type, @Nullable Predicate<Class<?>> includes) {
        return new ClassFields(type, /* includesInherited= */ true, includes, /* beforeEach= */ null);
    }

    /** Returns these fields, with an action that gets each class before its fields are read. */
    public ClassFields beforeEachClass(Consumer<Class<?>> action) {
        return new ClassFields(first, includesInherited, includes, action);
    }

    /** Returns the first field with a name; null if there is none. */
    public @Nullable Field named(String name) {
        for (Field each : this) {
            if (each.getName().equals(name)) {
                return each;
            }
        }
        return null;
    }

    public boolean has(String name) {
        return named(name) != null;
    }

    public Stream<Field> stream() {
        return first != null && !includesInherited
                ? Stream.of(read(first))
                : StreamSupport.stream(spliterator(), /* parallel= */ false);
    }

    private Field[] read(Class<?> type) {
        if (beforeEach != null) {
            beforeEach.accept(type);
        }
        return type.getDeclaredFields();
    }

    @Override
    public Iterator<Field> iterator() {
        return new Iterator<>() {
            private @Nullable Class<?> unread = first;
            private Field[] fields = {};
            private int index;

            @Override
            public boolean hasNext() {
                while (index == fields.length && unread != null && (includes == null || includes.test(unread))) {
                    fields = read(unread);
                    index = 0;
                    unread = includesInherited ? unread.getSuperclass() : null;
                }
                return index < fields.length;
            }

            @Override
            public Field next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return fields[index++];
            }
        };
    }
}
