package dev.reknit.runtime.encoding;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The types that a field declares for the elements of its collection, and for those of collections in it. The collection that was saved may have been
 * declared with others: numbers are made wider as those of fields are, all else is refused.
 */
final class ElementTypes {
    private static final Type[] NONE = {};

    private final Field field;
    private boolean converted;

    ElementTypes(Field field) {
        this.field = field;
    }

    /** Whether a declared type is one of those whose type arguments are looked at. */
    static boolean hasElements(Class<?> type) {
        return Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || type == Optional.class
                || type == AtomicReference.class;
    }

    /** Gives what the field is to hold: the same, unless that had other elements and cannot be changed. */
    @Nullable
    Object convert(@Nullable Object value) {
        return contents(field.getGenericType(), value);
    }

    /** Whether there was anything to convert. */
    boolean hasConverted() {
        return converted;
    }

    static StateReadException unchangeable(Field field) {
        return new StateReadException("The elements of " + field
                + " had another type when they were saved, and are in something that cannot"
                + " be changed. Give the field the type that it had.");
    }

    @SuppressWarnings("unchecked") // What it may hold is found out here.
    private @Nullable Object contents(Type declared, @Nullable Object value) {
        Type[] arguments = declared instanceof ParameterizedType type ? type.getActualTypeArguments() : NONE;
        try {
            if (value instanceof Map<?, ?> map && arguments.length == 2) {
                return entries(arguments[0], arguments[1], (Map<@Nullable Object, @Nullable Object>) map);
            } else if (value instanceof Collection<?> all && arguments.length == 1) {
                return elements(arguments[0], (Collection<@Nullable Object>) all);
            } else if (value instanceof Optional<?> optional && arguments.length == 1) {
                Object now = element(arguments[0], optional.orElse(null));
                return now == optional.orElse(null) ? value : Optional.ofNullable(now);
            } else if (value instanceof AtomicReference<?> holder && arguments.length == 1) {
                Object before = holder.get();
                boolean unused = ((AtomicReference<@Nullable Object>) holder)
                        .compareAndSet(before, element(arguments[0], before));
            }
            return value;
        } catch (UnsupportedOperationException view) {
            throw unchangeable(field);
        }
    }

    private @Nullable Object element(Type declared, @Nullable Object value) {
        return isOther(declared, value) ? converted(declared, value) : contents(declared, value);
    }

    private Object entries(Type key, Type value, Map<@Nullable Object, @Nullable Object> map) {
        boolean other = false;
        for (Map.Entry<@Nullable Object, @Nullable Object> each : map.entrySet()) {
            other |= element(key, each.getKey()) != each.getKey() || element(value, each.getValue()) != each.getValue();
        }
        if (!other) {
            return map;
        }
        List<@Nullable Object> now = new ArrayList<>();
        map.forEach((one, another) -> {
            now.add(element(key, one));
            now.add(element(value, another));
        });
        Map<@Nullable Object, @Nullable Object> into = isFixed(map) ? new HashMap<>() : map;
        into.clear();
        for (int i = 0; i < now.size(); i += 2) {
            into.put(now.get(i), now.get(i + 1));
        }
        return into == map ? map : Map.copyOf(into);
    }

    private Object elements(Type declared, Collection<@Nullable Object> all) {
        boolean other = false;
        for (Object each : all) {
            other |= element(declared, each) != each;
        }
        if (!other) {
            return all;
        }
        List<@Nullable Object> now = new ArrayList<>();
        all.forEach(each -> now.add(element(declared, each)));
        if (isFixed(all)) {
            return all instanceof Set ? Set.copyOf(now) : now.stream().toList();
        }
        all.clear();
        all.addAll(now);
        return all;
    }

    private static boolean isFixed(Object collection) {
        return Serializers.of(collection) instanceof ImmutableCollectionSerializers serializer
                && ImmutableCollectionSerializers.isFixed(
                        serializer.descriptor().name());
    }

    private static boolean isOther(Type declared, @Nullable Object value) {
        Class<?> type = raw(declared);
        return value != null && type != null && !type.isInstance(value);
    }

    /** Null for what may be anything. */
    private static @Nullable Class<?> raw(Type declared) {
        if (declared instanceof Class<?> type) {
            return type;
        }
        if (declared instanceof ParameterizedType type) {
            return raw(type.getRawType());
        }
        return declared instanceof WildcardType type ? raw(type.getUpperBounds()[0]) : null;
    }

    private @Nullable Object converted(Type declared, @Nullable Object value) {
        Class<?> type = raw(declared);
        if (value == null || type == null || type.isInstance(value)) {
            return value;
        }
        Shape.Field now = new Shape.Field(field.getName(), type.descriptorString(), false);
        Shape.Field then = new Shape.Field(field.getName(), value.getClass().descriptorString(), false);
        char letter = Conversion.letter(now.type());
        if (letter == 'L' || Conversion.letter(then.type()) == 'L') {
            throw new StateReadException("The saved state has a "
                    + value.getClass().getName() + " in the collection of " + field + ", which is for "
                    + type.getName() + " now. Give the field the type that it had, and the new one another name.");
        }
        Conversion.check(field.getDeclaringClass().getName(), now, then);
        converted = true;
        return Conversion.to(letter, value, now);
    }
}
