package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Derives the per-method policy from a class-level {@link dev.reknit.Checkpointed}, and reduces the plan of a class
 * that cannot be made durable.
 */
public final class Durability {
    /** The attributes that configure individual calls rather than the durable object. */
    private static final Set<String> PER_CALL_ATTRIBUTES =
            Set.of("restoreOn", "skipOn", "arguments", "rollBackFailedResult");

    private Durability() {}

    /** Returns the policy that a class's annotation implies for its methods, with only the per-call attributes. */
    static Applied ofMethods(Applied onClass) {
        AnnotationModel written = onClass.values().written();
        Map<String, Object> values = new LinkedHashMap<>(written.values());
        values.keySet().retainAll(PER_CALL_ATTRIBUTES);
        AnnotationValues ofCalls =
                new AnnotationValues(onClass.values().type(), new AnnotationModel(written.descriptor(), values));
        return new Applied(onClass.guard(), ofCalls, onClass.source(), onClass.inheritedFrom(), null, Map.of());
    }

    /**
     * Returns the plan for a class that cannot be made durable. Its methods with a state policy are rewritten to throw,
     * so that no caller mistakes their changes for durable.
     *
     * @param why the error that explains why
     */
    public static ClassPlan refused(ClassPlan plan, Problem why, ClassIndex index) {
        List<Problem> problems = new ArrayList<>(plan.problems());
        problems.add(why);
        List<MethodPlan> methods = new ArrayList<>();
        List<ClassPlan.RefusedMethod> refused = new ArrayList<>(plan.refused());
        for (MethodPlan each : plan.methods()) {
            if (each.hasState()) {
                refused.add(refused(plan.type(), each.method(), why.line()));
            }
            // Other policies stay in the plan, but not the one that the class implies, nor those of journaled methods.
            List<Applied> rest = new ArrayList<>(each.applied());
            rest.removeIf(one -> one.guard() == PolicyAnnotation.CHECKPOINTED && one.source() == Applied.Source.CLASS);
            if (!each.isJournaled() && !rest.isEmpty()) {
                methods.add(new MethodPlan(each.method(), rest));
            }
        }
        return refusingConstruction(
                new ClassPlan(
                        plan.type(),
                        methods,
                        plan.fields(),
                        problems,
                        plan.rules(),
                        /* durable= */ null,
                        refused,
                        /* replicas= */ null,
                        /* journal= */ null),
                index);
    }

    /**
     * Makes the constructors throw if a class was refused as durable, since its objects would lack their stored state.
     * A subclass that is generated at run time is exempt, since it may be a proxy whose own state is never used. A
     * build never sees such a class either, and the gate of its superclass rejects its changes.
     */
    public static ClassPlan refusingConstruction(ClassPlan plan, ClassIndex index) {
        ClassModel type = plan.type();
        List<String> durabilityErrors = new ArrayList<>();
        for (Problem each : plan.problems()) {
            if (each.code() == WeaveCode.ANNOTATION_LEFT_TO_ASPECTJ) {
                return plan; // AspectJ has woven the class, and this weaver leaves it unchanged.
            }
            if (each.severity() == Problem.Severity.ERROR
                    && each.member().isEmpty()
                    && each.attribute().startsWith("Checkpointed")) {
                durabilityErrors.add(each.line());
            }
        }
        boolean isNeverStored = type.local() || (type.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) != 0;
        if (plan.durable() != null || durabilityErrors.isEmpty() || isNeverStored || isGeneratedSubclass(type, index)) {
            return plan;
        }
        List<ClassPlan.RefusedMethod> refused = new ArrayList<>(plan.refused());
        for (MethodModel each : type.methods()) {
            if (each.name().equals("<init>")) {
                refused.add(new ClassPlan.RefusedMethod(
                        each,
                        type.binaryName() + " was not constructed, since its state would not be recovered: "
                                + String.join("; ", durabilityErrors),
                        /* protectsData= */ true));
            }
        }
        return new ClassPlan(
                type,
                plan.methods(),
                plan.fields(),
                plan.problems(),
                plan.rules(),
                /* durable= */ null,
                refused,
                plan.replicas(),
                plan.journal());
    }

    /** Returns whether a class inherits {@code @Checkpointed} and has no class file, as one generated at run time. */
    private static boolean isGeneratedSubclass(ClassModel type, ClassIndex index) {
        return index.tryRead(type.name()) == null
                && index.annotation(type, PolicyAnnotation.CHECKPOINTED.descriptor())
                        .filter(found -> !found.owner().name().equals(type.name()))
                        .isPresent();
    }

    /**
     * Returns the entry for a method that is rewritten to throw.
     *
     * @param why the reason, ending with the fix
     */
    public static ClassPlan.RefusedMethod refused(ClassModel type, MethodModel method, String why) {
        return new ClassPlan.RefusedMethod(
                method,
                type.binaryName() + "." + method.display() + " was not called, since its changes would not be saved: "
                        + why,
                /* protectsData= */ true);
    }
}
