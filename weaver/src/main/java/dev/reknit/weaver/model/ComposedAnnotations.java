package dev.reknit.weaver.model;

import dev.reknit.runtime.internal.CarriedAttributes;
import dev.reknit.runtime.internal.ResilientParts;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Resolves composed annotations in class files, to any depth. A composed annotation is called a <i>carrier</i>: given
 * {@code @Retry @interface RemoteCall {}}, {@code @RemoteCall} <i>carries</i> {@code @Retry}, and acts as it.
 *
 * <p>An attribute of the carrier overrides an attribute of a carried annotation by the first rule that applies:
 *
 * <ol>
 *   <li>It has an {@code @AliasFor} of Spring or Micronaut, which names its target.
 *   <li>Its name is that of the annotation followed by that of the attribute, as in {@code retryDelay}.
 *   <li>Exactly one carried annotation has an attribute of the same name and type, which does not
 *       {@linkplain CarriedAttributes#needsPrefix need a prefix}.
 * </ol>
 *
 * <p>The runtime's {@code MetaAnnotations} applies the same rules by reflection. Safe for use by several threads.
 */
final class ComposedAnnotations {
    private static final String JDK_PACKAGES = "Ljava/";
    private static final String ALIAS_FOR = "/AliasFor;";
    private static final AnnotationType UNKNOWN = new AnnotationType(List.of(), List.of());

    private final ClassIndex index;
    private final Map<String, AnnotationType> typesByDescriptor = new ConcurrentHashMap<>();

    /** The meta-annotations and attributes of an annotation type. */
    private record AnnotationType(List<AnnotationModel> carried, List<Attribute> attributes) {
        boolean has(String attribute, String descriptor) {
            return attributes.stream()
                    .anyMatch(each -> each.name.equals(attribute) && each.descriptor.equals(descriptor));
        }
    }

    /**
     * An attribute of an annotation.
     *
     * @param descriptor of its value
     * @param annotations the attribute's annotations, among which an {@code @AliasFor} may name its target
     */
    private record Attribute(
            String name, String descriptor, @Nullable Object byDefault, List<AnnotationModel> annotations) {}

    /**
     * An annotation that was found through a composed annotation.
     *
     * @param by the descriptor of the composed annotation on the element
     */
    record Found(AnnotationModel annotation, String by) {}

    ComposedAnnotations(ClassIndex index) {
        this.index = index;
    }

    /**
     * Finds the annotation with the given descriptor among the meta-annotations of the given annotations; returns empty
     * if there is none. The parts of {@code @Resilient} rank last.
     *
     * @param written the annotations on a class, method or field
     */
    Optional<Found> find(List<AnnotationModel> written, String descriptor) {
        Optional<Found> found = findCarried(written, descriptor);
        if (found.isPresent() || written.isEmpty() || !descriptor.startsWith(Marks.PACKAGE)) {
            return found;
        }
        return findInResilient(written, descriptor);
    }

    /** Finds a policy among the parts of a {@code @Resilient} that is written on the element, or carried. */
    private Optional<Found> findInResilient(List<AnnotationModel> written, String descriptor) {
        Map<String, String> attributes =
                ResilientParts.attributes(descriptor.substring(Marks.PACKAGE.length(), descriptor.length() - 1));
        if (attributes.isEmpty()) {
            return Optional.empty();
        }
        AnnotationModel direct = AnnotationModel.find(written, Marks.RESILIENT).orElse(null);
        Found resilient = direct != null
                ? new Found(direct, Marks.RESILIENT)
                : findCarried(written, Marks.RESILIENT).orElse(null);
        return resilient == null
                ? Optional.empty()
                : Optional.of(new Found(Presets.part(resilient.annotation, descriptor, attributes), resilient.by));
    }

    private Optional<Found> findCarried(List<AnnotationModel> written, String descriptor) {
        for (AnnotationModel each : written) {
            if (!Marks.isOurs(nameOf(each.descriptor()))) {
                AnnotationModel carried = findIn(each, descriptor, new HashSet<>());
                if (carried != null) {
                    return Optional.of(new Found(carried, each.descriptor()));
                }
            }
        }
        return Optional.empty();
    }

    /** Searches a carrier, preferring the annotations that it carries directly. {@code seen} ends cycles. */
    private @Nullable AnnotationModel findIn(AnnotationModel carrier, String descriptor, Set<String> seen) {
        if (!seen.add(carrier.descriptor()) || !mayCarry(carrier.descriptor())) {
            return null;
        }
        List<AnnotationModel> carried = typeOf(carrier.descriptor()).carried();
        for (AnnotationModel each : carried) {
            if (each.descriptor().equals(descriptor)) {
                return withOverrides(carrier, each, carried);
            }
        }
        for (AnnotationModel each : carried) {
            AnnotationModel deeper = findIn(withOverrides(carrier, each, carried), descriptor, seen);
            if (deeper != null) {
                return deeper;
            }
        }
        return null;
    }

    /**
     * Returns the attributes of a carrier, at any depth, that set nothing because they lack a {@linkplain
     * CarriedAttributes#needsPrefix prefix}, each with the name that it needs.
     */
    Map<String, String> unprefixed(String descriptor, Set<String> seen) {
        Map<String, String> found = new TreeMap<>();
        if (!seen.add(descriptor) || !mayCarry(descriptor)) {
            return found;
        }
        List<AnnotationModel> all = typeOf(descriptor).carried();
        for (AnnotationModel carried : all) {
            found.putAll(unprefixed(carried.descriptor(), seen));
            String policy = nameOf(carried.descriptor());
            for (Attribute each : typeOf(descriptor).attributes()) {
                if (CarriedAttributes.needsPrefix(policy, each.name)
                        && typeOf(carried.descriptor()).has(each.name, each.descriptor)
                        && overridesNothing(each, all)) {
                    found.put(nameOf(descriptor).replace('/', '.') + "." + each.name, prefixed(policy, each.name));
                }
            }
        }
        return found;
    }

    private boolean overridesNothing(Attribute attribute, List<AnnotationModel> carried) {
        return carried.stream().allMatch(any -> overridden(attribute, any.descriptor(), carried) == null);
    }

    /** Returns a name such as {@code retryDelay} for a policy's internal name and one of its attributes. */
    private static String prefixed(String policy, String attribute) {
        return uncapitalized(policy.substring(policy.lastIndexOf('/') + 1))
                + Character.toUpperCase(attribute.charAt(0))
                + attribute.substring(1);
    }

    private boolean mayCarry(String descriptor) {
        return !descriptor.startsWith(JDK_PACKAGES)
                && !Marks.isOurs(nameOf(descriptor))
                && index.passesOnAnnotations(nameOf(descriptor));
    }

    private static String nameOf(String descriptor) {
        return descriptor.substring(1, descriptor.length() - 1);
    }

    /** Returns a carried annotation with the carrier's attribute overrides applied. */
    private AnnotationModel withOverrides(
            AnnotationModel carrier, AnnotationModel carried, List<AnnotationModel> siblings) {
        Map<String, Object> values = new LinkedHashMap<>(carried.values());
        for (Attribute each : typeOf(carrier.descriptor()).attributes()) {
            String attribute = overridden(each, carried.descriptor(), siblings);
            Object value = carrier.values().getOrDefault(each.name, each.byDefault);
            if (attribute != null && value != null) {
                values.put(attribute, value);
            }
        }
        return new AnnotationModel(carried.descriptor(), values);
    }

    /**
     * Returns the attribute of a carried annotation that a carrier's attribute overrides, or null.
     *
     * @param siblings all annotations that the carrier carries directly
     */
    private @Nullable String overridden(Attribute attribute, String carried, List<AnnotationModel> siblings) {
        for (AnnotationModel each : attribute.annotations) {
            if (each.descriptor().endsWith(ALIAS_FOR)) {
                return byAlias(each, attribute.name, carried);
            }
        }
        String prefixed = byPrefix(attribute, carried);
        return prefixed != null ? prefixed : bySameName(attribute, carried, siblings);
    }

    private static @Nullable String byAlias(AnnotationModel alias, String name, String carried) {
        if (!(alias.values().get("annotation") instanceof Type of)
                || !of.getDescriptor().equals(carried)) {
            return null;
        }
        for (String each : List.of("attribute", "member", "value")) {
            if (alias.values().get(each) instanceof String given && !given.isEmpty()) {
                return given;
            }
        }
        return name;
    }

    private @Nullable String byPrefix(Attribute attribute, String carried) {
        int simpleName = Math.max(carried.lastIndexOf('/'), carried.lastIndexOf('$')) + 1;
        String prefix = uncapitalized(carried.substring(simpleName, carried.length() - 1));
        if (!attribute.name.startsWith(prefix) || attribute.name.length() == prefix.length()) {
            return null;
        }
        String target = uncapitalized(attribute.name.substring(prefix.length()));
        return typeOf(carried).has(target, attribute.descriptor) ? target : null;
    }

    private @Nullable String bySameName(Attribute attribute, String carried, List<AnnotationModel> siblings) {
        List<String> candidates = new ArrayList<>();
        for (AnnotationModel each : siblings) {
            if (typeOf(each.descriptor()).has(attribute.name, attribute.descriptor)
                    && !CarriedAttributes.needsPrefix(nameOf(each.descriptor()), attribute.name)) {
                candidates.add(each.descriptor());
            }
        }
        if (candidates.size() > 1) {
            candidates.removeIf(each -> CarriedAttributes.yields(nameOf(each), attribute.name));
        }
        return candidates.equals(List.of(carried)) ? attribute.name : null;
    }

    private static String uncapitalized(String name) {
        return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1);
    }

    private AnnotationType typeOf(String descriptor) {
        AnnotationType found = typesByDescriptor.get(descriptor);
        if (found == null) {
            found = Marks.isOurs(nameOf(descriptor)) ? reflect(descriptor) : read(descriptor);
            typesByDescriptor.put(descriptor, found);
        }
        return found;
    }

    /** Reads one of Reknit's annotations by reflection, because the application's index may not contain it. */
    private static AnnotationType reflect(String descriptor) {
        List<Attribute> attributes = new ArrayList<>();
        try {
            String name = nameOf(descriptor).replace('/', '.');
            for (Method each : Class.forName(name, false, ComposedAnnotations.class.getClassLoader())
                    .getDeclaredMethods()) {
                attributes.add(
                        new Attribute(each.getName(), Type.getDescriptor(each.getReturnType()), null, List.of()));
            }
        } catch (ClassNotFoundException unknown) {
            return UNKNOWN;
        }
        return new AnnotationType(List.of(), attributes);
    }

    private AnnotationType read(String descriptor) {
        ClassModel type = descriptor.startsWith(JDK_PACKAGES)
                ? null
                : index.find(nameOf(descriptor)).orElse(null);
        if (type == null) {
            return UNKNOWN;
        }
        Map<String, Object> defaults = new HashMap<>(ClassModelReader.defaults(index.read(type.name())));
        List<Attribute> attributes = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            if (!each.isStatic()) {
                attributes.add(new Attribute(
                        each.name(), each.result().getDescriptor(), defaults.get(each.name()), each.annotations()));
            }
        }
        return new AnnotationType(type.annotations(), attributes);
    }
}
