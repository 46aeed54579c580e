package dev.reknit.weaver.select;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Fallback;
import dev.reknit.Hedge;
import dev.reknit.Idempotent;
import dev.reknit.Journaled;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.Workflow;
import java.lang.annotation.Annotation;
import net.bytebuddy.jar.asm.Type;

/** The annotations that the weaver acts on, in the order in which their policies surround a call. */
public enum PolicyAnnotation {
    WORKFLOW(Workflow.class, Tier.ATTEMPTS, false, false),
    STEP(Step.class, Tier.ATTEMPTS, false, false),
    /** {@link LeaderOnly}. */
    LEADER_ONLY(LeaderOnly.class, Tier.ATTEMPTS, false, false),
    /** {@link Fallback}. */
    FALLBACK(Fallback.class, Tier.ATTEMPTS, true, false),
    /** {@link Retry}. */
    RETRY(Retry.class, Tier.ATTEMPTS, true, false),
    /** {@link CircuitBreaker}. */
    CIRCUIT_BREAKER(CircuitBreaker.class, Tier.ATTEMPTS, true, false),
    /** {@link RateLimit}. */
    RATE_LIMIT(RateLimit.class, Tier.ATTEMPTS, true, false),
    /** {@link Timeout}. */
    TIMEOUT(Timeout.class, Tier.ATTEMPTS, true, false),
    /** {@link Bulkhead}. */
    BULKHEAD(Bulkhead.class, Tier.ATTEMPTS, true, false),
    /** {@link Locked}. */
    LOCKED(Locked.class, Tier.ATTEMPTS, false, false),
    /** {@link Hedge}. */
    HEDGE(Hedge.class, Tier.ATTEMPTS, true, false),
    /** {@link Redundant}; on a field or a class, it adds no tier to any method. */
    REDUNDANT(Redundant.class, Tier.ATTEMPTS, true, true),
    /** {@link BackedUp}. */
    BACKED_UP(BackedUp.class, Tier.ATTEMPTS, false, false),
    /** {@link Checkpointed}; on a class, it also makes the objects durable. */
    CHECKPOINTED(Checkpointed.class, Tier.STATE, true, false),
    /** {@link Journaled}. */
    JOURNALED(Journaled.class, Tier.STATE, false, false),
    /** {@link Atomic}. */
    ATOMIC(Atomic.class, Tier.STATE, false, false),
    /** {@link Classify}. */
    CLASSIFY(Classify.class, Tier.QUALIFIER, true, true),
    /** {@link Idempotent}. */
    IDEMPOTENT(Idempotent.class, Tier.QUALIFIER, true, true);

    /** The layer in which a policy acts. Each tier of a guarded method is a separate method in the woven class. */
    public enum Tier {
        /** Policies that decide whether and when an attempt is made. */
        ATTEMPTS,
        /** Policies that save or roll back the object's state within an attempt. */
        STATE,
        /**
         * Settings shared by the policies of the attempts tier. They add no method, and are dropped if that tier is
         * empty.
         */
        QUALIFIER
    }

    private final Class<? extends Annotation> annotation;
    private final Tier tier;
    private final String descriptor;
    private final boolean onClass;
    private final boolean onField;

    /**
     * Creates a constant. The allowed targets are passed in because reading {@code @Target} by reflection creates a
     * proxy, and creating the first proxy takes 28 ms.
     */
    PolicyAnnotation(Class<? extends Annotation> annotation, Tier tier, boolean onClass, boolean onField) {
        this.annotation = annotation;
        this.tier = tier;
        this.descriptor = Type.getDescriptor(annotation);
        this.onClass = onClass;
        this.onField = onField;
    }

    /** The annotation. */
    public Class<? extends Annotation> annotation() {
        return annotation;
    }

    /** The descriptor of the annotation. */
    public String descriptor() {
        return descriptor;
    }

    /** The tier that it belongs to. */
    public Tier tier() {
        return tier;
    }

    /** Whether it is allowed on a class. */
    public boolean onClass() {
        return onClass;
    }

    /** Whether it is allowed on a field. */
    public boolean onField() {
        return onField;
    }

    /**
     * Returns whether rules and configuration may name this annotation. Workflows and steps can be declared only in
     * code, because replay depends on them.
     */
    public boolean isConfigurable() {
        return !isRecorded();
    }

    boolean isRecorded() {
        return this == WORKFLOW || this == STEP;
    }
}
