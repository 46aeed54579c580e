package dev.reknit.weaver.check.workflow;

import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.AtomicCheck;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Finds the steps and undo methods of a class, and checks their overrides. An override of a step is also a step, since
 * each replay would otherwise run it again. An override of a workflow must be annotated itself, because its annotations
 * determine the stored name and key. Workflows, steps and undo methods are together called <i>recorded</i> methods.
 * An undo method is recorded like a step, so <i>step</i> includes it here, unless the two are contrasted.
 * Not thread-safe.
 */
public final class RecordedMethods {
    /** Stands for the annotation of an undo method, which has none. Compared by identity. */
    private static final AnnotationModel UNDO = new AnnotationModel(WorkflowMethods.STEP, Map.of());

    private final ClassModel type;
    private final ClassIndex index;
    private final Declarations declarations;
    /** The methods of this class that have {@code @Workflow} or {@code @Step}. */
    private final List<MethodModel> declared;

    /** The recorded methods of the supertypes, nearest supertype first. */
    private final List<Inherited> inherited = new ArrayList<>();

    /** A recorded method of a supertype. {@code step} is null for a workflow that is not also a step. */
    private record Inherited(
            ClassModel owner, MethodModel method, @Nullable AnnotationModel step) {
        String display() {
            return NestTraversal.simpleName(owner.name()) + "." + method.display();
        }
    }

    /** Reads the annotated supertypes of a class. */
    public RecordedMethods(ClassModel type, ClassIndex index) {
        this.type = type;
        this.index = index;
        declarations = new Declarations(type, index);
        declared = WorkflowMethods.of(type);
        for (ClassModel owner : declarations.supertypes()) {
            List<MethodModel> annotated = WorkflowMethods.of(owner);
            for (MethodModel each : owner.methods()) {
                AnnotationModel step = declaredStep(each, annotated);
                if ((step != null || isWorkflow(each)) && isVirtual(each) && isVisible(owner, each)) {
                    inherited.add(new Inherited(owner, each, step));
                }
            }
        }
    }

    /** Returns whether the subject is a workflow step, or the undo method of a step. */
    public static boolean isStep(AnnotationUse annotationUse) {
        MethodModel method = annotationUse.method();
        return method != null && new RecordedMethods(annotationUse.type(), annotationUse.index()).step(method) != null;
    }

    /**
     * Returns whether a virtual call may reach a step. The called method is either a step itself, or is abstract and
     * has the name and descriptor of one of {@code knownSteps}, which may implement it.
     */
    public static boolean mayReachStep(
            String owner, String name, String descriptor, ClassIndex index, Set<String> knownSteps) {
        if (RawClassFile.isPlatform(owner) || owner.startsWith("[")) {
            return false;
        }
        ClassModel called = index.find(owner).orElse(null);
        if (called == null) {
            return false;
        }
        // The first declaration in the hierarchy decides.
        for (String each : new Hierarchy(called, index).names().toList()) {
            ClassModel declaring = index.find(each).orElse(null);
            MethodModel method = declaring == null
                    ? null
                    : declaring.method(name, descriptor).orElse(null);
            if (declaring != null && method != null) {
                return isVirtual(method) && mayBeStep(declaring, method, index, knownSteps);
            }
        }
        return false;
    }

    private static boolean mayBeStep(ClassModel owner, MethodModel method, ClassIndex index, Set<String> knownSteps) {
        return new RecordedMethods(owner, index).step(method) != null
                || (method.has(Opcodes.ACC_ABSTRACT) && knownSteps.contains(method.name() + method.descriptor()));
    }

    /** Returns whether a step has an undo method. */
    static boolean hasUndo(AnnotationUse step) {
        AnnotationModel annotation = new RecordedMethods(step.type(), step.index()).step(step.guarded());
        return annotation != null
                && !annotation.values().getOrDefault("undo", "").equals("");
    }

    /**
     * Returns the annotation that makes a method a step, or null if the method is not a step. For an undo method,
     * returns an annotation without values.
     */
    public @Nullable AnnotationModel step(MethodModel method) {
        AnnotationModel step = declaredStep(method, declared);
        return step != null ? step : inheritedStep(method);
    }

    /** Returns whether a method is a workflow but not a step, so that its body is replayed. */
    public boolean isReplayed(MethodModel method) {
        return isWorkflow(method) && step(method) == null;
    }

    /** Returns whether a method is a workflow or a step, and not merely an undo method, whose result is dropped. */
    public boolean recordsResult(MethodModel method) {
        AnnotationModel step = step(method);
        return isWorkflow(method) || (step != null && step != UNDO);
    }

    /** Returns whether a step overrides another step that has the named undo method. */
    boolean inheritsUndo(MethodModel method, String undo) {
        AnnotationModel step = inheritedStep(method);
        return step != null && undo.equals(step.values().get("undo"));
    }

    /** Rejects an override that would lose a guarantee of the overridden method. */
    public void checkOverride(MethodModel method, Problems problems) {
        List<Inherited> overridden = overridden(method);
        for (Inherited each : overridden) {
            String loss = lostGuarantee(each, method, each == overridden.get(0));
            if (loss != null) {
                problems.error(annotationUse(method, each), "overrides " + each.display() + ", but " + loss);
                return;
            }
        }
    }

