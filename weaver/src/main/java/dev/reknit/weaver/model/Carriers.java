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
 * Resolves composed annotations, to any depth. A composed annotation is called a carrier: given {@code @Retry
 * @interface RemoteCall {}}, {@code @RemoteCall} acts as the {@code @Retry} that it carries. The mapping of the
 * carrier's attributes is documented in the runtime, which resolves composed annotations by reflection for unwoven
 * classes. Safe for use by several threads.
 */
final class Carriers {
    private static final String PLATFORM = "Ljava/";
    private static final String ALIAS = "/AliasFor;";
    private static final Carrier UNKNOWN = new Carrier(List.of(), List.of());

    private final ClassIndex index;
    private final Map<String, Carrier> known = new ConcurrentHashMap<>();

    /** The meta-annotations and attributes of an annotation type. */
    private record Carrier(List<AnnotationModel> carried, List<Attribute> attributes) {
        boolean has(String attribute, String descriptor) {
            return attributes.stream()
                    .anyMatch(each -> each.name.equals(attribute) && each.descriptor.equals(descriptor));
        }
    }

    /**
     * An attribute of an annotation.
     *
     * @param descriptor of its value
     * @param aliases the attribute's annotations, among which an {@code @AliasFor} may name its target
     */
    private record Attribute(
            String name, String descriptor, @Nullable Object byDefault, List<AnnotationModel> aliases) {}

    /**
     * An annotation that was found through a composed annotation.
     *
     * @param by the descriptor of the composed annotation on the element
     */
    record Found(AnnotationModel annotation, String by) {}

    Carriers(ClassIndex index) {
        this.index = index;
    }

    /**
     * Finds the annotation with the given descriptor among the meta-annotations of the given annotations; returns empty
     * if there is none. The parts of {@code @Resilient} rank last.
     */
    Optional<Found> find(List<AnnotationModel> borne, String descriptor) {
        Optional<Found> found = carried(borne, descriptor);
        if (found.isPresent() || borne.isEmpty() || !descriptor.startsWith(Marks.PACKAGE)) {
            return found;
        }
        Map<String, String> attributes =
                ResilientParts.attributes(descriptor.substring(Marks.PACKAGE.length(), descriptor.length() - 1));
        if (attributes.isEmpty()) {
            return found;
        }
        AnnotationModel direct = AnnotationModel.find(borne, Marks.RESILIENT).orElse(null);
        Found whole = direct != null
                ? new Found(direct, Marks.RESILIENT)
                : carried(borne, Marks.RESILIENT).orElse(null);
        return whole == null
                ? found
                : Optional.of(new Found(Presets.part(whole.annotation, descriptor, attributes), whole.by));
    }

    private Optional<Found> carried(List<AnnotationModel> borne, String descriptor) {
        for (AnnotationModel each : borne) {
            if (!Marks.isOurs(nameOf(each.descriptor()))) {
                AnnotationModel carried = find(each, descriptor, new HashSet<>());
                if (carried != null) {
                    return Optional.of(new Found(carried, each.descriptor()));
                }
            }
        }
        return Optional.empty();
    }

