package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.config.Durations;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.model.MethodModel;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Checks {@link dev.reknit.Workflow}. */
public final class WorkflowCheck implements Check {
    private static final int MAX_CONCURRENCY = 10_000;
    private static final List<String> POLICIES = List.of(
            "Atomic",
            "BackedUp",
            "Bulkhead",
            "Checkpointed",
            "CircuitBreaker",
            "Fallback",
            "Hedge",
            "Journaled",
            "LeaderOnly",
            "Locked",
            "RateLimit",
            "Redundant",
            "preset/Resilient",
            "Retry",
            "Timeout");

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        long version = annotationUse.annotation().number("version");
        if (version < 1) {
            problems.error(annotationUse, "version", version, "1 or more", "is out of range");
        }
        for (String attribute : List.of("keep", "keepFailed")) {
            String keep = annotationUse.annotation().text(attribute);
            if (!isRetention(keep) && !(keep.isEmpty() && attribute.equals("keep"))) {
                problems.error(
                        annotationUse, attribute, keep, "a duration of 1s or more, such as 24h", "is out of range");
            }
        }
        long concurrency = annotationUse.annotation().number("concurrency");
        if (concurrency < 0 || concurrency > MAX_CONCURRENCY) {
            problems.error(annotationUse, "concurrency", concurrency, "0 to " + MAX_CONCURRENCY, "is out of range");
        }
        if (method.keys().size() > 1) {
            problems.error(annotationUse, "has several @Key parameters; keep one");
        }
        List<TypeUse> parameters = Signatures.parameters(method);
        for (int i = 0; i < parameters.size(); i++) {
            StepCheck.checkValue(annotationUse, "argument " + (i + 1), parameters.get(i), problems);
        }
        if (!RecordedMethods.isStep(annotationUse)) {
            StepCheck.checkResult(annotationUse, problems);
            for (String each : POLICIES) {
                if (method.annotation("Ldev/reknit/" + each + ";").isPresent()) {
                    problems.error(
                            annotationUse,
                            "cannot be combined with @" + each.substring(each.indexOf('/') + 1)
                                    + "; move that to a step, or add @Step to make the method one durable call");
                }
            }
            if (!annotationUse.type().isWoven()) {
                new WorkflowBodyCheck(annotationUse, problems).check();
            }
        }
    }

    private static boolean isRetention(String keep) {
        try {
            return Durations.parse(keep, ChronoUnit.MILLIS, "keep") >= 1000;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }
}
