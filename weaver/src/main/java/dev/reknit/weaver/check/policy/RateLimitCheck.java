package dev.reknit.weaver.check.policy;

import dev.reknit.RateLimit;
import dev.reknit.RateLimitType;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.ratelimit.RateLimitNumbers;
import dev.reknit.runtime.scope.TenantValues;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;

/** Validates uses of {@link RateLimit}. */
public final class RateLimitCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues limit = annotationUse.annotation();
        AnnotationUse declaration = annotationUse.declaration();
        RateLimitNumbers numbers = new RateLimitNumbers(
                (int) limit.number("value"),
                limit.number("window"),
                ChronoUnit.valueOf(limit.constant("windowUnit")),
                limit.number("minSpacing"),
                ChronoUnit.valueOf(limit.constant("minSpacingUnit")),
                RateLimitType.valueOf(limit.constant("type")));
        List<Violation> violations = new ArrayList<>(numbers.violations());
        violations.addAll(numbers.violations(
                limit.number("maxWait"), limit.number("maxKeys"), limit.flag("shared"), limit.text("name")));
        long parameter = limit.number("permitsParameter");
        violations.addAll(numbers.violations(
                limit.number("permits"), parameter, limit.flag("shared"), limit.flag("pauseOnRetryAfter")));
        violations.addAll(numbers.violations(limit.text("permitsUsed")));
        violations.addAll(numbers.violations(
                Objects.requireNonNullElse(TenantValues.tryParse(limit.text("tenantValues")), Map.of())));
        ResultTest.checkAmount(annotationUse, problems, "permitsUsed");
        if (parameter >= 0 && !isWeighable(annotationUse, parameter)) {
            problems.error(
                    annotationUse,
                    new Violation("permitsParameter", Long.toString(parameter), RateLimitNumbers.WEIGHTS));
        }
        Scopes.checkNamed(annotationUse, problems);
        Scopes.checkTenantValues(annotationUse, problems);
        Scopes.checkKeyType(annotationUse, limit.flag("shared"), problems);
        for (Violation each : violations) {
            problems.error(declaration, each);
        }
        if (violations.isEmpty()) {
            warnOfNoEffect(declaration, numbers, problems);
        }
    }

    /** Returns whether a parameter may supply a number of permits: an int, a long, an array, a collection or a map. */
    private static boolean isWeighable(AnnotationUse annotationUse, long parameter) {
        Type[] types = annotationUse.guarded().parameters();
        if (parameter >= types.length) {
            return false;
        }
        Type type = types[(int) parameter];
        if (type.getSort() == Type.ARRAY
                || Set.of("I", "J", "Ljava/lang/Integer;", "Ljava/lang/Long;").contains(type.getDescriptor())) {
            return true;
        }
        return type.getSort() == Type.OBJECT
                && (annotationUse
                                .index()
                                .isSubtype(type.getInternalName(), "java/util/Collection")
                                .orElse(true)
                        || annotationUse
                                .index()
                                .isSubtype(type.getInternalName(), "java/util/Map")
                                .orElse(true));
    }

    private static void warnOfNoEffect(AnnotationUse declaration, RateLimitNumbers numbers, Problems problems) {
        if (numbers.type() != RateLimitType.FIXED
                && numbers.value() == 1
                && !declaration.annotation().flag("shared")) {
            problems.warning(
                    declaration,
                    "type",
                    declaration.annotation().value("type"),
                    "has no effect with value = 1, where a window of any type has one call; leave it out");
        }
        if (numbers.spacingSuffices()) {
            problems.warning(
                    declaration,
                    "minSpacing",
                    numbers.minSpacing(),
                    "alone keeps calls below value = " + numbers.value()
                            + ", which therefore has no effect; lower one of them");
        }
        Units.check(declaration, problems, "windowUnit", List.of("window"));
        Units.check(declaration, problems, "minSpacingUnit", List.of("minSpacing"));
        Units.check(declaration, problems, "maxWaitUnit", List.of("maxWait"));
    }
}
