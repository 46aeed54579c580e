package dev.reknit.weaver.select;

import dev.reknit.preset.Resilient;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/** Words the problems of annotations that are present in one class, or inherited by it, but cannot take effect. */
final class UnappliedAnnotations {
    private static final String SKIPPED_AS_GENERATED =
            "not applied: the name or the synthetic flag of the class marks it as generated, and calls"
                    + " are guarded in the class that it extends; if you wrote it, give it a name without $$";

    private final ClassModel type;
    private final ClassIndex index;
    private final Origins origins;

    UnappliedAnnotations(ClassModel type, ClassIndex index, Origins origins) {
        this.type = type;
        this.index = index;
        this.origins = origins;
    }

    /**
     * Returns the problems of a generated class, which is skipped because it may have copies of annotations. One
     * annotation gets a warning, because a handwritten class may have been mistaken for a generated class.
     */
    List<Problem> ofGeneratedClass() {
        if (type.name().contains("$Proxy$_$$_Weld") || type.name().contains("$MockitoMock$")) {
            return List.of(); // Weld and Mockito copy the annotations into each of their subclasses.
        }
        if (type.interfaces().contains("kotlin/jvm/internal/FunctionAdapter")) {
            return ofKotlinAdapter();
        }
        AnnotationValues policy = anyPolicyInClass();
        if (policy == null) {
            return List.of();
        }
        Problems found = new Problems();
        found.warning(
                WeaveCode.ANNOTATION_NOT_APPLIED,
                new AnnotationUse(type, null, null, policy, index),
                SKIPPED_AS_GENERATED);
        return found.all();
    }

    /** Returns a policy that the class or one of its methods is annotated with; null if there is none. */
    private @Nullable AnnotationValues anyPolicyInClass() {
        List<AnnotationModel> annotations = new ArrayList<>(type.annotations());
        for (MethodModel each : type.methods()) {
            annotations.addAll(each.annotations());
        }
        List<Class<? extends Annotation>> policies = new ArrayList<>(List.of(Resilient.class));
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            policies.add(guard.annotation());
        }
        for (Class<? extends Annotation> policy : policies) {
            Optional<AnnotationModel> found = AnnotationModel.find(annotations, Type.getDescriptor(policy));
            if (found.isPresent()) {
                return new AnnotationValues(policy, found.get());
            }
        }
        return null;
    }

    /** Handles Kotlin's counterpart of a method reference: a synthetic class that adapts a function to an interface. */
    private List<Problem> ofKotlinAdapter() {
        List<Problem> problems = new ArrayList<>();
        for (String implemented : type.interfaces()) {
            for (MethodModel each :
                    index.find(implemented).map(ClassModel::methods).orElse(List.of())) {
                MethodModel.Call body = new MethodModel.Call(type.name(), each.name(), each.descriptor(), null);
                ClassModel.Lambda adapter = new ClassModel.Lambda(implemented, each.name(), each.descriptor(), body);
                List<Applied> applied = each.has(Opcodes.ACC_ABSTRACT) ? origins.findForLambda(adapter) : List.of();
                if (!applied.isEmpty()) {
                    problems.addAll(ofLambda(adapter, applied.get(0), "a function"));
                }
            }
        }
        return problems;
    }

    /**
     * Returns the problem of a lambda or method reference that cannot get a policy of its interface.
     *
     * @param target names the referenced method in the message
     */
    List<Problem> ofLambda(ClassModel.Lambda lambda, Applied policy, String target) {
        Problems found = new Problems();
        AnnotationUse annotationUse = new AnnotationUse(type, null, null, policy.values(), index);
        String interfaceName = lambda.type().replace('/', '.');
        if (policy.guard().isRecorded()) {
            found.error(
                    annotationUse,
                    "implements " + interfaceName
                            + " by a lambda or method reference, which has no stable name to record; write a class");
        } else {
            found.error(
                    annotationUse,
                    "cannot be applied: " + interfaceName + " asks for it, but is implemented by a reference to "
                            + target + ", which others may call as well; write a lambda that calls it");
        }
        return found.all();
    }

    /**
     * Returns an error for each policy that cannot apply to a method. A rule and the {@code @Checkpointed} of a class
     * select whichever methods they can, so these get a warning.
     */
    List<Problem> ofMethod(MethodModel method, List<Applied> applied, String reason) {
        List<Problem> problems = new ArrayList<>();
        for (Applied each : applied) {
            Problems found = new Problems();
            AnnotationUse annotationUse = new AnnotationUse(type, method, null, each.values(), index);
            boolean isOfDurableClass =
                    each.source() == Applied.Source.CLASS && each.guard().tier() == PolicyAnnotation.Tier.STATE;
            if (each.source() != Applied.Source.RULE && !isOfDurableClass) {
                found.error(annotationUse, reason);
            } else {
                found.warning(WeaveCode.ANNOTATION_NOT_APPLIED, annotationUse, "not applied: " + reason);
            }
            for (Problem problem : found.all()) {
                problems.add(each.withRule(problem));
            }
        }
        return problems.stream().distinct().toList(); // The parts of @Resilient have the same problem.
    }

    /**
     * Returns the errors for a method that is neither journaled nor atomic, but overrides one that is, on which its
     * callers rely. An explicit {@code @Checkpointed} on the override counts as intentional.
     */
    List<Problem> ofOverriddenMethod(MethodModel override) {
        if (origins.isOn(override, PolicyAnnotation.CHECKPOINTED)) {
            return List.of();
        }
        List<Problem> problems = new ArrayList<>();
        for (PolicyAnnotation guard : List.of(PolicyAnnotation.JOURNALED, PolicyAnnotation.ATOMIC)) {
            Applied overridden = origins.findOnOverridden(guard, override);
            if (overridden != null) {
                Problems found = new Problems();
                found.error(
                        new AnnotationUse(type, override, null, overridden.values(), index),
                        "not applied: it is on " + overridden.inheritedFrom()
                                + ", which this overrides, so it does not cover the changes made here; annotate"
                                + " this method, too, or give it @Checkpointed if that is intended");
                problems.addAll(found.all());
            }
        }
        return problems;
    }
}
