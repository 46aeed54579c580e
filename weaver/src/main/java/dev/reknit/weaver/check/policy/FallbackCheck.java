package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.fallback.FallbackNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.util.List;
import net.bytebuddy.jar.asm.Type;

/** Validates uses of {@link dev.reknit.Fallback}. */
public final class FallbackCheck implements Check {
    private static final String NO_HANDLER = "dev/reknit/Fallback$None";
    private static final List<String> CACHES = List.of(
            "org/springframework/cache/annotation/Cacheable",
            "org/springframework/cache/annotation/CachePut",
            "javax/cache/annotation/CacheResult",
            "io/quarkus/cache/CacheResult",
            "io/micronaut/cache/annotation/Cacheable",
            "io/micronaut/cache/annotation/CachePut");

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues fallback = annotationUse.annotation();
        FailureLists failures = new FailureLists(annotationUse, problems, "applyOn", "skipOn");
        failures.checkNotEmpty();
        failures.checkContradictions();
        failures.checkOccurrence(List.of(annotationUse.guarded()));
        Type handler = fallback.type("value");
        boolean byHandler = !handler.getInternalName().equals(NO_HANDLER);
        boolean byMethod = !fallback.text("fallbackMethod").isEmpty();
        if (byHandler && byMethod) {
            problems.error(
                    annotationUse.declaration(),
                    "value",
                    handler,
                    null,
                    "is combined with fallbackMethod = \"" + fallback.text("fallbackMethod")
                            + "\"; set only one of the two");
        } else if (byHandler) {
            FallbackHandlers.check(annotationUse, problems, handler);
        } else if (byMethod) {
            new FallbackMethods(annotationUse, problems, failures).check();
        } else if (!fallback.flag("lastKnownGood")) {
            problems.error(
                    annotationUse.declaration(), "specifies no fallback; set fallbackMethod, value or lastKnownGood");
        }
        checkLastKnownGood(annotationUse, problems);
        checkCaches(annotationUse, problems);
    }

    /** Rejects a container's cache around the method. Only the starter keeps a fallback's result out of one. */
    private static void checkCaches(AnnotationUse annotationUse, Problems problems) {
        for (String each : CACHES) {
            String descriptor = "L" + each + ";";
            if ((annotationUse.guarded().annotation(descriptor).isPresent()
                            || annotationUse.type().annotation(descriptor).isPresent())
                    && !annotationUse.hasStarter()) {
                problems.error(
                        annotationUse,
                        "gives its result to the cache of @" + each.substring(each.lastIndexOf('/') + 1)
                                + ", which would keep it after the outage; move @Fallback to a caller, or with Spring"
                                + " Boot add the starter to this module");
            }
        }
    }

    private static void checkLastKnownGood(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues fallback = annotationUse.annotation();
        FallbackNumbers numbers = new FallbackNumbers(fallback.number("maxAge"), fallback.number("maxWeight"));
        for (Violation each : numbers.violations()) {
            problems.error(annotationUse.declaration(), each);
        }
        if (!fallback.flag("lastKnownGood")) {
            for (String each : List.of("maxAge", "maxAgeUnit", "maxWeight")) {
                if (fallback.isWritten(each)) {
                    problems.warning(
                            annotationUse,
                            each,
                            fallback.value(each),
                            "has no effect without lastKnownGood; write lastKnownGood = true, or remove it");
                }
            }
            return;
        }
        if (annotationUse.guarded().result() == Type.VOID_TYPE) {
            problems.error(
                    annotationUse.declaration(),
                    "lastKnownGood",
                    true,
                    null,
                    "is on a method that returns nothing to cache; remove it");
        }
        Units.check(annotationUse, problems, "maxAgeUnit", List.of("maxAge"));
        String part =
                ReadOnceTypes.in(StandIn.value(annotationUse.guarded(), annotationUse.types()), annotationUse.types());
        if (part != null) {
            problems.warning(
                    annotationUse,
                    "lastKnownGood",
                    true,
                    "caches nothing, since the result is or holds a " + part
                            + ", which can be read once only; return its content");
        }
    }
}
