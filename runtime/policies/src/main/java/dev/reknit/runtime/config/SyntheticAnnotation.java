package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.AnnotationInstance;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An annotation that is created from values at run time. It equals a written one with the same values, as
 * {@link Annotation#equals} requires. Immutable.
 *
 * @hidden Internal; not part of the API.
 */
public final class SyntheticAnnotation implements InvocationHandler {
    private final AnnotationInstance values;

    private SyntheticAnnotation(AnnotationInstance values) {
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
        for (Method attribute : AnnotationInstance.attributes(type)) {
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
        for (Method each : AnnotationInstance.attributes(type)) {
            Object change = changes.get(each.getName());
            all.put(each.getName(), change != null ? change : read(each, written));
        }
        return make(type, all, changes);
    }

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
            all.put(name, AnnotationInstance.copy(value));
        }
        AnnotationInstance values = new AnnotationInstance(type, all, Set.copyOf(given.keySet()));
        Annotation direct = values.withoutProxy();
        return type.cast(
                direct != null
                        ? direct
                        : Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, new SyntheticAnnotation(values)));
    }

    /**
     * Returns the attributes of an annotation that are known to be set explicitly: those that were passed to this
     * class, and those that differ from their defaults. Reflection cannot distinguish a written default from an omitted
     * one.
     */
    public static Set<String> explicit(Annotation annotation) {
        Set<String> names = new HashSet<>();
        if (annotation instanceof AnnotationInstance direct) {
            names.addAll(direct.given());
        } else if (annotation instanceof Proxy
                && Proxy.getInvocationHandler(annotation) instanceof SyntheticAnnotation synthetic) {
            names.addAll(synthetic.values.given());
        }
        for (Method each : AnnotationInstance.attributes(annotation.annotationType())) {
            if (!Objects.deepEquals(read(each, annotation), each.getDefaultValue())) {
                names.add(each.getName());
            }
        }
        return names;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments) {
        if (arguments != null && arguments.length == 1) {
            return proxy == arguments[0] || values.equals(arguments[0]);
        }
        return switch (method.getName()) {
            case "annotationType" -> values.annotationType();
            case "hashCode" -> values.hashCode();
            case "toString" -> values.toString();
            default -> values.attribute(method.getName());
        };
    }

    /** Returns the value of an attribute. */
    public static Object read(Method attribute, Annotation of) {
        return AnnotationInstance.read(attribute, of);
    }
}
