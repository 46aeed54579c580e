package dev.reknit.runtime;

import dev.reknit.Key;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.Target;
import dev.reknit.runtime.event.Site;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Presents the lambda of a {@link Guard} to the policies as a static method that takes a key and the lambda, and has
 * the guard's policies as its annotations. Immutable.
 */
final class GuardedLambda implements Guarded, GuardTarget {
    static final Method METHOD = findMethod("call");
    // The indexes of the two arguments of METHOD.
    private static final int KEY = 0;
    static final int BODY = 1;

    private final Site site;
    private final boolean asynchronous;
    private final Map<Class<?>, PolicySettings<?>> settings = new HashMap<>();
    private final Map<Class<?>, Annotation> annotations = new HashMap<>();
    /** The simple names of the annotations, in the given order. */
    private final List<String> names = new ArrayList<>();

    /** The names of the policies, outermost first; empty for the standard order. */
    private final List<String> order;

    /**
     * Creates the target of a guard.
     *
     * @throws IllegalArgumentException if an attribute without default has no value
     */
    GuardedLambda(Site site, boolean asynchronous, List<PolicySettings<?>> policies, boolean ordered) {
        this.site = site;
        this.asynchronous = asynchronous;
        for (PolicySettings<?> each : policies) {
            settings.put(each.type(), each);
            if (each.isResilient()) {
                add(each.annotation());
                // @Resilient adds those of its policies that are not given separately.
                for (Annotation part : ResilientPolicies.remaining(each.annotation(), policies)) {
                    add(part);
                }
            } else {
                add(each.annotation());
            }
        }
        this.order = ordered ? List.copyOf(names) : List.of();
    }

    private void add(Annotation annotation) {
        names.add(annotation.annotationType().getSimpleName());
        annotations.put(annotation.annotationType(), annotation);
    }

    private static Method findMethod(String name) {
        try {
            return GuardedLambda.class.getDeclaredMethod(name, Object.class, Guard.Body.class);
        } catch (NoSuchMethodException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** The method that the policies see. */
    private static @Nullable Object call(@Key @Nullable Object key, Guard.Body<?, ?> body) throws Exception {
        return body.make();
    }

    static @Nullable Object[] arguments(@Nullable Object key, Attempt body) {
        return new Object[] {key, body};
    }

    @Override
    public Guarded find() {
        return this;
    }

    @Override
    public Method method() {
        return METHOD;
    }

    @Override
    public Target configuredAs(@Nullable Class<?> type) {
        return Target.ofGuard(site.owner(), site.member());
    }

    @Override
    public String name() {
        return site.member();
    }

    @Override
    public Site site() {
        return site;
    }

    @Override
    public boolean asynchronous() {
        return asynchronous;
    }

    @Override
    public boolean isGuard() {
        return true;
    }

    @Override
    public int keyParameter() {
        return KEY;
    }

    /**
     * Returns the key as the only input. If there is no key, returns the lambda instead, so that only calls with the
     * same lambda object count as equal.
     */
    @Override
    public @Nullable Object[] inputs(@Nullable Object[] arguments) {
        return new Object[] {arguments[KEY] == null ? arguments[BODY] : arguments[KEY]};
    }

    @Override
    public <A extends Annotation> @Nullable A annotation(Class<A> type) {
        return type.cast(annotations.get(type));
    }

    /** Returns the simple names of the annotations. */
    List<String> names() {
        return List.copyOf(names);
    }

    /** Returns the attributes of one of the annotations that the application has set. */
    Set<String> explicit(Annotation policy) {
        PolicySettings<?> resilient =
                settings.containsKey(policy.annotationType()) ? null : settings.get(Resilient.class);
        return resilient == null
                ? SyntheticAnnotation.explicit(policy)
                : ResilientPolicies.explicit(
                        SyntheticAnnotation.explicit(resilient.annotation()), policy.annotationType());
    }

    /** Returns the name that {@link PolicySettings#importedAs} has given to a policy; null for none. */
    @Nullable
    String importedName(Class<? extends Annotation> policy) {
        PolicySettings<?> found = settings.get(policy);
        return found == null ? null : found.importedName();
    }

    @Override
    public boolean mentions(String simpleName) {
        return names.contains(simpleName);
    }

    /** Returns the class that owns the guard. */
    @Override
    public Class<?> bean(@Nullable Class<?> type) {
        return site.owner();
    }

    @Override
    public Set<String> leftToOverrides(@Nullable Class<?> type) {
        return Set.of();
    }

    @Override
    public List<String> order(List<String> standard) {
        return order.isEmpty()
                ? standard
                : order.stream().filter(standard::contains).toList();
    }

    @Override
    public Invoker body() {
        return (self, arguments) -> call(arguments[KEY], (Guard.Body<?, ?>) arguments[BODY]);
    }

    @Override
    @SuppressWarnings("unchecked")
    public ResultTest resultTest(String attribute, String name) {
        Predicate<@Nullable Object> test = (Predicate<@Nullable Object>)
                lambda(Predicate.class, attribute, name, "test(" + asMethodReference(attribute) + ", result -> ...)");
        return (self, result) -> test.test(result);
    }

    @Override
    @SuppressWarnings("unchecked") // The caller of PolicySettings.amount has chosen the type of the results.
    public Invoker resultAmount(String attribute, String name) {
        ToLongFunction<@Nullable Object> amount = (ToLongFunction<@Nullable Object>) lambda(
                ToLongFunction.class, attribute, name, "amount(" + asMethodReference(attribute) + ", result -> ...)");
        return (_, arguments) -> amount.applyAsLong(arguments[0]);
    }

    @Override
    public Invoker alternate(String attribute, String name) {
        Callable<?> alternate =
                lambda(Callable.class, attribute, name, "instead(" + asMethodReference(attribute) + ", () -> ...)");
        return (self, arguments) -> alternate.call();
    }

    @Override
    public List<Answer> answers(String attribute, String name) {
        PolicySettings.Answer answer = lambda(
                PolicySettings.Answer.class,
                attribute,
                name,
                "answer(" + asMethodReference(attribute) + ", failure -> ...)");
        return List.of(new Answer(
                Throwable.class, (self, arguments) -> answer.to((Throwable) arguments[arguments.length - 1])));
    }

    OutcomePredicate.Overload predicate(String attribute, String name) {
        return lambda(
                OutcomePredicate.Overload.class,
                attribute,
                name,
                "test(" + asMethodReference(attribute) + ", Type.class, outcome -> ...)");
    }

    /**
     * Returns the lambda that replaces a method name in an attribute such as {@code Retry.on}. If there is none, the
     * exception suggests the call {@code allowed}.
     */
    private <L> L lambda(Class<L> kind, String attribute, String name, String allowed) {
        String policy = attribute.substring(0, attribute.indexOf('.'));
        for (PolicySettings<?> each : settings.values()) {
            Object lambda = each.type().getSimpleName().equals(policy)
                    ? each.lambda(attribute.substring(policy.length() + 1), name)
                    : null;
            if (kind.isInstance(lambda)) {
                return kind.cast(lambda);
            }
        }
        throw new IllegalArgumentException(attribute + " = \"" + name + "\" on " + site
                + ": a guard cannot refer to methods by name; allowed: a lambda, ." + allowed);
    }

    private static String asMethodReference(String attribute) {
        return attribute.replace(".", "::");
    }
}
