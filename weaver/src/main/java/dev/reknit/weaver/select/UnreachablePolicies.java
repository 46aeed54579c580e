package dev.reknit.weaver.select;

import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.policy.PolicyValues;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;

/** Warns of policies that can never act, because the same method's timeout ends each attempt first. */
final class UnreachablePolicies {
    private UnreachablePolicies() {}

    /** Returns the warnings for a method. */
    static List<Problem> warnings(ClassModel type, MethodModel method, List<Applied> applied, ClassIndex index) {
        List<PolicyValues> policies = new ArrayList<>();
        for (Applied each : applied) {
            if (each.guard().tier() == PolicyAnnotation.Tier.ATTEMPTS) {
                policies.add(new PolicyValues(new AnnotationUse(type, method, null, each.values(), index)));
            }
        }
        List<Problem> warnings = new ArrayList<>();
        for (UnreachedDurations.Found found : UnreachedDurations.among(policies)) {
            for (Applied each : applied) {
                if (each.values().name().equals(found.policy())) {
                    AnnotationValues values = each.values();
                    Problems problems = new Problems();
                    problems.warning(
                            new AnnotationUse(type, method, null, values, index),
                            found.attribute(),
                            values.value(found.attribute()),
                            found.message());
                    for (Problem problem : problems.all()) {
                        warnings.add(each.rule() == null ? problem : problem.by(each.rule()));
                    }
                }
            }
        }
        return warnings;
    }
}
