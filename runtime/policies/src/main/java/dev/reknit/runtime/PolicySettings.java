package dev.reknit.runtime;

import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.internal.Internal;
import java.lang.annotation.Annotation;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A policy for a {@link Guard}: its annotation, with values for some attributes and the defaults for the others. An
 * attribute is named by a reference to its method, {@code Retry::maxRetries}, so the compiler checks name and type.
 * Where an annotation names a method of its class, a lambda takes its place. Immutable.
 *
 * @param <A> the annotation
 */
@SuppressWarnings("overloads") // The return type of the method reference selects the overload.
public final class PolicySettings<A extends Annotation> {
    /** The name of a lambda in messages and events. */
    private static final String LAMBDA = "lambda";

    private final Class<A> type;
    private final Map<String, Object> values;

    /** The lambdas, by attribute and then by the name that represents the lambda in the annotation. */
    private final Map<String, Map<String, Object>> lambdas;

    /** The name given to {@link #importedAs}; null if there is none. */
    private final @Nullable String importedName;

    private PolicySettings(
            Class<A> type,
            Map<String, Object> values,
            Map<String, Map<String, Object>> lambdas,
            @Nullable String importedName) {
        this.importedName = importedName;
        this.type = type;
        this.values = values;
        this.lambdas = lambdas;
    }

    static <A extends Annotation> PolicySettings<A> of(Class<A> type) {
        return new PolicySettings<>(type, Map.of(), Map.of(), null);
    }

