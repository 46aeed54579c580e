package dev.reknit.runtime;

import dev.reknit.runtime.config.Policies;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the annotations that configuration keys can name. Thread-safe. */
final class ConfigurablePolicies
        implements Supplier<Policies>, Function<String, @Nullable Class<? extends Annotation>>, Policies.Holding {
    private volatile @Nullable Policies policies;

    @Override
    public Policies get() {
        Policies known = policies;
        if (known == null) {
            known = Policies.onDemand(PolicyFactories.configurableNames(), this, this);
            policies = known;
        }
        return known;
    }

    @Override
    public @Nullable Class<? extends Annotation> apply(String name) {
        return PolicyFactories.configurable(name);
    }

    @Override
    public Optional<Policies.On> on(Method method, Class<? extends Annotation> annotation) {
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        return annotationLookup.annotation(annotation) == null
                ? Optional.empty()
                : Optional.of(annotationLookup.isOfMethod(annotation) ? Policies.On.METHOD : Policies.On.CLASS);
    }
}
