package dev.reknit.weaver.check.policy;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Validates {@link dev.reknit.Redundant} on a method. */
final class RecoveryBlock {
    private static final String ATTRIBUTE = "alternates";

    private static final List<String> FIELD_ONLY_ATTRIBUTES = List.of(
            "from",
            "ejectAfter",
            "ejectionTime",
            "maxEjectionTime",
            "ejectionTimeUnit",
            "maxEjectedPercent",
            "panicPercent",
            "slowStart",
            "outlierFactor",
            "outlierInterval",
            "outlierCalls",
            "weight",
            "timeout",
            "timeoutUnit",
            "delay",
            "delayUnit",
            "agree",
            "maxAttempts",
            "budget",
            "budgetRatio",
            "budgetFloor",
            "id",
            "probe",
            "failBack",
            "tolerance");

    private final AnnotationUse at;
    private final Problems problems;
    private final MethodModel method;

    RecoveryBlock(AnnotationUse at, Problems problems) {
        this.at = at;
        this.problems = problems;
        this.method = at.guarded();
    }

    void check() {
        checkAttributes();
        List<String> names = at.annotation().texts(ATTRIBUTE);
        if (names.isEmpty()) {
            problems.error(
                    at,
                    ATTRIBUTE,
                    names,
                    "names of methods with the parameters and the result of " + method.display(),
                    "names nothing; name at least one alternative implementation");
        }
        List<MethodModel> implementations = new ArrayList<>(List.of(method));
        Set<String> seen = new HashSet<>();
        for (String each : names) {
            if (seen.add(each)) {
                checkAlternate(each, implementations);
            } else {
                problems.error(at, ATTRIBUTE, each, null, "is named twice, but tried once at most; remove one");
            }
        }
        new FailureLists(at, problems, "failOn", "skipOn").checkOccurrence(implementations);
        ResultTest.check(at, problems, "accept");
        Transactions.checkOneForAll(at, problems);
        ReadOnceTypes.warn(
                at,
                problems,
                /* rewinds= */ true,
                "no alternate is tried after an attempt that has begun, unless the argument can be rewound");
    }

    private void checkAttributes() {
        AnnotationValues redundant = at.annotation();
        for (String each : FIELD_ONLY_ATTRIBUTES) {
            if (redundant.isWritten(each)) {
                String orMove =
                        each.equals("from") ? ", or move the annotation to a field of the instances' interface" : "";
                problems.error(
                        at,
                        each,
                        redundant.value(each),
                        null,
                        "is for fields; on a method, name alternates instead" + orMove);
            }
        }
        if (!redundant.constant("strategy").equals("FAILOVER")) {
            problems.error(
                    at,
                    "strategy",
                    redundant.value("strategy"),
                    "FAILOVER",
                    "is for fields; a method and its alternates are tried in their order");
        }
    }

    private void checkAlternate(String name, List<MethodModel> implementations) {
        Hierarchy hierarchy = at.hierarchy();
        List<MethodModel> named =
                hierarchy.methods(name).stream().map(Hierarchy.Located::method).toList();
        MethodModel alternate = named.stream()
                .filter(each -> Arrays.equals(each.parameters(), method.parameters()))
                .findFirst()
                .orElse(null);
        if (alternate != null) {
            implementations.add(alternate);
            checkAlternate(alternate);
        } else if (!named.isEmpty()) {
            problems.error(
                    at, ATTRIBUTE, name, allowed(name), "has the wrong signature: found " + Display.signatures(named));
        } else if (hierarchy.isComplete()) {
            problems.error(at, ATTRIBUTE, name, allowed(name), hierarchy.unknownMethod(name, method.name()));
        }
    }

    private void checkAlternate(MethodModel alternate) {
        if (alternate.name().equals(method.name())) {
            problems.error(at, ATTRIBUTE, alternate.name(), null, "is the guarded method itself; name another");
        } else {
            StandIn.check(at, problems, ATTRIBUTE, alternate);
        }
    }

    private String allowed(String name) {
        return Display.signature(method.isStatic(), method.result(), name, method.parameters());
    }
}
