package dev.reknit.weaver.check.policy;

import dev.reknit.BreakerWindow;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.circuitbreaker.BreakerNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Validates uses of {@link CircuitBreaker}. */
public final class CircuitBreakerCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues breaker = annotationUse.annotation();
        for (Violation each : numbers(breaker).violations()) {
            problems.error(annotationUse.declaration(), each);
        }
        for (Violation each : numbers(breaker)
                .violations(breaker.number("minimumCalls"), breaker.real("delayFactor"), breaker.number("maxDelay"))) {
            problems.error(annotationUse.declaration(), each);
        }
        FailureLists failures = new FailureLists(annotationUse, problems, "failOn", "skipOn");
        if (breaker.number("slowCall") == 0) {
            failures.checkNotEmpty();
        }
        failures.checkContradictions();
        failures.checkTimeouts();
        failures.checkOccurrence(List.of(annotationUse.guarded()));
        Scopes.checkNamed(annotationUse, problems);
        warnOfNoEffect(annotationUse.declaration(), problems);
    }

    private static BreakerNumbers numbers(AnnotationValues breaker) {
        return new BreakerNumbers(
                breaker.number("delay"),
                unit(breaker, "delayUnit"),
                (int) breaker.number("requestVolumeThreshold"),
                breaker.real("failureRatio"),
                (int) breaker.number("successThreshold"),
                breaker.number("slowCall"),
                unit(breaker, "slowCallUnit"),
                breaker.real("slowCallRatio"),
                BreakerWindow.valueOf(breaker.constant("window")),
                breaker.number("windowDuration"),
                unit(breaker, "windowDurationUnit"),
                breaker.number("trialTimeout"),
                unit(breaker, "trialTimeoutUnit"));
    }

    private static ChronoUnit unit(AnnotationValues breaker, String attribute) {
        return ChronoUnit.valueOf(breaker.constant(attribute));
    }

    private static void warnOfNoEffect(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues breaker = annotationUse.annotation();
        if (breaker.number("slowCall") == 0) {
            for (String each : List.of("slowCallUnit", "slowCallRatio")) {
                warn(
                        annotationUse,
                        problems,
                        each,
                        "has no effect with slowCall = 0, where calls are not timed; set slowCall");
            }
        }
        if (breaker.constant("window").equals("COUNT")) {
            for (String each : List.of("windowDuration", "windowDurationUnit")) {
                warn(
                        annotationUse,
                        problems,
                        each,
                        "has no effect with window = COUNT; write window = TIME, or remove it");
            }
        } else {
            Units.check(annotationUse, problems, "windowDurationUnit", List.of("windowDuration"));
        }
        if (breaker.real("delayFactor") == 1) {
            warn(
                    annotationUse,
                    problems,
                    "maxDelay",
                    "has no effect with delayFactor = 1, where the open time does not grow; set delayFactor");
        }
        Units.check(annotationUse, problems, "delayUnit", List.of("delay"));
        Units.check(annotationUse, problems, "trialTimeoutUnit", List.of("trialTimeout"));
    }

    private static void warn(AnnotationUse annotationUse, Problems problems, String attribute, String message) {
        if (annotationUse.annotation().isWritten(attribute)) {
            problems.warning(
                    annotationUse, attribute, annotationUse.annotation().value(attribute), message);
        }
    }
}
