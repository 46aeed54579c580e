package dev.reknit.weaver.check.registry;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Bulkhead;
import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Classify;
import dev.reknit.Ephemeral;
import dev.reknit.Fallback;
import dev.reknit.FormerNames;
import dev.reknit.Hedge;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.OwnsState;
import dev.reknit.RateLimit;
import dev.reknit.Redundant;
import dev.reknit.Replicated;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.Workflow;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.check.policy.BulkheadCheck;
import dev.reknit.weaver.check.policy.CircuitBreakerCheck;
import dev.reknit.weaver.check.policy.ClassifyCheck;
import dev.reknit.weaver.check.policy.FallbackCheck;
import dev.reknit.weaver.check.policy.HedgeCheck;
import dev.reknit.weaver.check.policy.LockedCheck;
import dev.reknit.weaver.check.policy.RateLimitCheck;
import dev.reknit.weaver.check.policy.RedundantCheck;
import dev.reknit.weaver.check.policy.RetryCheck;
import dev.reknit.weaver.check.policy.TimeoutCheck;
import dev.reknit.weaver.check.replay.LeaderOnlyCheck;
import dev.reknit.weaver.check.replay.ReplicatedCheck;
import dev.reknit.weaver.check.state.AtomicCheck;
import dev.reknit.weaver.check.state.BackedUpCheck;
import dev.reknit.weaver.check.state.CheckpointedCheck;
import dev.reknit.weaver.check.state.EphemeralCheck;
import dev.reknit.weaver.check.state.FormerNamesCheck;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.check.state.KeyCheck;
import dev.reknit.weaver.check.state.OwnsStateCheck;
import dev.reknit.weaver.check.workflow.StepCheck;
import dev.reknit.weaver.check.workflow.WorkflowCheck;
import java.lang.annotation.Annotation;
import java.util.Map;
import java.util.Set;

/** The registry of the checks of all annotations. */
public final class Checks {
    private static final Map<Class<? extends Annotation>, Check> BY_ANNOTATION = Map.ofEntries(
            Map.entry(Atomic.class, new AtomicCheck()),
            Map.entry(BackedUp.class, new BackedUpCheck()),
            Map.entry(Bulkhead.class, new BulkheadCheck()),
            Map.entry(Checkpointed.class, new CheckpointedCheck()),
            Map.entry(CircuitBreaker.class, new CircuitBreakerCheck()),
            Map.entry(Classify.class, new ClassifyCheck()),
            Map.entry(Ephemeral.class, new EphemeralCheck()),
            Map.entry(Fallback.class, new FallbackCheck()),
            Map.entry(FormerNames.class, new FormerNamesCheck()),
            Map.entry(Hedge.class, new HedgeCheck()),
            Map.entry(Journaled.class, new JournaledCheck()),
            Map.entry(Key.class, new KeyCheck()),
            Map.entry(LeaderOnly.class, new LeaderOnlyCheck()),
            Map.entry(Locked.class, new LockedCheck()),
            Map.entry(OwnsState.class, new OwnsStateCheck()),
            Map.entry(RateLimit.class, new RateLimitCheck()),
            Map.entry(Redundant.class, new RedundantCheck()),
            Map.entry(Replicated.class, new ReplicatedCheck()),
            Map.entry(Retry.class, new RetryCheck()),
            Map.entry(Step.class, new StepCheck()),
            Map.entry(Timeout.class, new TimeoutCheck()),
            Map.entry(Workflow.class, new WorkflowCheck()));

    private Checks() {}

    /** Returns the annotations that have a check. */
    static Set<Class<? extends Annotation>> annotations() {
        return BY_ANNOTATION.keySet();
    }

    /** Validates one use of an annotation. */
    public static void check(AnnotationUse annotationUse, Problems problems) {
        Check check = BY_ANNOTATION.get(annotationUse.annotation().type());
        if (Shape.fits(annotationUse, problems) && check != null) {
            check.check(annotationUse, problems);
        }
        Class<?> type = annotationUse.annotation().type();
        if (type == Checkpointed.class || type == Journaled.class || type == Atomic.class) {
            EphemeralCheck.checkAbsent(annotationUse, problems);
        }
    }
}
