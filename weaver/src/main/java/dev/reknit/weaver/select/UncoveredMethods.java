package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Checks the call policies on a class, which cover the methods of that class and its subclasses, but no others.
 *
 * @param hasInherited whether the class inherits a method that would run without one of these policies
 */
record UncoveredMethods(List<Problem> errors, boolean hasInherited) {
    private static final int MAX_LISTED = 5;

    /** Returns an error if a policy of the class misses an inherited method, or covers no method at all. */
    static UncoveredMethods of(ClassModel type, ClassIndex index, Origins origins) {
        List<Applied> policies = origins.findOwnCallPolicies();
        // Scala copies the annotations of an object to a class of static forwarders, which has no constructor.
        if (policies.isEmpty()
                || type.methods().stream().noneMatch(each -> each.name().equals("<init>"))) {
            return new UncoveredMethods(List.of(), /* hasInherited= */ false);
        }
        Problems found = new Problems();
        for (Applied each : policies) {
            List<String> inherited =
                    InheritedChanges.uncovered(type, each.guard().descriptor(), index);
            if (!inherited.isEmpty()) {
                found.error(
                        new AnnotationUse(type, null, null, each.values(), index),
                        "does not cover the inherited "
                                + String.join(", ", inherited.subList(0, Math.min(inherited.size(), MAX_LISTED)))
                                + (inherited.size() > MAX_LISTED ? " and others" : "")
                                + "; move the annotation to the methods that need it, overriding any inherited one, or"
                                + " annotate the supertype too if all its subclasses need the policy");
                return new UncoveredMethods(found.all(), /* hasInherited= */ true);
            }
        }
        List<MethodModel> declared = type.methods().stream()
                .filter(each -> !each.isInitializer() && !each.has(Opcodes.ACC_SYNTHETIC))
                .toList();
        // An abstract class, or one without any method, may serve its subclasses or a guard.
        if ((type.access() & Opcodes.ACC_ABSTRACT) == 0
                && !declared.isEmpty()
                && declared.stream().noneMatch(PolicyLookup::isCoveredByClass)) {
            found.error(
                    new AnnotationUse(type, null, null, policies.getFirst().values(), index),
                    "covers no method, since a class's annotation skips static and private ones; annotate the methods,"
                            + " or make the class abstract");
        }
        return new UncoveredMethods(found.all(), /* hasInherited= */ false);
    }
}
