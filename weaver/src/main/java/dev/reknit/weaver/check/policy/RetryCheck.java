package dev.reknit.weaver.check.policy;

import dev.reknit.Backoff;
import dev.reknit.Retry;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.budget.BudgetNumbers;
import dev.reknit.runtime.internal.ResilientParts;
import dev.reknit.runtime.retry.RetryNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;

/** Validates uses of {@link Retry}. */
public final class RetryCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues retry = annotationUse.annotation();
        boolean ignoresDefaultLimit = RecordedMethods.isStep(annotationUse) || retry.number("callTimeout") > 0;
        for (Violation each : numbers(retry).violations(ignoresDefaultLimit)) {
            problems.error(annotationUse.declaration(), each);
        }
        for (Violation each : RetryNumbers.jitterViolations(retry.real("jitterRatio"))) {
            problems.error(annotationUse.declaration(), each);
        }
        for (Violation each :
                RetryNumbers.callTimeoutViolations(retry.number("callTimeout"), retry.flag("awaitRecovery"))) {
            problems.error(annotationUse.declaration(), each);
        }
        // A retry has presets if it stands for a part of @Resilient.
        if (retry.written().presets() == null) {
            checkReplacedPart(annotationUse, problems);
        }
        FailureLists failures = new FailureLists(annotationUse, problems, "retryOn", "abortOn");
        if (retry.text("on").isEmpty()) {
            failures.checkNotEmpty();
        }
        failures.checkContradictions();
        failures.checkTimeouts();
        failures.checkOccurrence(List.of(annotationUse.guarded()));
        ResultTest.check(annotationUse, problems, "on");
        if (retry.number("maxRetries") != 0) {
            Transactions.checkOneForAll(annotationUse, problems);
        }
        Units.check(annotationUse.declaration(), problems, "delayUnit", List.of("delay", "maxDelay"));
        Units.check(annotationUse.declaration(), problems, "durationUnit", List.of("maxDuration"));
        Units.check(annotationUse.declaration(), problems, "jitterDelayUnit", List.of("jitter"));
        if (problems.wantsHints()) {
            addHints(annotationUse, problems);
        }
    }

    private static void addHints(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues retry = annotationUse.annotation();
        if (retry.number("maxRetries") == 0
                && ResilientParts.OF_WHOLE_CALL.stream().noneMatch(retry::isWritten)) {
            PolicyValues.warnOfUnused(
                    annotationUse.declaration(),
                    problems,
                    "maxRetries",
                    "no retry is made",
                    "raise it, or remove @" + retry.writtenName());
        } else {
            warnOfNoEffect(annotationUse.declaration(), problems);
            warnOfWrites(annotationUse, problems);
            Transactions.warnOfCallersTransaction(annotationUse, problems);
            ReadOnceTypes.warn(
                    annotationUse,
                    problems,
                    /* rewinds= */ true,
                    "an attempt that has begun is the last, unless the argument can be rewound");
        }
    }

    /** Rejects a retry that replaces the one of {@code @Resilient} and would silently drop what is written there. */
    private static void checkReplacedPart(AnnotationUse annotationUse, Problems problems) {
        Declarations.Found resilient = new Declarations(annotationUse.type(), annotationUse.index())
                .find(annotationUse.guarded(), Marks.RESILIENT)
                .orElse(null);
        for (String each : ResilientParts.OF_WHOLE_CALL) {
            if (resilient != null
                    && resilient.annotation().values().containsKey(each)
                    && !annotationUse.annotation().isWritten(each)) {
                problems.error(
                        annotationUse,
                        "replaces the retry of @Resilient, whose " + each + " would have no effect; write " + each
                                + " in @Retry");
            }
        }
    }

    private static RetryNumbers numbers(AnnotationValues retry) {
        return new RetryNumbers(
                (int) retry.number("maxRetries"),
                retry.number("delay"),
                ChronoUnit.valueOf(retry.constant("delayUnit")),
                retry.number("maxDuration"),
                ChronoUnit.valueOf(retry.constant("durationUnit")),
                retry.number("jitter"),
                Backoff.valueOf(retry.constant("backoff")),
                retry.real("factor"),
                retry.number("maxDelay"),
                new BudgetNumbers(retry.real("budgetRatio"), retry.real("budgetFloor")));
    }

    private static void warnOfNoEffect(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues retry = annotationUse.annotation();
        String backoff = retry.constant("backoff");
        if (retry.isWritten("factor") && !backoff.equals("EXPONENTIAL")) {
            problems.warning(
                    annotationUse,
                    "factor",
                    retry.value("factor"),
                    "has no effect with backoff = " + backoff + "; write backoff = EXPONENTIAL, or remove it");
        }
        if (retry.isWritten("maxDelay") && backoff.equals("FIXED")) {
            problems.warning(
                    annotationUse,
                    "maxDelay",
                    retry.value("maxDelay"),
                    "has no effect with backoff = FIXED, where the wait does not grow; remove it");
        }
        if (!backoff.equals("FIXED") && retry.number("delay") == 0) {
            problems.warning(
                    annotationUse,
                    "backoff",
                    retry.value("backoff"),
                    "has no effect with delay = 0, from which no wait can grow; set delay");
        }
        if (retry.real("jitterRatio") > 0 && retry.isWritten("jitter")) {
            problems.warning(
                    annotationUse,
                    "jitter",
                    retry.value("jitter"),
                    "has no effect, because jitterRatio replaces it; remove one of the two");
        }
        BudgetNumbersCheck.warnWithoutBudget(annotationUse, problems);
    }

    private static void warnOfWrites(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        if (annotationUse.isCheckpointed()
                || "java/lang/Record".equals(annotationUse.type().superName())) {
            return;
        }
        Set<String> written = State.written(annotationUse.type(), method);
        if (!written.isEmpty()) {
            problems.warning(
                    annotationUse,
                    "writes " + String.join(", ", written)
                            + ", and a retry sees the writes of the failed attempt; "
                            + remedyForWrites(method));
        }
    }

    private static String remedyForWrites(MethodModel method) {
        if (method.isSuspend()) {
            return "write after the last step that can fail, or mark the field @Ephemeral";
        }
        if (method.isAsynchronous()) {
            return "write when the stage has succeeded, or mark what is not state @Ephemeral";
        }
        return "add @Checkpointed (calls on one object then take turns), or mark what is not state @Ephemeral";
    }
}
