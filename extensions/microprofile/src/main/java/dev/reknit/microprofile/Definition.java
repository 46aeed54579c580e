package dev.reknit.microprofile;

import dev.reknit.runtime.config.SyntheticAnnotation;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.Fallback;
import org.eclipse.microprofile.faulttolerance.FallbackHandler;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;

/** The MicroProfile annotations of a method in a bean class, and their overrides from MicroProfile Config. */
final class Definition {
    static final List<Class<? extends Annotation>> ANNOTATIONS = List.of(
            Asynchronous.class, Fallback.class, Retry.class, CircuitBreaker.class, Timeout.class, Bulkhead.class);

    private static final String NON_FALLBACK_ENABLED = "MP_Fault_Tolerance_NonFallback_Enabled";

    private final Class<?> bean;
    private final AnnotatedMethod<?> annotated;
    private final Map<Class<?>, Annotation> onMethod;
    private final Map<Class<?>, Annotation> onClass;
    private final Set<String> usedKeys = new TreeSet<>();

    Definition(AnnotatedType<?> type, AnnotatedMethod<?> method, BeanManager beans) {
        bean = type.getJavaClass();
        annotated = method;
        onMethod = policiesAmong(method.getAnnotations(), beans);
        onClass = policiesAmong(type.getAnnotations(), beans);
    }

    /** Searches stereotypes and interceptor bindings too, breadth first, so that the nearest annotation wins. */
    private static Map<Class<?>, Annotation> policiesAmong(Set<Annotation> annotations, BeanManager beans) {
        Map<Class<?>, Annotation> found = new HashMap<>();
        List<Annotation> queue = new ArrayList<>(annotations);
        for (int i = 0; i < queue.size(); i++) {
            Class<? extends Annotation> type = queue.get(i).annotationType();
            if (found.putIfAbsent(type, queue.get(i)) != null) {
                continue;
            }
            if (beans.isStereotype(type)) {
                queue.addAll(beans.getStereotypeDefinition(type));
            } else if (beans.isInterceptorBinding(type)) {
                queue.addAll(beans.getInterceptorBindingDefinition(type));
            }
        }
        found.keySet().retainAll(ANNOTATIONS);
        return found;
    }

    Class<?> bean() {
        return bean;
    }

    Method method() {
        return annotated.getJavaMember();
    }

    boolean hasAnnotations() {
        return !onMethod.isEmpty() || !onClass.isEmpty();
    }

    /** Returns whether policies are declared for this method. Class-level policies cover only business methods. */
    boolean isDeclared() {
        return hasAnnotations()
                && !method().isSynthetic()
                && (!onMethod.isEmpty() || (isInterceptable() && !isCallback() && !isObjectMethod()))
                && !isOverridden();
    }

    /**
     * Returns whether a container can intercept the method. This includes private observers and producers, which the
     * container invokes itself.
     */
    boolean isInterceptable() {
        int modifiers = method().getModifiers();
        boolean invokedByContainer = annotated.isAnnotationPresent(Produces.class)
                || annotated.getParameters().stream()
                        .anyMatch(each -> Stream.of(Observes.class, ObservesAsync.class, Disposes.class)
                                .anyMatch(each::isAnnotationPresent));
        return !Modifier.isStatic(modifiers) && (!Modifier.isPrivate(modifiers) || invokedByContainer);
    }

    private boolean isCallback() {
        return Stream.of(Inject.class, PostConstruct.class, PreDestroy.class, AroundInvoke.class)
                .anyMatch(annotated::isAnnotationPresent);
    }

    private boolean isObjectMethod() {
        return declaresSignature(Object.class);
    }

    private boolean isOverridden() {
        Class<?> declaring = method().getDeclaringClass();
        return superclasses().takeWhile(each -> each != declaring).anyMatch(this::declaresSignature);
    }

    private boolean declaresSignature(Class<?> type) {
        Generics generics = new Generics(bean);
        return Stream.of(type.getDeclaredMethods())
                .anyMatch(each -> !each.isSynthetic()
                        && each.getName().equals(method().getName())
                        && generics.haveSameParameters(each, method()));
    }