    @SuppressWarnings("unchecked")
    static <A extends Annotation> PolicySettings<A> of(A written) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (Method each : written.annotationType().getDeclaredMethods()) {
            values.put(each.getName(), SyntheticAnnotation.read(each, written));
        }
        return new PolicySettings<>((Class<A>) written.annotationType(), values, Map.of(), null);
    }

    /** A fallback for a failed call. */
    @FunctionalInterface
    public interface Answer {
        /**
         * Returns the fallback result; a stage for a guard's {@link Guard#stage}.
         *
         * @throws Exception any failure; it reaches the caller
         */
        @Nullable
        Object to(Throwable failure) throws Exception;
    }

    /** Sets an {@code int} attribute. */
    public PolicySettings<A> with(ToIntFunction<? super A> attribute, int value) {
        List<String> asked = new ArrayList<>();
        var _ = attribute.applyAsInt(SyntheticAnnotation.recorder(type, asked));
        return set(last(asked), value);
    }

    /** Sets a {@code long} attribute. */
    public PolicySettings<A> with(ToLongFunction<? super A> attribute, long value) {
        List<String> asked = new ArrayList<>();
        var _ = attribute.applyAsLong(SyntheticAnnotation.recorder(type, asked));
        return set(last(asked), value);
    }

    /** Sets a {@code double} attribute. */
    public PolicySettings<A> with(ToDoubleFunction<? super A> attribute, double value) {
        List<String> asked = new ArrayList<>();
        var _ = attribute.applyAsDouble(SyntheticAnnotation.recorder(type, asked));
        return set(last(asked), value);
    }

    /** Sets a {@code boolean} attribute. */
    public PolicySettings<A> with(Predicate<? super A> attribute, boolean value) {
        List<String> asked = new ArrayList<>();
        var _ = attribute.test(SyntheticAnnotation.recorder(type, asked));
        return set(last(asked), value);
    }

    /** Sets a string attribute. */
    public PolicySettings<A> with(Function<? super A, String> attribute, String value) {
        return set(attributeName(attribute), value);
    }

    /** Sets an enum attribute. */
    public <E extends Enum<E>> PolicySettings<A> with(Function<? super A, E> attribute, E value) {
        return set(attributeName(attribute), value);
    }

    /** Sets a class attribute. */
    public <T> PolicySettings<A> with(Function<? super A, Class<? extends T>> attribute, Class<? extends T> value) {
        return set(attributeName(attribute), value);
    }

    /** Sets an array attribute, such as a list of exceptions. */
    @SafeVarargs
    public final <V> PolicySettings<A> with(Function<? super A, V[]> attribute, V... values) {
        String name = attributeName(attribute);
        Object elements = Array.newInstance(attribute(name).getReturnType().getComponentType(), values.length);
        for (int i = 0; i < values.length; i++) {
            Array.set(elements, i, values[i]);
        }
        return set(name, elements);
    }

    /** Sets a predicate on results in place of a method name, such as for {@code Retry::on}. */
    public <R> PolicySettings<A> test(Function<? super A, String> attribute, Predicate<R> test) {
        String name = attributeName(attribute);
        return withLambdas(name, Map.of(LAMBDA, test)).set(name, LAMBDA);
    }

    /** Sets a predicate on the exceptions or results of one type, such as for {@code Classify::failIf}. */
    public <T> PolicySettings<A> test(Function<? super A, String> attribute, Class<T> type, Predicate<? super T> test) {
        String name = attributeName(attribute);
        OutcomePredicate.Overload typed =
                new OutcomePredicate.Overload(type, (self, outcome) -> test.test(type.cast(outcome)));
        return withLambdas(name, Map.of(LAMBDA, typed)).set(name, LAMBDA);
    }

    /**
     * Supplies a lambda that reads an amount from a result, in place of the method that an attribute names, as in
     * {@code amount(RateLimit::permitsUsed, Answer::tokens)}.
     */
    public <R> PolicySettings<A> amount(Function<? super A, String> attribute, ToLongFunction<R> amount) {
        String name = attributeName(attribute);
        return withLambdas(name, Map.of(LAMBDA, amount)).set(name, LAMBDA);
    }

    /**
     * Returns these settings with the values and lambdas of others, which win; null if those are of another policy.
     *
     * @hidden Internal; not part of the API.
     */
    @Internal
    public @Nullable PolicySettings<A> overriddenBy(PolicySettings<?> others) {
        if (others.type != type) {
            return null;
        }
        Map<String, Object> allValues = new LinkedHashMap<>(values);
        allValues.putAll(others.values);
        Map<String, Map<String, Object>> allLambdas = new LinkedHashMap<>(lambdas);
        allLambdas.putAll(others.lambdas);
        return new PolicySettings<>(type, allValues, allLambdas, importedName);
    }

    /** Sets a fallback in place of a method name, such as for {@code Fallback::fallbackMethod}. */
    public PolicySettings<A> answer(Function<? super A, String> attribute, Answer answer) {
        String name = attributeName(attribute);
        return withLambdas(name, Map.of(LAMBDA, answer)).set(name, LAMBDA);
    }

    /** Sets alternates in place of method names, such as for {@code Redundant::alternates}. */
    public PolicySettings<A> instead(Function<? super A, String[]> attribute, Callable<?>... alternates) {
        String name = attributeName(attribute);
        Map<String, Object> named = new LinkedHashMap<>();
        for (Callable<?> each : alternates) {
            named.put("alternate " + (named.size() + 1), each);
        }
        return withLambdas(name, named).set(name, named.keySet().toArray(String[]::new));
    }

    /** Selects another library's settings by a name other than the policy's own. */
    @Internal
    public PolicySettings<A> importedAs(String name) {
        return new PolicySettings<>(type, values, lambdas, name);
    }

    @Nullable
    String importedName() {
        return importedName;
    }

    boolean isResilient() {
        // The name is compared first, so that Resilient is loaded only if it is used.
        return type.getSimpleName().equals(MetaAnnotations.RESILIENT) && type == Resilient.class;
    }

    Class<A> type() {
        return type;
    }

    /**
     * Returns an annotation with these values.
     *
     * @throws IllegalArgumentException if an attribute without default has no value
     * @hidden Internal; not part of the API.
     */
    @Internal
    public A annotation() {
        return SyntheticAnnotation.of(type, values);
    }

    /** Returns the lambda that replaces a method name in an attribute; null if there is none. */
    @Nullable
    Object lambda(String attribute, String name) {
        return lambdas.getOrDefault(attribute, Map.of()).get(name);
    }

    PolicySettings<A> set(String attribute, Object value) {
        Map<String, Object> more = new LinkedHashMap<>(values);
        more.put(attribute, value);
        return new PolicySettings<>(type, more, lambdas, importedName);
    }

    private PolicySettings<A> withLambdas(String attribute, Map<String, Object> named) {
        Map<String, Map<String, Object>> more = new LinkedHashMap<>(lambdas);
        more.put(attribute, named);
        return new PolicySettings<>(type, values, more, importedName);
    }

    /** Returns the name of the attribute that a method reference calls, by applying it to a recorder of the call. */
    private String attributeName(Function<? super A, ?> attribute) {
        List<String> asked = new ArrayList<>();
        var _ = attribute.apply(SyntheticAnnotation.recorder(type, asked));
        return last(asked);
    }

    private String last(List<String> asked) {
        if (asked.isEmpty()) {
            throw new IllegalArgumentException(type.getSimpleName()
                    + ": the reference names no attribute; allowed: one such as Retry::maxRetries");
        }
        return asked.getLast();
    }

    private Method attribute(String name) {
        try {
            return type.getDeclaredMethod(name);
        } catch (NoSuchMethodException notOne) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no attribute " + name, notOne);
        }
    }
}
