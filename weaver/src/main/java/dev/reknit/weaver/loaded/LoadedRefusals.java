package dev.reknit.weaver.loaded;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.Durability;
import dev.reknit.weaver.select.MethodPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;

/** Detects the policies that cannot be woven into a class that is already loaded. */
public final class LoadedRefusals {
    private static final String REMEDY =
            "; start the program with -javaagent, before other agents, or weave it at build time";

    private LoadedRefusals() {}

    /**
     * Returns the feasible part of a plan, with an error for everything else.
     *
     * @param inUse whether the application may already be using the class; if not, annotated methods whose policies
     *     are impossible are rewritten to throw
     */
    public static ClassPlan possible(ClassPlan requested, boolean inUse, ClassIndex index) {
        ClassPlan plan = requested.durable() == null
                ? requested
                : Durability.refused(
                        requested,
                        refusal(requested, "", "Checkpointed", "its objects would need members that it does not have"),
                        index);
        List<MethodPlan> methods = new ArrayList<>();
        List<ClassPlan.RefusedMethod> throwing = new ArrayList<>(plan.refused());
        List<Problem> problems = new ArrayList<>(plan.problems());
        for (MethodPlan each : plan.methods()) {
            Optional<String> reason = reason(plan, each);
            if (reason.isEmpty()) {
                methods.add(each);
            } else {
                String policy = each.applied().get(0).values().writtenName();
                Problem problem = refusal(plan, each.method().display(), policy, reason.get());
                problems.add(problem);
                if (each.isRecorded()) { // A workflow or step must not run without being recorded.
                    throwing.add(Durability.refused(plan.type(), each.method(), problem.line()));
                } else if (each.isAnnotated()
                        && plan.refusal(each.method().name(), each.method().descriptor()) == null) {
                    throwing.add(ClassPlan.RefusedMethod.withoutPolicies(plan.type(), each.method(), problem.line()));
                }
            }
        }
        for (ClassPlan.FieldPlan each : plan.fields()) {
            String reason = "existing objects have already initialized this field";
            problems.add(refusal(plan, each.field().name(), "Redundant", reason));
        }
        if (inUse) {
            throwing.clear(); // Methods of a running application are only reported, and are not made to throw.
        }
        return new ClassPlan(
                plan.type(),
                methods,
                /* fields= */ List.of(),
                problems,
                plan.rules(),
                /* durable= */ null,
                throwing,
                /* replicas= */ null,
                /* journal= */ null);
    }

    private static Optional<String> reason(ClassPlan plan, MethodPlan method) {
        if (plan.type().version() < Opcodes.V1_7) {
            return Optional.of("a class file older than Java 7 cannot refer to the runtime without a new field");
        }
        if (method.isAtomic()) {
            return Optional.of("its changes would not be tracked, so they could not be committed or rolled back");
        }
        if (method.deferred() || (method.method().isAsynchronous() && method.hasAttempts())) {
            return Optional.of("its attempts begin on other threads, which requires an additional method");
        }
        if (method.leavesThread()) {
            return Optional.of("its attempts run on another thread, which requires an additional method");
        }
        if (method.mayBeSkipped()) {
            return Optional.of("the policy may skip the call, which requires an additional method");
        }
        if (method.method().has(Opcodes.ACC_SYNCHRONIZED) && method.hasAttempts()) {
            return Optional.of("its monitor would be held while waiting for the next attempt");
        }
        return Optional.empty();
    }

    private static Problem refusal(ClassPlan plan, String member, String policy, String reason) {
        return new Problem(
                Problem.Severity.ERROR,
                plan.type().binaryName(),
                member,
                policy,
                null,
                null,
                "not possible in a loaded class: " + reason + REMEDY);
    }
}