    /**
     * Returns the configured attributes of each enabled annotation.
     *
     * @throws IllegalArgumentException if a configured value does not fit its attribute
     */
    Map<Class<?>, Map<String, Object>> configure(Config config) {
        Map<Class<?>, Map<String, Object>> enabled = new HashMap<>();
        for (Class<? extends Annotation> type : ANNOTATIONS) {
            Annotation written = onMethod.getOrDefault(type, onClass.get(type));
            // The signatures of callbacks and of the methods of Object are fixed, so a class-level annotation cannot
            // make them asynchronous.
            boolean exempt =
                    type == Asynchronous.class && !onMethod.containsKey(type) && (isCallback() || isObjectMethod());
            if (written != null && !exempt && isEnabled(type, config)) {
                enabled.put(type, attributes(written, config));
            }
        }
        return enabled;
    }

    private boolean isEnabled(Class<? extends Annotation> type, Config config) {
        List<String> keys = keys(type, "enabled", List.of(method().getName() + "/", ""));
        if (type != Fallback.class) {
            keys.add(NON_FALLBACK_ENABLED);
        }
        return first(keys, key -> config.getOptionalValue(key, Boolean.class)).orElse(true);
    }

    private Map<String, Object> attributes(Annotation written, Config config) {
        Class<? extends Annotation> type = written.annotationType();
        List<String> level = List.of(onMethod.containsKey(type) ? method().getName() + "/" : "");
        Map<String, Object> values = new HashMap<>();
        for (Method each : type.getDeclaredMethods()) {
            values.put(
                    each.getName(),
                    first(keys(type, each.getName(), level), key -> read(config, key, each))
                            .orElseGet(() -> SyntheticAnnotation.read(each, written)));
        }
        return values;
    }

    private static Optional<Object> read(Config config, String key, Method attribute) {
        Object value = config.getOptionalValue(key, Generics.boxed(attribute.getReturnType()))
                .orElse(null);
        if (value instanceof Class<?>[] failures) {
            Stream.of(failures).forEach(each -> requireSubtype(each, Throwable.class));
        } else if (value instanceof Class<?> handler) {
            requireSubtype(handler, FallbackHandler.class);
        }
        return Optional.ofNullable(value);
    }

    private static void requireSubtype(Class<?> type, Class<?> bound) {
        if (!bound.isAssignableFrom(type)) {
            throw new IllegalArgumentException(
                    type.getName() + " is not allowed; name a subtype of " + bound.getName());
        }
    }

    /**
     * Returns the configuration keys in order of precedence. A key may name the bean class, or any superclass up to the
     * one that declares the annotation.
     */
    private List<String> keys(Class<? extends Annotation> type, String attribute, List<String> levels) {
        Class<?> source = onMethod.containsKey(type)
                ? method().getDeclaringClass()
                : superclasses()
                        .filter(each -> each.getDeclaredAnnotation(type) != null)
                        .findFirst()
                        .orElse(bean);
        List<String> names = Stream.concat(superclasses().filter(source::isAssignableFrom), Stream.of(source))
                .flatMap(each -> Stream.of(each.getName(), each.getCanonicalName()))
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        String global = type.getSimpleName() + "/" + attribute;
        List<String> keys = new ArrayList<>();
        for (String level : levels) {
            names.forEach(name -> keys.add(name + "/" + level + global));
        }
        keys.add(global);
        return keys;
    }

    private <T> Optional<T> first(List<String> keys, Function<String, Optional<T>> reader) {
        for (String key : keys) {
            try {
                Optional<T> value = reader.apply(key);
                if (value.isPresent()) {
                    usedKeys.add(key);
                    return value;
                }
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(key + ": " + invalid.getMessage(), invalid);
            }
        }
        return Optional.empty();
    }

    private Stream<Class<?>> superclasses() {
        return Stream.<Class<?>>iterate(bean, Objects::nonNull, Class::getSuperclass);
    }

    @Override
    public String toString() {
        return bean.getName() + "." + method().getName()
                + (usedKeys.isEmpty() ? "" : " (configured by " + String.join(", ", usedKeys) + ")");
    }
}
