package dev.reknit.weaver.check.workflow;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.ContextFields;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Rejects a workflow that reads a scoped value of its caller. Only the tenant is stored with a run, so a resumed run
 * would lack any other.
 */
record ScopedReads(AnnotationUse workflow, WorkflowCalls calls) {
    void check(List<Access> body, Problems problems) {
        List<Access> all = new ArrayList<>(body);
        Set<AnnotationUse> steps = new HashSet<>();
        for (int i = 0; i < all.size(); i++) { // A step may call further steps.
            calls.step(all.get(i)).filter(steps::add).ifPresent(step -> all.addAll(calls.reach(codeOf(step))));
        }
        List<Use> bound = all.stream()
                .filter(each -> each.use.owner().startsWith("java/lang/ScopedValue")
                        && each.use.name().equals("where"))
                .flatMap(each -> each.operands.stream())
                .flatMap(each -> each instanceof Access field ? Stream.of(field.use) : Stream.empty())
                .toList();
        all.stream()
                .map(each -> each.use)
                .filter(each -> isCarried(each) && !bound.contains(each))
                .distinct()
                .forEach(each -> problems.error(
                        workflow,
                        "reads the scoped value " + each.name() + ", which a resumed run lacks; annotate that field"
                                + " with @Tenant, or pass its value as an argument, or annotate it with @Ephemeral if"
                                + " the code works without it"));
    }

    /** Returns the accesses of a step and of its undo method. */
    private List<Access> codeOf(AnnotationUse step) {
        Object undo = step.guarded()
                .annotation("Ldev/reknit/Step;")
                .map(each -> each.values().get("undo"))
                .orElse("");
        return step.type().methods().stream()
                .filter(each -> each.equals(step.guarded()) || each.name().equals(undo))
                .flatMap(each -> calls.of(calls.annotationUse(step.type(), each)).stream())
                .toList();
    }

    private boolean isCarried(Use field) {
        return field.isField()
                && field.descriptor().equals(ContextFields.SCOPED_VALUE)
                && calls.supertypes(field.owner())
                        .flatMap(each -> each.field(field.name()).stream())
                        .limit(1)
                        .anyMatch(ContextFields::isCarried);
    }
}
