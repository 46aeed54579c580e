package dev.reknit.programs;

import dev.reknit.Ephemeral;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

/**
 * Describes an object's state as a string that is equal for equal states. It includes which references share an object,
 * but not the order of hash maps.
 */
final class Dump {
    private final Map<Object, String> others;
    private final boolean withUnpredictable;
    private final Map<Object, Integer> seen = new IdentityHashMap<>();
    private final StringBuilder text = new StringBuilder();

    private Dump(Map<Object, String> others, boolean withUnpredictable) {
        this.others = others;
        this.withUnpredictable = withUnpredictable;
    }

    /**
     * Describes one object.
     *
     * @param others objects that are named but not traversed, by identity
     */
    static String of(Object object, Map<Object, String> others, boolean withUnpredictable) {
        Dump dump = new Dump(others, withUnpredictable);
        dump.fields(object);
        return dump.text.toString();
    }

    private void write(Object value) {
        if (value == null || isValue(value)) {
            text.append(value instanceof Date date ? date.getTime() : value);
        } else if (others.containsKey(value)) {
            text.append('<').append(others.get(value)).append('>');
        } else if (value instanceof Optional<?> optional) {
            text.append('?');
            write(optional.orElse(null));
        } else if (value.getClass().isRecord()) {
            fields(value);
        } else if (seen.containsKey(value)) {
            text.append('^').append(seen.get(value));
        } else {
            seen.put(value, seen.size() + 1);
            text.append('#').append(seen.size());
            contents(value);
        }
    }

    private static boolean isValue(Object value) {
        return value instanceof Enum
                || !(value instanceof Collection
                        || value instanceof Map
                        || value instanceof Optional
                        || value.getClass().isArray()
                        || value.getClass().getName().startsWith("com.acme."));
    }

    private void contents(Object value) {
        if (value instanceof Map<?, ?> map) {
            entries(map);
        } else if (value instanceof Collection<?> collection) {
            elements(collection);
        } else if (value.getClass().isArray()) {
            text.append('[');
            for (int i = 0; i < Array.getLength(value); i++) {
                write(Array.get(value, i));
                text.append(' ');
            }
            text.append(']');
        } else {
            fields(value);
        }
    }

    private void entries(Map<?, ?> map) {
        boolean isOrdered = map instanceof SortedMap || map instanceof LinkedHashMap;
        Map<String, Object> byText = isOrdered ? new LinkedHashMap<>() : new java.util.TreeMap<>();
        map.forEach((key, value) -> byText.put(of(key), value));
        text.append('{');
        byText.forEach((key, value) -> {
            text.append(key).append('=');
            write(value);
            text.append(' ');
        });
        text.append('}');
    }

    private void elements(Collection<?> collection) {
        boolean isOrdered = !(collection instanceof Set || collection instanceof Queue)
                || collection instanceof LinkedHashSet
                || collection instanceof SortedSet
                || collection instanceof java.util.Deque;
        text.append('[');
        if (isOrdered) {
            for (Object each : collection) {
                write(each);
                text.append(' ');
            }
        } else {
            List<String> texts = new ArrayList<>();
            collection.forEach(each -> texts.add(of(each)));
            texts.stream().sorted().forEach(each -> text.append(each).append(' '));
        }
        text.append(']');
    }

    /** Describes a value at any position. */
    private String of(Object value) {
        Dump dump = new Dump(others, withUnpredictable);
        dump.write(value);
        return dump.text.toString();
    }

    private void fields(Object object) {
        text.append(object.getClass().getSimpleName()).append('(');
        fields(object, object.getClass());
        text.append(')');
    }

    private void fields(Object object, Class<?> type) {
        if (type != Object.class) {
            fields(object, type.getSuperclass());
            for (Field each : type.getDeclaredFields()) {
                if (isState(each) && (withUnpredictable || !each.isAnnotationPresent(Unpredictable.class))) {
                    text.append(each.getName()).append('=');
                    write(get(each, object));
                    text.append(' ');
                }
            }
        }
    }

    private static boolean isState(Field field) {
        return !field.isSynthetic()
                && !field.getName().startsWith("reknit$")
                && (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !field.isAnnotationPresent(Ephemeral.class);
    }

    private static Object get(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
