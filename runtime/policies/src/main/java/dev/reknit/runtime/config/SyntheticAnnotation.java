package dev.reknit.runtime.config;

import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An annotation that is created from values at run time. It equals a written one with the same values, as
 * {@link Annotation#equals} requires. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class SyntheticAnnotation implements InvocationHandler {
    private final Class<? extends Annotation> type;
    private final Map<String, Object> values;

    /** The attributes whose values were passed to this class; see {@link #explicit}. */
    private final Set<String> given;

    private SyntheticAnnotation(Class<? extends Annotation> type, Map<String, Object> values, Set<String> given) {
        this.type = type;
        this.given = given;
        this.values = values;
    }

    /**
     * Creates an annotation with the given values, and with defaults for the other attributes.
     *
     * @param values the values by attribute name; arrays are passed as arrays, and primitives are boxed
     * @throws IllegalArgumentException if there is no such attribute, its value has another type, or an attribute
     *     without a default has no value
     */
    public static <A extends Annotation> A of(Class<A> type, Map<String, ?> values) {
        Map<String, Object> all = new LinkedHashMap<>();
        for (Method attribute : attributes(type)) {
            String name = attribute.getName();
            Object value = values.containsKey(name) ? values.get(name) : attribute.getDefaultValue();
            if (value == null) {
                throw new IllegalArgumentException(
                        "@" + type.getSimpleName() + "." + name + " has no default; give a value");
            }
            all.put(name, value);
        }
        return make(type, all, values);
    }

    /** Returns a copy of an annotation with some values changed; see {@link #of(Class, Map)}. */
    @SuppressWarnings("unchecked")
    public static <A extends Annotation> A of(A written, Map<String, ?> changes) {
        Class<A> type = (Class<A>) written.annotationType();
        Map<String, Object> all = new LinkedHashMap<>();
        for (Method each : attributes(type)) {
            Object change = changes.get(each.getName());
            all.put(each.getName(), change != null ? change : read(each, written));
        }
        return make(type, all, changes);
    }

    /** Checks the names and types of the given values, copies them into {@code all}, and creates the proxy. */
    private static <A extends Annotation> A make(Class<A> type, Map<String, Object> all, Map<String, ?> given) {
        for (Map.Entry<String, ?> each : given.entrySet()) {
            String name = each.getKey();
            Object value = each.getValue();
            Method attribute =
                    all.containsKey(name) ? Policies.attribute(type, name).orElse(null) : null;
            if (attribute == null) {
                throw new IllegalArgumentException("@" + type.getSimpleName() + " has no attribute " + name);
            }
            Class<?> declared =
                    MethodType.methodType(attribute.getReturnType()).wrap().returnType();
            if (!declared.isInstance(value)) {
                throw new IllegalArgumentException("@" + type.getSimpleName() + "." + name + " = " + value + " is a "
                        + value.getClass().getTypeName() + "; allowed: a " + declared.getTypeName());
            }
            all.put(name, copy(value));
        }
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                new SyntheticAnnotation(type, all, Set.copyOf(given.keySet()))));
    }

    /**
     * Returns the attributes of an annotation that are known to be set explicitly: those that were passed to this
     * class, and those that differ from their defaults. Reflection cannot distinguish a written default from an omitted
     * one.
     */
    public static Set<String> explicit(Annotation annotation) {
        Set<String> names = nonDefault(annotation);
        if (annotation instanceof Proxy
                && Proxy.getInvocationHandler(annotation) instanceof SyntheticAnnotation synthetic) {
            names.addAll(synthetic.given);
        }
        return names;
    }

    /** Returns the names of the attributes that differ from their defaults. */
    public static Set<String> nonDefault(Annotation annotation) {
        Set<String> names = new HashSet<>();
        for (Method each : attributes(annotation.annotationType())) {
            if (!Objects.deepEquals(read(each, annotation), each.getDefaultValue())) {
                names.add(each.getName());
            }
        }
        return names;
    }

    private static List<Method> attributes(Class<?> type) {
        List<Method> attributes = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            if (each.getParameterCount() == 0 && each.trySetAccessible()) {
                attributes.add(each);
            }
        }
        return attributes;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
        // Only equals has a parameter.
        if (arguments != null && arguments.length == 1) {
            Object other = arguments[0];
            return proxy == other || (type.isInstance(other) && equalTo((Annotation) other));
        }
        Object value = values.get(method.getName());
        if (value != null) {
            return copy(value);
        }
        return switch (method.getName()) {
            case "annotationType" -> type;
            case "hashCode" -> hash();
            default -> text(); // toString
        };
    }

    private boolean equalTo(Annotation other) {
        for (Method each : attributes(type)) {
            Object its = read(each, other);
            if (!Arrays.deepEquals(new Object[] {values.get(each.getName())}, new Object[] {its})) {
                return false;
            }
        }
        return true;
    }

    private int hash() {
        int sum = 0;
        for (Map.Entry<String, Object> each : values.entrySet()) {
            Object value = each.getValue();
            // Wrapped in an array of one element, so that an array value is hashed like Arrays.hashCode.
            int ofValue = Arrays.deepHashCode(new Object[] {value}) - 31;
            sum += (127 * each.getKey().hashCode()) ^ ofValue;
        }
        return sum;
    }

    private String text() {
        return values.entrySet().stream()
                .map(each -> each.getKey() + "=" + shown(each.getValue()))
                .collect(Collectors.joining(", ", "@" + type.getCanonicalName() + "(", ")"));
    }

    private static String shown(Object value) {
        if (value instanceof String text) {
            return '"' + text + '"';
        }
        if (value instanceof Class<?> named) {
            return named.getTypeName() + ".class";
        }
        if (value instanceof Enum<?> constant) {
            return constant.name();
        }
        if (!value.getClass().isArray()) {
            return value.toString();
        }
        StringBuilder elements = new StringBuilder("{");
        for (int i = 0; i < Array.getLength(value); i++) {
            elements.append(i == 0 ? "" : ", ").append(shown(Array.get(value, i)));
        }
        return elements.append('}').toString();
    }

    private static Object copy(Object value) {
        if (!value.getClass().isArray()) {
            return value;
        }
        int length = Array.getLength(value);
        Object copy = Array.newInstance(value.getClass().getComponentType(), length);
        System.arraycopy(value, 0, copy, 0, length);
        return copy;
    }

    /** Returns the value of an attribute. */
    public static Object read(Method attribute, Annotation of) {
        try {
            // Since JDK 18, a reflective call generates classes for its method handle, which no AOT cache holds.
            return of instanceof Proxy && attribute.getDeclaringClass().isInstance(of)
                    ? Proxy.getInvocationHandler(of).invoke(of, attribute, null)
                    : attribute.invoke(of);
        } catch (Error fatal) {
            throw fatal;
        } catch (Throwable unreadable) {
            throw new IllegalArgumentException(
                    "@" + of.annotationType().getSimpleName() + "." + attribute.getName() + " cannot be read",
                    unreadable);
        }
    }
}