    /** Describes the guarantee that an override loses, with the remedy; null if it loses none. */
    private @Nullable String lostGuarantee(Inherited ancestor, MethodModel method, boolean nearest) {
        if (isWorkflow(ancestor.method) && !isWorkflow(method)) {
            return "would not be resumed; annotate it with @Workflow, too";
        }
        if (isWorkflow(ancestor.method)
                && !ancestor.method.keys().isEmpty()
                && method.keys().isEmpty()) {
            return "would start a new run for each call; repeat its @Key";
        }
        if (ancestor.step == null) {
            return null;
        }
        if (isAtomic(new Declarations(ancestor.owner, index), ancestor.method) && !isAtomic(declarations, method)) {
            return "would not commit with its record; annotate it with @Atomic or @Journaled, too";
        }
        Object undo = ancestor.step.values().getOrDefault("undo", "");
        AnnotationModel own = method.annotation(WorkflowMethods.STEP).orElse(null);
        boolean dropsUndo =
                nearest && own != null && !undo.equals("") && !own.values().containsKey("undo");
        return dropsUndo
                ? "would not be compensated; write undo = \"" + undo + "\", or undo = \"\" if that is intended"
                : null;
    }

    /** Rejects a class that implements an interface's step with an unrecorded method inherited from a superclass. */
    public void checkImplementations(Problems problems) {
        for (Inherited each : inherited) {
            if (each.owner.isInterface()) {
                checkImplementation(each, problems);
            }
        }
    }

    /** Checks the nearest method of this class or a superclass that implements an interface's recorded method. */
    private void checkImplementation(Inherited ancestor, Problems problems) {
        for (ClassModel owner : index.withSuperclasses(type)) {
            for (MethodModel each : owner.methods()) {
                if (overrides(owner, each, ancestor)) {
                    AnnotationModel step = new RecordedMethods(owner, index).step(each);
                    boolean recorded = isWorkflow(ancestor.method) ? isWorkflow(each) : step != null;
                    if (owner != type && !recorded && !each.has(Opcodes.ACC_ABSTRACT)) {
                        problems.error(
                                annotationUse(null, ancestor),
                                "implements " + ancestor.display() + " by a method of "
                                        + NestTraversal.simpleName(owner.name())
                                        + ", which is not recorded; override it here");
                    }
                    return;
                }
            }
        }
    }

    /** Returns the subject of an error, which names the ancestor's kind of annotation. */
    private AnnotationUse annotationUse(@Nullable MethodModel method, Inherited ancestor) {
        Optional<AnnotationModel> workflow = ancestor.method.annotation(WorkflowMethods.WORKFLOW);
        AnnotationModel stepWithoutValues = UNDO;
        AnnotationValues values = new AnnotationValues(
                workflow.isPresent() ? Workflow.class : Step.class, workflow.orElse(stepWithoutValues));
        return new AnnotationUse(type, method, null, values, index);
    }

    /**
     * Returns a method's own {@code @Step}; else {@link #UNDO} if it undoes one of the annotated methods; else null.
     */
    private static @Nullable AnnotationModel declaredStep(MethodModel method, List<MethodModel> annotated) {
        AnnotationModel own = method.annotation(WorkflowMethods.STEP).orElse(null);
        if (own != null) {
            return own;
        }
        for (MethodModel each : annotated) {
            if (WorkflowMethods.undoes(method, each)) {
                return UNDO;
            }
        }
        return null;
    }

    private @Nullable AnnotationModel inheritedStep(MethodModel method) {
        for (Inherited each : overridden(method)) {
            if (each.step != null) {
                return each.step;
            }
        }
        return null;
    }

    private List<Inherited> overridden(MethodModel method) {
        List<Inherited> found = new ArrayList<>();
        for (Inherited each : inherited) {
            if (overrides(type, method, each)) {
                found.add(each);
            }
        }
        return found;
    }

    /**
     * Returns whether a method overrides an inherited method: their parameters are equal, directly, through a bridge,
     * or once type arguments are substituted. Bridges alone are not enough: they may be in a superclass, and the code
     * of other classes is not read.
     */
    private boolean overrides(ClassModel owner, MethodModel method, Inherited ancestor) {
        if (!method.name().equals(ancestor.method.name()) || !isVirtual(method)) {
            return false;
        }
        Hierarchy hierarchy = new Hierarchy(type, index);
        return declarations.isImplementedBy(ancestor.method, method)
                || Arrays.equals(
                        hierarchy.inherited(owner, method).parameters(),
                        hierarchy.inherited(ancestor.owner, ancestor.method).parameters());
    }

    private boolean isVisible(ClassModel owner, MethodModel method) {
        return method.has(Opcodes.ACC_PUBLIC)
                || method.has(Opcodes.ACC_PROTECTED)
                || owner.packagePrefix().equals(type.packagePrefix());
    }

    private static boolean isVirtual(MethodModel method) {
        return (method.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC)) == 0;
    }

    static boolean isWorkflow(MethodModel method) {
        return method.annotation(WorkflowMethods.WORKFLOW).isPresent();
    }

    boolean isAtomic(MethodModel method) {
        return isAtomic(declarations, method);
    }

    private static boolean isAtomic(Declarations of, MethodModel method) {
        return of.find(method, AtomicCheck.ANNOTATION).isPresent()
                || of.find(method, JournaledCheck.ANNOTATION).isPresent();
    }
}
