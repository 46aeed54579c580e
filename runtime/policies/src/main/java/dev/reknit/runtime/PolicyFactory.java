package dev.reknit.runtime;

import java.lang.annotation.Annotation;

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
}