    private @Nullable AnnotationModel find(AnnotationModel carrier, String descriptor, Set<String> seen) {
        if (!seen.add(carrier.descriptor()) || !mayCarry(carrier.descriptor())) {
            return null;
        }
        List<AnnotationModel> carried = carrier(carrier.descriptor()).carried();
        for (AnnotationModel each : carried) {
            if (each.descriptor().equals(descriptor)) {
                return as(carrier, each, carried);
            }
        }
        for (AnnotationModel each : carried) {
            AnnotationModel deeper = find(as(carrier, each, carried), descriptor, seen);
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
        List<AnnotationModel> all = carrier(descriptor).carried();
        for (AnnotationModel carried : all) {
            found.putAll(unprefixed(carried.descriptor(), seen));
            String policy = nameOf(carried.descriptor());
            for (Attribute each : carrier(descriptor).attributes()) {
                if (CarriedAttributes.needsPrefix(policy, each.name)
                        && carrier(carried.descriptor()).has(each.name, each.descriptor)
                        && all.stream().allMatch(any -> meant(each, any.descriptor(), all) == null)) {
                    found.put(
                            nameOf(descriptor).replace('/', '.') + "." + each.name,
                            uncapitalized(policy.substring(policy.lastIndexOf('/') + 1))
                                    + Character.toUpperCase(each.name.charAt(0))
                                    + each.name.substring(1));
                }
            }
        }
        return found;
    }

    private boolean mayCarry(String descriptor) {
        return !descriptor.startsWith(PLATFORM)
                && !Marks.isOurs(nameOf(descriptor))
                && index.passesOnAnnotations(nameOf(descriptor));
    }

    private static String nameOf(String descriptor) {
        return descriptor.substring(1, descriptor.length() - 1);
    }

    /** Returns a carried annotation with the carrier's attribute overrides applied. */
    private AnnotationModel as(AnnotationModel carrier, AnnotationModel carried, List<AnnotationModel> all) {
        Map<String, Object> values = new LinkedHashMap<>(carried.values());
        for (Attribute each : carrier(carrier.descriptor()).attributes()) {
            String attribute = meant(each, carried.descriptor(), all);
            Object value = carrier.values().getOrDefault(each.name, each.byDefault);
            if (attribute != null && value != null) {
                values.put(attribute, value);
            }
        }
        return new AnnotationModel(carried.descriptor(), values);
    }

    /** Returns the attribute of the carried annotation that a carrier's attribute overrides, or null. */
    private @Nullable String meant(Attribute attribute, String carried, List<AnnotationModel> all) {
        for (AnnotationModel each : attribute.aliases) {
            if (each.descriptor().endsWith(ALIAS)) {
                return alias(each, attribute.name, carried);
            }
        }
        String simple = carried.substring(Math.max(carried.lastIndexOf('/'), carried.lastIndexOf('$')) + 1);
        String prefix = uncapitalized(simple.substring(0, simple.length() - 1));
        if (attribute.name.startsWith(prefix) && attribute.name.length() > prefix.length()) {
            String own = uncapitalized(attribute.name.substring(prefix.length()));
            if (carrier(carried).has(own, attribute.descriptor)) {
                return own;
            }
        }
        List<String> having = new ArrayList<>();
        for (AnnotationModel each : all) {
            if (carrier(each.descriptor()).has(attribute.name, attribute.descriptor)
                    && !CarriedAttributes.needsPrefix(nameOf(each.descriptor()), attribute.name)) {
                having.add(each.descriptor());
            }
        }
        if (having.size() > 1) {
            having.removeIf(each -> CarriedAttributes.yields(nameOf(each), attribute.name));
        }
        return having.equals(List.of(carried)) ? attribute.name : null;
    }

    private static @Nullable String alias(AnnotationModel alias, String name, String carried) {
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

    private static String uncapitalized(String name) {
        return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1);
    }

    private Carrier carrier(String descriptor) {
        Carrier found = known.get(descriptor);
        if (found == null) {
            found = Marks.isOurs(nameOf(descriptor)) ? ours(descriptor) : read(descriptor);
            known.put(descriptor, found);
        }
        return found;
    }

    /** Reads one of Reknit's annotations by reflection, because the application's index may not contain it. */
    private static Carrier ours(String descriptor) {
        List<Attribute> attributes = new ArrayList<>();
        try {
            String name = nameOf(descriptor).replace('/', '.');
            for (Method each :
                    Class.forName(name, false, Carriers.class.getClassLoader()).getDeclaredMethods()) {
                attributes.add(
                        new Attribute(each.getName(), Type.getDescriptor(each.getReturnType()), null, List.of()));
            }
        } catch (ClassNotFoundException unknown) {
            return UNKNOWN;
        }
        return new Carrier(List.of(), attributes);
    }

    private Carrier read(String descriptor) {
        ClassModel type = descriptor.startsWith(PLATFORM)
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
        return new Carrier(type.annotations(), attributes);
    }
}
