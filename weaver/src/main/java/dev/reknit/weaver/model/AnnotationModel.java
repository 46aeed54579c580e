package dev.reknit.weaver.model;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.AnnotationVisitor;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * An annotation as recorded in a class file.
 *
 * @param descriptor of its type
 * @param values the explicit values, without defaults: boxed primitives, {@link String}, {@link Type} for classes,
 *     {@link EnumValue}, nested {@link AnnotationModel}, and {@link List} of these for arrays
 * @param presets for a part of {@code @Resilient}, the attributes whose values the user has not chosen, so that rules and
 *     settings may replace them; null for any other annotation
 */
public record AnnotationModel(
        String descriptor,
        Map<String, Object> values,
        @Nullable Set<String> presets) {
    /** Creates an annotation that is not a part of {@code @Resilient}. */
    public AnnotationModel(String descriptor, Map<String, Object> values) {
        this(descriptor, values, null);
    }

    /** Returns the values without the presets. */
    public Map<String, Object> chosen() {
        if (presets == null) {
            return values;
        }
        Map<String, Object> chosen = new LinkedHashMap<>(values);
        chosen.keySet().removeAll(presets);
        return chosen;
    }

    /** Returns a copy in which the given values are chosen. */
    public AnnotationModel with(Map<String, Object> changes) {
        Map<String, Object> all = new LinkedHashMap<>(values);
        all.putAll(changes);
        Set<String> remaining = presets == null ? null : new HashSet<>(presets);
        if (remaining != null) {
            remaining.removeAll(changes.keySet());
        }
        return new AnnotationModel(descriptor, all, remaining);
    }

    /**
     * A constant of an enum.
     *
     * @param descriptor of the enum
     */
    public record EnumValue(String descriptor, String name) {}

    /** Writes the annotation. */
    public void accept(AnnotationVisitor into) {
        for (Map.Entry<String, Object> each : values.entrySet()) {
            write(into, each.getKey(), each.getValue());
        }
        into.visitEnd();
    }

    private static void write(AnnotationVisitor into, @Nullable String name, Object value) {
        if (value instanceof EnumValue constant) {
            into.visitEnum(name, constant.descriptor(), constant.name());
        } else if (value instanceof AnnotationModel nested) {
            nested.accept(into.visitAnnotation(name, nested.descriptor()));
        } else if (value instanceof List<?> elements) {
            AnnotationVisitor array = into.visitArray(name);
            for (Object each : elements) {
                write(array, null, each);
            }
            array.visitEnd();
        } else {
            into.visit(name, value);
        }
    }

    /** Returns the first annotation with the given descriptor. */
    public static Optional<AnnotationModel> find(List<AnnotationModel> among, String descriptor) {
        for (AnnotationModel each : among) {
            if (each.descriptor.equals(descriptor)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }
}
