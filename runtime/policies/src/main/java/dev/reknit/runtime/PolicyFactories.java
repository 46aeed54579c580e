package dev.reknit.runtime;

import dev.reknit.runtime.internal.IncompleteRuntimeException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link PolicyFactory} for each annotation. Reknit's own policies are listed by name, so that a policy's
 * classes are loaded only when a method uses it. Thread-safe.
 */
final class PolicyFactories {
    /** The factories of this module, relative to this package, by annotation name and outermost first. */
    static final Map<String, String> BUILT_IN = new LinkedHashMap<>();

    static {
        BUILT_IN.put("LeaderOnly", "lock.LeaderOnlyFactory");
        BUILT_IN.put("Fallback", "fallback.FallbackFactory");
        BUILT_IN.put("Retry", "retry.RetryFactory");
        BUILT_IN.put("CircuitBreaker", "circuitbreaker.CircuitBreakerFactory");
        BUILT_IN.put("RateLimit", "ratelimit.RateLimitFactory");
        BUILT_IN.put("Timeout", "timeout.TimeoutFactory");
        BUILT_IN.put("Bulkhead", "bulkhead.BulkheadFactory");
        BUILT_IN.put("Locked", "lock.LockedFactory");
        BUILT_IN.put("Hedge", "hedge.HedgeFactory");
        BUILT_IN.put("Redundant", "redundancy.RedundantFactory");
    }

    /** The policy of {@code reknit-backup}, which no service file lists. */
    private static final String BACKED_UP = "BackedUp";

    private static final String PROBE = "Probe";

    /** Whether a service file or a module declares a factory. */
    private static final boolean ANY_DECLARED = isAnyDeclared();

    /**
     * The factories of extensions. Not set by the class initializer, because only the first caller would see the cause
     * of an initializer's failure.
     */
    private static volatile @Nullable List<PolicyFactory<?>> extensions;

    private PolicyFactories() {}

    private static boolean isAnyDeclared() {
        try {
            return ServiceLoader.load(PolicyFactory.class, PolicyFactories.class.getClassLoader())
                    .iterator()
                    .hasNext();
        } catch (ServiceConfigurationError | LinkageError broken) {
            return true; // The search in extensions() will report the failure.
        }
    }

    /** Returns the factories of all policies that a method may have, outermost first. */
    static List<PolicyFactory<?>> of(Guarded method) {
        List<PolicyFactory<?>> found = new ArrayList<>();
        for (Map.Entry<String, String> each : BUILT_IN.entrySet()) {
            if (method.mentions(each.getKey())) {
                found.add(Services.own(PolicyFactory.class, each.getValue()));
            }
        }
        if (ANY_DECLARED || method.mentions(BACKED_UP)) {
            found.addAll(extensions());
            found.sort(Comparator.comparing(PolicyFactory::position));
        }
        return found;
    }

    /** Returns the annotations of all policies. */
    static List<Class<? extends Annotation>> annotations() {
        List<Class<? extends Annotation>> annotations = new ArrayList<>();
        for (String each : BUILT_IN.keySet()) {
            annotations.add(annotation(each));
        }
        for (PolicyFactory<?> each : extensions()) {
            annotations.add(each.annotation());
        }
        return annotations;
    }

    /** Returns whether a type is one of the {@link #annotations}. For a built-in policy, loads no other. */
    static boolean isPolicy(Class<?> type) {
        String name = type.getSimpleName();
        return (BUILT_IN.containsKey(name) && annotation(name) == type)
                || annotations().contains(type);
    }

    private static Class<? extends Annotation> annotation(String simpleName) {
        String name = AnnotationLookup.OURS + "." + simpleName;
        try {
            return Class.forName(name).asSubclass(Annotation.class);
        } catch (ClassNotFoundException missing) {
            throw IncompleteRuntimeException.missing(name, missing);
        }
    }

    /** Returns the annotation for one of the {@link #configurableNames}; null if its module is missing. */
    static @Nullable Class<? extends Annotation> configurable(String name) {
        if (BUILT_IN.containsKey(name) || AnnotationLookup.QUALIFIERS.contains(name) || name.equals(PROBE)) {
            return annotation(name);
        }
        for (PolicyFactory<?> each : extensions()) {
            if (each.annotation().getSimpleName().equals(name)) {
                return each.annotation();
            }
        }
        return null;
    }

    /** Returns at least the annotations that configuration keys can name, without loading Reknit's own. */
    static List<String> configurableNames() {
        List<String> names = new ArrayList<>(BUILT_IN.keySet());
        names.add(BACKED_UP);
        names.addAll(AnnotationLookup.QUALIFIERS);
        names.add(PROBE);
        if (ANY_DECLARED) {
            for (PolicyFactory<?> each : extensions()) {
                names.add(each.annotation().getSimpleName());
            }
        }
        return names;
    }

    /** Returns the names of the policies that apply to a method, including {@code Workflow} and {@code Step}. */
    static Set<String> namesOn(Method method) {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        List<String> own = new ArrayList<>(BUILT_IN.keySet());
        own.addAll(List.of("Workflow", "Step"));
        Set<String> names = new HashSet<>();
        for (String each : own) {
            if (annotationLookup.mentions(each) && annotationLookup.annotation(annotation(each)) != null) {
                names.add(each);
            }
        }
        if (ANY_DECLARED || annotationLookup.mentions(BACKED_UP)) {
            for (PolicyFactory<?> each : extensions()) {
                if (annotationLookup.annotation(each.annotation()) != null) {
                    names.add(each.annotation().getSimpleName());
                }
            }
        }
        return names;
    }

    private static List<PolicyFactory<?>> extensions() {
        List<PolicyFactory<?>> known = extensions;
        return known != null ? known : loadExtensions();
    }

    private static synchronized List<PolicyFactory<?>> loadExtensions() {
        List<PolicyFactory<?>> known = extensions;
        if (known == null) {
            known = new ArrayList<>();
            for (PolicyFactory<?> each : Services.of(PolicyFactory.class)) {
                known.add(each);
            }
            extensions = known;
        }
        return known;
    }
}
