package dev.reknit.weaver.model;

import dev.reknit.runtime.internal.ResilientParts;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * The values of one of Reknit's annotations, defaults included. Immutable.
 *
 * @param type the annotation; its defaults are read from it
 * @param written the annotation as recorded in the class file
 */
public record AnnotationValues(Class<? extends Annotation> type, AnnotationModel written) {

    /**
     * Caches the attributes of each annotation by name, because reflection would parse a default value again on each
     * request.
     */
    private static final ClassValue<Map<String, Attribute>> ATTRIBUTES = new ClassValue<>() {
        @Override
        protected Map<String, Attribute> computeValue(Class<?> annotation) {
            Map<String, Attribute> attributes = new HashMap<>();
            for (Method each : annotation.getDeclaredMethods()) {
                Object value = each.getDefaultValue();
                Object modelled = value == null ? null : modelled(value);
                attributes.put(
                        each.getName(),
                        new Attribute(
                                each.getReturnType(), modelled instanceof List<?> list ? List.copyOf(list) : modelled));
            }
            return attributes;
        }
    };

    private record Attribute(Class<?> type, @Nullable Object byDefault) {}

    /** The simple name of the annotation. */
    public String name() {
        return type.getSimpleName();
    }

    /** The simple name of the annotation that the user has written, which is {@code Resilient} for one of its parts. */
    public String writtenName() {
        return written.presets() == null ? name() : "Resilient";
    }

    /** Returns the annotation and an attribute as the user writes them, such as {@code Resilient.timeout}. */
    public String writtenName(String attribute) {
        if (written.presets() != null) {
            for (Map.Entry<String, String> each :
                    ResilientParts.attributes(name()).entrySet()) {
                if (each.getValue().equals(attribute)) {
                    return writtenName() + "." + each.getKey();
                }
            }
        }
        // The other attributes of a part are set by rules and settings, under the name of the part.
        return name() + "." + attribute;
    }

    /**
     * Returns a copy with some values replaced.
     *
     * @param changes the new values by attribute: plain Java values, except {@link Type} for classes and {@link List}
     *     for arrays
     */
    public AnnotationValues with(Map<String, Object> changes) {
        Map<String, Object> values = new LinkedHashMap<>();
        changes.forEach((attribute, value) -> values.put(attribute, modelled(value)));
        return new AnnotationValues(type, written.with(values));
    }

    /** Whether a value was written, rather than left to its default or preset. */
    public boolean isWritten(String attribute) {
        return written.chosen().containsKey(attribute);
    }

    /** Whether a value equals the default, even if it was written explicitly. */
    public boolean isDefault(String attribute) {
        Attribute declared = ATTRIBUTES.get(type).get(attribute);
        return declared != null && declared.byDefault != null && declared.byDefault.equals(value(attribute));
    }

    /** Whether the annotation has an attribute, and its written value has the declared type. */
    public boolean fits(String attribute) {
        Attribute declared = ATTRIBUTES.get(type).get(attribute);
        Object own = written.values().get(attribute);
        return declared != null && own != null && AttributeTypes.fits(declared.type, own);
    }

    /** Whether an attribute of the annotation has a default. */
    public boolean hasDefault(String attribute) {
        Attribute declared = ATTRIBUTES.get(type).get(attribute);
        return declared != null && declared.byDefault != null;
    }

    /** Returns an integral attribute. */
    public long number(String attribute) {
        return ((Number) value(attribute)).longValue();
    }

    /** Returns a floating-point attribute. */
    public double real(String attribute) {
        return ((Number) value(attribute)).doubleValue();
    }

    /** Returns a boolean attribute. */
    public boolean flag(String attribute) {
        return (Boolean) value(attribute);
    }

    /** Returns a string attribute. */
    public String text(String attribute) {
        return (String) value(attribute);
    }

    /** Returns a string array attribute. */
    public List<String> texts(String attribute) {
        return list(attribute, String.class);
    }

    /** Returns a class attribute. */
    public Type type(String attribute) {
        return (Type) value(attribute);
    }

    /** Returns a class array attribute. */
    public List<Type> types(String attribute) {
        return list(attribute, Type.class);
    }

    /** Returns the name of the constant of an enum attribute. */
    public String constant(String attribute) {
        return ((AnnotationModel.EnumValue) value(attribute)).name();
    }

    private <E> List<E> list(String attribute, Class<E> kind) {
        List<E> elements = new ArrayList<>();
        for (Object each : (List<?>) value(attribute)) {
            elements.add(kind.cast(each));
        }
        return elements;
    }

    /**
     * Returns a value in the form that {@link AnnotationModel#values()} uses. A value of the wrong type is read as the
     * default, because member selection and the checks of other members read an annotation before its own check can
     * reject it.
     */
    public Object value(String attribute) {
        Object own = written.values().get(attribute);
        Attribute declared = ATTRIBUTES.get(type).get(attribute);
        Object byDefault = declared == null ? null : declared.byDefault;
        if (own != null && (declared == null || byDefault == null || AttributeTypes.fits(declared.type, own))) {
            return own;
        }
        if (declared == null) {
            throw new IllegalArgumentException(name() + " has no attribute " + attribute);
        }
        if (byDefault == null) {
            throw new IllegalArgumentException(name() + "." + attribute + " has no default and was not written");
        }
        return byDefault;
    }

    /** Converts a reflective annotation value to the form that {@link AnnotationModel#values()} uses. */
    public static Object modelled(@Nullable Object value) {
        if (value instanceof Class<?> named) {
            return Type.getType(named);
        }
        if (value instanceof Enum<?> constant) {
            return new AnnotationModel.EnumValue(Type.getDescriptor(constant.getDeclaringClass()), constant.name());
        }
        if (value != null && value.getClass().isArray()) {
            List<Object> elements = new ArrayList<>();
            for (int i = 0; i < Array.getLength(value); i++) {
                elements.add(modelled(Array.get(value, i)));
            }
            return elements;
        }
        return java.util.Objects.requireNonNull(value);
    }
}
