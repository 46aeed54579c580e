package dev.reknit.runtime;

import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.internal.CarriedAttributes;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Resolves composed annotations. Given {@code @Retry @interface RemoteCall {}}, {@code @RemoteCall} <i>carries</i>
 * {@code @Retry}, at any depth. An attribute of the carrier sets an attribute of the carried annotation if
 *
 * <ul>
 *   <li>an {@code @AliasFor} of Spring or Micronaut names that attribute;
 *   <li>or else its name is that of the policy followed by that of the attribute, as in {@code retryDelay};
 *   <li>or else it has the same name and type, and only one carried annotation has such an attribute, which does not
 *       {@linkplain CarriedAttributes#needsPrefix need a prefix}. Among several, some
 *       {@linkplain CarriedAttributes#yields yield}: {@code name}, for example, refers to the circuit breaker.
 * </ul>
 *
 * <p>{@link Resilient} is a special case: it stands for several policy annotations, its <i>parts</i>, which
 * {@link ResilientPolicies} creates. A part applies only if that annotation is neither written nor carried.
 *
 * <p>Three searches follow the carriers: {@link #by} finds an annotation with its values, {@link #bearer} the place
 * where it is written, and {@link #mentionedBy} only the names of all annotations. Each remembers the carriers that it
 * has {@code seen}, because they may form a cycle.
 */
final class MetaAnnotations {
    private static final String ALIAS = "AliasFor";

    /** Compared by name, so that the annotation is loaded only if it is used. */
    static final String RESILIENT = "Resilient";

    private MetaAnnotations() {}

    /** Returns an annotation that is on an element, directly or through a carrier; null if there is none. */
    static <A extends Annotation> @Nullable A by(AnnotatedElement element, Class<A> type) {
        A own = element.getDeclaredAnnotation(type);
        if (own != null) {
            return own;
        }
        if (bearer(element, type) != null) {
            return findCarried(element.getDeclaredAnnotations(), type, new HashSet<>());
        }
        Annotation resilient = isPart(element, type) ? by(element, Resilient.class) : null;
        return resilient == null ? null : ResilientPolicies.part(resilient, type);
    }

    /** Returns whether an element has an annotation only as a part of {@link Resilient}. */
    static boolean isPart(AnnotatedElement element, Class<? extends Annotation> type) {
        return mentionedBy(element).contains(RESILIENT)
                && ResilientPolicies.PARTS.contains(type)
                && bearer(element, type) == null;
    }

    /**
     * Searches the annotations that the candidates carry, depth first. Each level takes the values of its carrier
     * before the search descends, so values pass through several carriers.
     */
    private static <A extends Annotation> @Nullable A findCarried(
            Annotation[] candidates, Class<A> type, Set<Class<?>> seen) {
        for (Annotation each : candidates) {
            Class<? extends Annotation> carrier = each.annotationType();
            if (!mayCarry(carrier) || !seen.add(carrier)) {
                continue;
            }
            Annotation[] carried = carrier.getDeclaredAnnotations();
            for (int i = 0; i < carried.length; i++) {
                carried[i] = withCarrierValues(each, carried[i], carried);
                if (type.isInstance(carried[i])) {
                    return type.cast(carried[i]);
                }
            }
            A deeper = findCarried(carried, type, seen);
            if (deeper != null) {
                return deeper;
            }
        }
        return null;
    }

    /** Returns the element or carrier on which the annotation that {@link #by} finds is written; null if none. */
    static @Nullable AnnotatedElement bearer(AnnotatedElement element, Class<? extends Annotation> type) {
        return bearer(element, type, new HashSet<>());
    }

    private static @Nullable AnnotatedElement bearer(
            AnnotatedElement element, Class<? extends Annotation> type, Set<Class<?>> seen) {
        if (element.getDeclaredAnnotation(type) != null) {
            return element;
        }
        for (Annotation each : element.getDeclaredAnnotations()) {
            Class<?> carrier = each.annotationType();
            AnnotatedElement found = mayCarry(carrier) && seen.add(carrier) ? bearer(carrier, type, seen) : null;
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Returns the simple names of Reknit's annotations on an element or its carriers, and of their parts. */
    static Set<String> mentionedBy(AnnotatedElement element) {
        Set<String> names = new HashSet<>();
        collectNames(element, names, new HashSet<>());
        if (names.contains(RESILIENT)) {
            for (Class<?> each : ResilientPolicies.PARTS) {
                names.add(each.getSimpleName());
            }
        }
        return names;
    }

    private static void collectNames(AnnotatedElement element, Set<String> names, Set<Class<?>> seen) {
        for (Annotation each : element.getDeclaredAnnotations()) {
            Class<?> type = each.annotationType();
            if (AnnotationLookup.isOurs(type)) {
                names.add(type.getSimpleName());
            } else if (mayCarry(type) && seen.add(type)) {
                collectNames(type, names, seen);
            }
        }
    }

    /**
     * Returns whether an annotation may carry others. The JDK's and Reknit's annotations are excluded, since reading
     * their meta-annotations generates a proxy class for each.
     */
    private static boolean mayCarry(Class<?> annotation) {
        return annotation != Guards.class
                && !annotation.getName().startsWith("java.")
                && !AnnotationLookup.isOurs(annotation);
    }

    /** Returns a carried annotation with the values that its carrier sets. */
    private static Annotation withCarrierValues(Annotation carrier, Annotation carried, Annotation[] siblings) {
        if (carried.annotationType().getName().startsWith("java.")) {
            return carried;
        }
        Map<String, Object> changes = new HashMap<>();
        OpenPackages.share(carrier.annotationType());
        for (Method each : carrier.annotationType().getDeclaredMethods()) {
            String attribute =
                    each.getParameterCount() == 0 ? targetAttribute(each, carried.annotationType(), siblings) : null;
            if (attribute != null && each.trySetAccessible()) {
                changes.put(attribute, SyntheticAnnotation.read(each, carrier));
            }
        }
        return changes.isEmpty() ? carried : SyntheticAnnotation.of(carried, changes);
    }

    /** Returns the attribute of a carried annotation that an attribute of its carrier sets; null for none. */
    private static @Nullable String targetAttribute(
            Method attribute, Class<? extends Annotation> carried, Annotation[] siblings) {
        for (Annotation each : attribute.getDeclaredAnnotations()) {
            if (each.annotationType().getSimpleName().equals(ALIAS)) {
                return aliasedAttribute(each, attribute.getName(), carried);
            }
        }
        String prefixed = prefixedAttribute(attribute, carried);
        if (prefixed != null) {
            return prefixed;
        }
        return isOnlyMatch(attribute, carried, siblings) ? attribute.getName() : null;
    }

    /** Returns the attribute that an {@code @AliasFor} names; null if it refers to another annotation. */
    private static @Nullable String aliasedAttribute(
            Annotation alias, String name, Class<? extends Annotation> carried) {
        Map<String, Object> values = new HashMap<>();
        for (Method each : alias.annotationType().getDeclaredMethods()) {
            values.put(each.getName(), SyntheticAnnotation.read(each, alias));
        }
        if (values.get("annotation") != carried) {
            return null;
        }
        // Spring calls the target "attribute" or "value", and Micronaut "member". By default, it has the same name.
        for (String each : List.of("attribute", "member", "value")) {
            if (values.get(each) instanceof String given && !given.isEmpty()) {
                return given;
            }
        }
        return name;
    }

    /** Returns the attribute that is named after the policy's name, as in {@code retryDelay}; null for none. */
    private static @Nullable String prefixedAttribute(Method attribute, Class<? extends Annotation> carried) {
        String prefix = decapitalized(carried.getSimpleName());
        String name = attribute.getName();
        if (!name.startsWith(prefix) || name.length() == prefix.length()) {
            return null;
        }
        String rest = decapitalized(name.substring(prefix.length()));
        return hasAttribute(carried, rest, attribute.getReturnType()) ? rest : null;
    }

    private static String decapitalized(String name) {
        return name.substring(0, 1).toLowerCase(Locale.ROOT) + name.substring(1);
    }

    /**
     * Returns whether the name and type of an attribute select the given carried annotation, and no other.
     *
     * @param siblings all annotations on the carrier
     */
    private static boolean isOnlyMatch(Method attribute, Class<? extends Annotation> carried, Annotation[] siblings) {
        String name = attribute.getName();
        List<Class<?>> matching = new ArrayList<>();
        for (Annotation each : siblings) {
            if (hasAttribute(each.annotationType(), name, attribute.getReturnType())
                    && !CarriedAttributes.needsPrefix(each.annotationType().getName(), name)) {
                matching.add(each.annotationType());
            }
        }
        if (matching.size() > 1) {
            matching.removeIf(each -> CarriedAttributes.yields(each.getName(), name));
        }
        return matching.equals(List.of(carried));
    }

    private static boolean hasAttribute(Class<?> annotation, String attribute, Class<?> type) {
        for (Method each : annotation.getDeclaredMethods()) {
            if (each.getName().equals(attribute) && each.getReturnType() == type) {
                return true;
            }
        }
        return false;
    }
}
