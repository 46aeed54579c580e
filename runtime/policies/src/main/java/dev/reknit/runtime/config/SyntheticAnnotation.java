package dev.reknit.runtime.config;

import dev.reknit.InUnit;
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
 * {@link Annotation#equals} requires. Immutable, except for a {@link #recorder}.
 *
 * <p>The common policies have subclasses in {@link PlainAnnotations}, which also lists their defaults and units, so
 * that the JDK parses no annotation and generates no class. Any other annotation is a proxy whose handler is an
 * instance of this class.
 *
 * @hidden Internal; not part of the API.
 */
public class SyntheticAnnotation implements InvocationHandler {
    private final Class<? extends Annotation> type;
    private final Map<String, Object> values;

    /** The attributes whose values were passed to this class; see {@link #explicit}. */
    private final Set<String> given;

    /** Receives the name of each attribute that is read; null unless this is a {@link #recorder}. */
    private final @Nullable List<String> asked;

    private SyntheticAnnotation(
            Class<? extends Annotation> type,
            Map<String, Object> values,
            Set<String> given,
            @Nullable List<String> asked) {
        this.type = type;
        this.given = given;
        this.values = values;
        this.asked = asked;
    }

    SyntheticAnnotation(SyntheticAnnotation contents) {
        this(contents.type, contents.values, contents.given, contents.asked);
    }

    /**
     * Creates an annotation with the given values, and with defaults for the other attributes.
     *
     * @param values the values by attribute name; arrays are passed as arrays, and primitives are boxed
     * @throws IllegalArgumentException if there is no such attribute, its value has another type, or an attribute
     *     without a default has no value
     */
    public static <A extends Annotation> A of(Class<A> type, Map<String, ?> values) {
        Map<String, Object> all = defaults(type);
        for (Method each : isPlain(type) ? List.<Method>of() : attributes(type)) {
            if (!all.containsKey(each.getName()) && values.get(each.getName()) == null) {
                throw new IllegalArgumentException(
                        "@" + type.getSimpleName() + "." + each.getName() + " has no default; give a value");
            }
        }
        return make(type, all, values);
    }

    /** Returns a copy of an annotation with some values changed; see {@link #of(Class, Map)}. */
    @SuppressWarnings("unchecked")
    public static <A extends Annotation> A of(A written, Map<String, ?> changes) {
        return make((Class<A>) written.annotationType(), values(written, changes.keySet()), changes);
    }

    /** Returns the values with which {@code @Resilient} declares one of its parts. */
    public static <A extends Annotation> A preset(Class<A> part) {
        return of(part, PlainAnnotations.presets(part.getSimpleName()));
    }

    /** Returns an annotation with arbitrary values that adds the name of each attribute that is read to a list. */
    public static <A extends Annotation> A recorder(Class<A> type, List<String> asked) {
        return new SyntheticAnnotation(type, defaults(type), Set.of(), asked).as(type);
    }

    /** Returns whether the instances of an annotation need no proxy. */
    public static boolean isPlain(Class<?> type) {
        return PlainAnnotations.attributes(type).length > 0;
    }

    /** Checks the names and types of the given values, copies them into {@code all}, and creates the annotation. */
    private static <A extends Annotation> A make(Class<A> type, Map<String, Object> all, Map<String, ?> given) {
        for (Map.Entry<String, ?> each : given.entrySet()) {
            Object replaced = all.put(each.getKey(), copy(each.getValue()));
            if (replaced == null || replaced.getClass() != each.getValue().getClass()) {
                check(type, each.getKey(), each.getValue());
            }
        }
        return new SyntheticAnnotation(type, all, Set.copyOf(given.keySet()), /* asked= */ null).as(type);
    }

    private static void check(Class<? extends Annotation> type, String name, Object value) {
        Method attribute = Policies.attribute(type, name).orElse(null);
        if (attribute == null) {
            throw new IllegalArgumentException("@" + type.getSimpleName() + " has no attribute " + name);
        }
        Class<?> declared =
                MethodType.methodType(attribute.getReturnType()).wrap().returnType();
        if (!declared.isInstance(value)) {
            throw new IllegalArgumentException("@" + type.getSimpleName() + "." + name + " = " + value + " is a "
                    + value.getClass().getTypeName() + "; allowed: a " + declared.getTypeName());
        }
    }

    private <A extends Annotation> A as(Class<A> annotation) {
        return annotation.cast(
                isPlain(type)
                        ? PlainAnnotations.create(this)
                        : Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
    }

    /**
     * Returns the attributes of an annotation that are known to be set explicitly: those that were passed to this
     * class, and those that differ from their defaults. Reflection cannot distinguish a written default from an omitted
     * one.
     */
    public static Set<String> explicit(Annotation annotation) {
        Set<String> names = nonDefault(annotation);
        Object contents = annotation instanceof Proxy ? Proxy.getInvocationHandler(annotation) : annotation;
        if (contents instanceof SyntheticAnnotation synthetic) {
            names.addAll(synthetic.given);
        }
        return names;
    }

    /** Returns the names of the attributes that differ from their defaults. */
    public static Set<String> nonDefault(Annotation annotation) {
        Map<String, Object> defaults = defaults(annotation.annotationType());
        Set<String> names = new HashSet<>();
        for (Map.Entry<String, Object> each : values(annotation, Set.of()).entrySet()) {
            if (!Objects.deepEquals(each.getValue(), defaults.get(each.getKey()))) {
                names.add(each.getKey());
            }
        }
        return names;
    }

    /** Returns a new map with the attributes that have defaults. */
    static Map<String, Object> defaults(Class<?> type) {
        Map<String, Object> defaults = new LinkedHashMap<>();
        for (Object[] each : PlainAnnotations.attributes(type)) {
            defaults.put((String) each[0], each[1]);
        }
        for (Method each : defaults.isEmpty() ? attributes(type) : List.<Method>of()) {
            Object value = each.getDefaultValue();
            if (value != null) {
                defaults.put(each.getName(), value);
            }
        }
        return defaults;
    }

    /** Returns the name of the attribute that gives an attribute's unit; null if it is no duration. */
    static @Nullable String unitOf(Method attribute) {
        for (Object[] each : PlainAnnotations.attributes(attribute.getDeclaringClass())) {
            if (each[0].equals(attribute.getName())) {
                return each.length > 2 ? (String) each[2] : null;
            }
        }
        InUnit unit = attribute.getAnnotation(InUnit.class);
        return unit == null ? null : unit.value();
    }

    /** Returns a new map with the values of an annotation. It may lack the unneeded ones, which may be unreadable. */
    private static Map<String, Object> values(Annotation annotation, Set<String> unneeded) {
        if (annotation instanceof SyntheticAnnotation plain) {
            return new LinkedHashMap<>(plain.values);
        }
        Map<String, Object> all = new LinkedHashMap<>();
        for (Method each : attributes(annotation.annotationType())) {
            if (!unneeded.contains(each.getName())) {
                all.put(each.getName(), read(each, annotation));
            }
        }
        return all;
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

    /** Returns the value of an attribute, as the type that the caller declares. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    final <T> T get(String attribute) {
        if (asked != null) {
            asked.add(attribute);
        }
        return (T) copy(Objects.requireNonNull(values.get(attribute)));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
        // Only equals has a parameter.
        if (arguments != null && arguments.length == 1) {
            return proxy == arguments[0] || equals(arguments[0]);
        }
        if (asked != null && method.getDeclaringClass() == type) {
            asked.add(method.getName());
            return Array.get(Array.newInstance(method.getReturnType(), 1), 0); // Zero, false or null.
        }
        return switch (method.getName()) {
            case "annotationType" -> type;
            case "hashCode" -> hashCode();
            case "toString" -> toString();
            default -> get(method.getName());
        };
    }

    /** Implements {@link Annotation#annotationType}. */
    public final Class<? extends Annotation> annotationType() {
        return type;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        if (!(other instanceof Annotation that) || !type.isInstance(that)) {
            return other == this;
        }
        for (Method each : attributes(type)) {
            if (!Objects.deepEquals(values.get(each.getName()), read(each, that))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public final int hashCode() {
        int sum = 0;
        for (Map.Entry<String, Object> each : values.entrySet()) {
            Object value = each.getValue();
            // Wrapped in an array of one element, so that an array value is hashed like Arrays.hashCode.
            int ofValue = Arrays.deepHashCode(new Object[] {value}) - 31;
            sum += (127 * each.getKey().hashCode()) ^ ofValue;
        }
        return sum;
    }

    @Override
    public final String toString() {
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
        if (of instanceof SyntheticAnnotation plain && plain.type == attribute.getDeclaringClass()) {
            return plain.get(attribute.getName());
        }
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
