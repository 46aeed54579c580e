package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.Violation;
import dev.reknit.runtime.redundancy.RedundantNumbers;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Units;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.function.Predicate;
import net.bytebuddy.jar.asm.Type;

/**
 * Checks the attributes of {@link dev.reknit.Redundant} that control how the instances of a field, or the replicas of a
 * class, are evaluated.
 */
final class PoolAttributes {
    private final AnnotationUse at;
    private final Problems problems;

    /** Whether the methods that the attributes name must be static. */
    private final boolean needsStatic;

    PoolAttributes(AnnotationUse at, Problems problems) {
        this.at = at;
        this.problems = problems;
        this.needsStatic = at.field() == null || at.field().isStatic();
    }

    void check() {
        AnnotationValues redundant = at.annotation();
        for (Violation each : numbers(redundant).violations()) {
            problems.error(at, each);
        }
        Units.check(
                at,
                problems,
                "ejectionTimeUnit",
                List.of("ejectionTime", "maxEjectionTime", "slowStart", "outlierInterval"));
        Units.check(at, problems, "timeoutUnit", List.of("timeout"));
        Units.check(at, problems, "delayUnit", List.of("delay"));
        warnOfIneffective(redundant);
        for (Violation each : RedundantNumbers.limitViolations(
                redundant.number("maxAttempts"), redundant.real("budgetRatio"), redundant.real("budgetFloor"))) {
            problems.error(at, each);
        }
        BudgetNumbersCheck.warnWithoutBudget(at, problems);
        checkMethod("id", "instance", 1, "String", Type.getType(String.class)::equals);
        checkMethod("probe", "instance", 1, "boolean", ProbeMethod::isResult);
        checkMethod("accept", "result", 1, "boolean", Type.BOOLEAN_TYPE::equals);
        checkMethod("weight", "instance", 1, "double", this::isNumber);
        checkMethod("agree", "result, result", 2, "boolean", Type.BOOLEAN_TYPE::equals);
    }

    /** Warns of attributes that have no effect without another setting. */
    private void warnOfIneffective(AnnotationValues redundant) {
        String strategy = redundant.constant("strategy");
        if (!strategy.equals("VOTE")) {
            warn(redundant, "agree", "applies only with strategy = VOTE; write that, or remove it");
            warn(redundant, "tolerance", "applies only with strategy = VOTE; write that, or remove it");
            if (!strategy.equals("FASTEST")) {
                warn(
                        redundant,
                        "delay",
                        "applies only with strategy = FASTEST or VOTE; write one of these, or remove it");
            }
        }
        if (!strategy.equals("FAILOVER")) {
            warn(redundant, "failBack", "applies only with strategy = FAILOVER; remove it");
        }
        if (strategy.equals("VOTE")) {
            for (String each : List.of("maxAttempts", "budget", "rethrow")) {
                warn(redundant, each, "has no effect on a vote; remove it");
            }
        }
        if (!redundant.isWritten("outlierFactor")) {
            warn(
                    redundant,
                    "outlierInterval",
                    "applies only with outlierFactor; set that, usually to 1.9, or remove it");
            warn(redundant, "outlierCalls", "applies only with outlierFactor; set that, usually to 1.9, or remove it");
        }
    }

    private void warn(AnnotationValues redundant, String attribute, String message) {
        if (redundant.isWritten(attribute)) {
            problems.warning(at, attribute, redundant.value(attribute), message);
        }
    }

    /** Checks an attribute that names a callback on instances or results. */
    private void checkMethod(
            String attribute, String parameterNames, int parameters, String resultName, Predicate<Type> isResult) {
        String name = at.annotation().text(attribute);
        if (name.isEmpty()) {
            return;
        }
        String allowed = (needsStatic ? "static " : "") + resultName + " " + name + "(" + parameterNames + ")";
        List<MethodModel> named = at.hierarchy().methods(name).stream()
                .map(Hierarchy.Located::method)
                .toList();
        List<MethodModel> fitting = named.stream()
                .filter(each -> each.parameters().length == parameters && isResult.test(each.result()))
                .toList();
        if (fitting.isEmpty() && !named.isEmpty()) {
            problems.error(at, attribute, name, allowed, "has the wrong signature: found " + Display.signatures(named));
        } else if (fitting.isEmpty() && at.hierarchy().isComplete()) {
            problems.error(at, attribute, name, allowed, at.hierarchy().unknownMethod(name, at.member()));
        } else if (needsStatic && fitting.stream().noneMatch(MethodModel::isStatic)) {
            problems.error(
                    at,
                    attribute,
                    name,
                    allowed,
                    "is not static, but " + (at.field() == null ? "judges all replicas" : "the field is")
                            + "; declare it static");
        }
    }

    private boolean isNumber(Type type) {
        return switch (type.getSort()) {
            case Type.BYTE, Type.SHORT, Type.INT, Type.LONG, Type.FLOAT, Type.DOUBLE -> true;
            case Type.OBJECT -> at.types().mayBe(type.getInternalName(), "java/lang/Number");
            default -> false;
        };
    }

    private static RedundantNumbers numbers(AnnotationValues redundant) {
        return new RedundantNumbers(
                (int) redundant.number("ejectAfter"),
                redundant.number("ejectionTime"),
                redundant.number("maxEjectionTime"),
                (int) redundant.number("maxEjectedPercent"),
                (int) redundant.number("panicPercent"),
                redundant.number("slowStart"),
                redundant.real("outlierFactor"),
                redundant.number("outlierInterval"),
                (int) redundant.number("outlierCalls"),
                redundant.number("timeout"),
                redundant.number("delay"),
                redundant.real("tolerance"));
    }
}
