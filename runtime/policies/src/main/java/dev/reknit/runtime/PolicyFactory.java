package dev.reknit.runtime;

import dev.reknit.runtime.internal.Internal;
import java.lang.annotation.Annotation;
import java.util.Map;

/**
 * Creates the policy for an annotation. Found by {@link java.util.ServiceLoader}, so extensions can add policies.
 *
 * @param <A> the annotation
 * @apiNote SPI, for authors of extensions.
 */
public interface PolicyFactory<A extends Annotation> {
    /** The annotation that this factory serves. */
    Class<A> annotation();

    /** Returns the policy's position in the nesting order. */
    Position position();

    /**
     * Creates the policy.
     *
     * @throws IllegalArgumentException if an attribute's value is not allowed; the message names the attribute, the
     *     value found and the values allowed
     */
    Policy create(A annotation, PlanContext context);

    /**
     * Creates a policy of the runtime that has settings besides the attributes of its annotation.
     *
     * @param options the values of those that are set, by name
     */
    @Internal
    default Policy create(A annotation, PlanContext context, Map<String, Object> options) {
        return create(annotation, context);
    }
}
