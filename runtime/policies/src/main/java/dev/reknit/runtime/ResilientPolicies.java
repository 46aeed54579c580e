package dev.reknit.runtime;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.internal.ResilientParts;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Expands {@link Resilient} into its parts where the weaver has not: in guards, proxies and aspects. */
final class ResilientPolicies {
    /** The parts, outermost first. */
    static final List<Class<? extends Annotation>> PARTS =
            List.of(Retry.class, CircuitBreaker.class, Timeout.class, Bulkhead.class);

    private ResilientPolicies() {}

    /** Returns one of the {@link #PARTS} of a {@code Resilient} annotation. */
    static <A extends Annotation> A part(Annotation whole, Class<A> type) {
        Map<String, Object> values = new HashMap<>();
        for (Method each : Resilient.class.getDeclaredMethods()) {
            String attribute = ResilientParts.attributes(type.getSimpleName()).get(each.getName());
            if (attribute != null) {
                values.put(attribute, SyntheticAnnotation.read(each, whole));
            }
        }
        return SyntheticAnnotation.of(SyntheticAnnotation.preset(type), values);
    }

    /** Returns the explicit attributes of a part, given those of the whole. */
    static Set<String> explicit(Set<String> ofWhole, Class<? extends Annotation> part) {
        Set<String> names = new HashSet<>(Set.of(ResilientParts.MARKER));
        for (Map.Entry<String, String> each :
                ResilientParts.attributes(part.getSimpleName()).entrySet()) {
            if (ofWhole.contains(each.getKey())) {
                names.add(each.getValue());
            }
        }
        return names;
    }

    /** Returns the parts that no other policy of a guard replaces. */
    static List<Annotation> remaining(Annotation whole, List<PolicySettings<?>> policies) {
        List<Class<? extends Annotation>> types = new ArrayList<>(PARTS);
        for (PolicySettings<?> each : policies) {
            types.remove(each.type());
        }
        List<Annotation> parts = new ArrayList<>();
        for (Class<? extends Annotation> type : types) {
            parts.add(part(whole, type));
        }
        return parts;
    }
}
