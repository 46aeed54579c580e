package dev.reknit.runtime.internal;

import dev.reknit.Key;
import java.io.NotSerializableException;
import java.io.ObjectStreamException;
import java.io.Serializable;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The values of an annotation that reflection has not created, with the methods that {@link Annotation} specifies. For
 * each of Reknit's own annotation types, a {@linkplain AnnotationClass subclass} implements that type. Immutable.
 */
@SuppressWarnings("serial") // It is replaced, and never written.
public class AnnotationInstance implements Serializable {
    private static final String PACKAGE = Key.class.getPackageName();
    private static final String GUARDS = PACKAGE + ".runtime.Guards";

    private final Class<? extends Annotation> type;
    private final Map<String, Object> values;
    private final Set<String> given;

    /** The element on which the annotation is declared; null if it is on a parameter, or was created from values. */
    private final @Nullable AnnotatedElement element;

    /**
     * Creates an instance from values.
     *
     * @param values the values of all attributes, which the caller no longer modifies
     * @param given the attributes that count as set explicitly
     */
    public AnnotationInstance(Class<? extends Annotation> type, Map<String, Object> values, Set<String> given) {
        this(type, values, given, null);
    }

    private AnnotationInstance(
            Class<? extends Annotation> type,
            Map<String, Object> values,
            Set<String> given,
            @Nullable AnnotatedElement element) {
        this.type = type;
        this.values = values;
        this.given = given;
        this.element = element;
    }

    /** The constructor for the generated subclasses. */
    AnnotationInstance(AnnotationInstance other) {
        this(other.type, other.values, other.given, other.element);
    }

    /**
     * Creates one of Reknit's annotations as reflection would: with the defaults of the running version.
     *
     * @param written the values in the class file
     * @throws IllegalArgumentException if there is no subclass for the type, or an attribute has no value
     */
    public static Annotation declared(
            Class<? extends Annotation> type, Map<String, Object> written, @Nullable AnnotatedElement element) {
        AnnotationClass known = AnnotationClass.of(type);
        Map<String, Object> values = new LinkedHashMap<>(known.defaults());
        values.putAll(written);
        Annotation made = new AnnotationInstance(type, values, Set.of(), element).withoutProxy();
        if (made == null || values.size() != known.types().size()) {
            throw new IllegalArgumentException(type.getName() + " needs a proxy, or lacks a value");
        }
        return made;
    }

    /**
     * Returns the type of an attribute of one of Reknit's annotations.
     *
     * @throws IllegalArgumentException if the type is not Reknit's, or has no such attribute
     */
    public static Class<?> typeOf(Class<? extends Annotation> type, String attribute) {
        Class<?> found = AnnotationClass.of(type).types().get(attribute);
        if (found == null) {
            throw new IllegalArgumentException(type.getName() + " has no attribute " + attribute);
        }
        return found;
    }

    /** Returns whether a binary name is in the package of Reknit's annotations, or is that of the weaver's record. */
    public static boolean isBuiltIn(String name) {
        return (name.startsWith(PACKAGE) && name.lastIndexOf('.') == PACKAGE.length()) || name.equals(GUARDS);
    }

    /** Returns whether a type is one of the annotations that this runtime links to. */
    public static boolean isBuiltIn(Class<?> type) {
        Class<?> neighbour = type.getName().equals(GUARDS) ? AnnotationInstance.class : Key.class;
        return isBuiltIn(type.getName()) && type.getClassLoader() == neighbour.getClassLoader();
    }

    /** Returns the annotation as an object of a subclass; null if there is none for its type. */
    public final @Nullable Annotation withoutProxy() {
        return isBuiltIn(type) ? (Annotation) AnnotationClass.of(type).instantiate(this) : null;
    }

    /** Returns the attributes that count as set explicitly. */
    public final Set<String> given() {
        return given;
    }

    /** Returns the attributes of an annotation type. */
    public static List<Method> attributes(Class<?> type) {
        List<Method> attributes = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            if (each.getParameterCount() == 0 && each.trySetAccessible()) {
                attributes.add(each);
            }
        }
        return attributes;
    }

    /** Returns the value of an attribute of any annotation. */
    public static Object read(Method attribute, Annotation of) {
        // Since JDK 18, the first reflective call of a method links a method handle.
        if (of instanceof AnnotationInstance instance && attribute.getDeclaringClass() == instance.type) {
            return Objects.requireNonNull(instance.attribute(attribute.getName()));
        }
        try {
            return attribute.invoke(of);
        } catch (IllegalAccessException | InvocationTargetException unreadable) {
            throw new IllegalArgumentException(
                    "@" + of.annotationType().getSimpleName() + "." + attribute.getName() + " cannot be read",
                    unreadable);
        }
    }

    /** Returns the value of an attribute; null if there is no such attribute. The generated subclasses call it. */
    public final @Nullable Object attribute(String name) {
        Object value = values.get(name);
        return value == null ? null : copy(value);
    }

    /** Returns a copy of an array, and any other value itself. */
    public static Object copy(Object value) {
        if (!value.getClass().isArray()) {
            return value;
        }
        int length = Array.getLength(value);
        Object copy = Array.newInstance(value.getClass().getComponentType(), length);
        System.arraycopy(value, 0, copy, 0, length);
        return copy;
    }

    /** See {@link Annotation#annotationType}. */
    public final Class<? extends Annotation> annotationType() {
        return type;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        if (!(other instanceof Annotation annotation) || !type.isInstance(annotation)) {
            return false;
        }
        for (Method each : attributes(type)) {
            if (!Objects.deepEquals(values.get(each.getName()), read(each, annotation))) {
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

    /** Returns the JDK's own text for a declared annotation, whose form depends on the version. */
    @Override
    public final String toString() {
        Annotation reflected = element == null ? null : element.getDeclaredAnnotation(type);
        return reflected != null
                ? reflected.toString()
                : values.entrySet().stream()
                        .map(each -> each.getKey() + "=" + shown(each.getValue()))
                        .collect(Collectors.joining(", ", "@" + type.getCanonicalName() + "(", ")"));
    }

    /** Serializes a declared annotation as the object that reflection returns. */
    protected final Object writeReplace() throws ObjectStreamException {
        Annotation reflected = element == null ? null : element.getDeclaredAnnotation(type);
        if (reflected == null) {
            throw new NotSerializableException(type.getName());
        }
        return reflected;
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
}
