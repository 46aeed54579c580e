package dev.reknit.weaver.check.workflow;

import dev.reknit.Workflow;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the patches that the code of a workflow always takes: the constants that it passes to {@code Workflows.patched}
 * without a switch or condition. The engine stores them for each owner of a run. A patch that is not listed counts as
 * one that the owner may have lacked.
 */
public final class ConstantPatches {
    private static final String WITHOUT_SWITCH = "(Ljava/lang/String;)Z";

    private ConstantPatches() {}

    /**
     * Returns a line for each workflow of a class that has such patches: the name and descriptor of the method, and the
     * patches, separated by tabs.
     */
    public static String of(ClassModel type, ClassIndex index) {
        StringBuilder lines = new StringBuilder();
        for (MethodModel each : type.methods()) {
            AnnotationModel workflow = each.annotation(WorkflowMethods.WORKFLOW).orElse(null);
            Set<String> patches = workflow == null
                    ? Set.of()
                    : of(new AnnotationUse(type, each, null, new AnnotationValues(Workflow.class, workflow), index));
            if (!patches.isEmpty()) {
                lines.append(each.name() + each.descriptor() + "\t" + String.join("\t", patches) + "\n");
            }
        }
        return lines.toString();
    }

    private static Set<String> of(AnnotationUse workflow) {
        WorkflowCalls calls = new WorkflowCalls(workflow);
        Set<String> constant = new TreeSet<>();
        Set<String> switched = new HashSet<>();
        Set<Access> certain = new HashSet<>();
        addUnconditional(workflow, calls, certain);
        for (Access each : calls.reach(calls.of(workflow))) {
            if (each.use.owner().equals(WorkflowCalls.WORKFLOWS)
                    && each.use.name().equals("patched")) {
                boolean hasSwitch = !each.use.descriptor().equals(WITHOUT_SWITCH);
                if (each.origin instanceof String name && name.chars().noneMatch(Character::isISOControl)) {
                    (hasSwitch || !certain.contains(each) ? switched : constant).add(name);
                } else if (hasSwitch) { // This call may switch off any patch.
                    return Set.of();
                }
            }
        }
        constant.removeAll(switched);
        return constant;
    }

    /**
     * Adds the accesses that a method reaches unconditionally. Others are left out, because a condition may be a switch
     * of the application, which differs between processes of the same code.
     */
    private static void addUnconditional(AnnotationUse method, WorkflowCalls calls, Set<Access> to) {
        for (Access each : calls.of(method)) {
            if (each.unconditional && !each.isLambda() && to.add(each)) {
                calls.target(each.use)
                        .filter(called -> calls.isOfApplication(called) && !RecordedMethods.isStep(called))
                        .ifPresent(called -> addUnconditional(called, calls, to));
            }
        }
    }
}
