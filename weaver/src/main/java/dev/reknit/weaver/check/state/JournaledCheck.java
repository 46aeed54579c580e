package dev.reknit.weaver.check.state;

import dev.reknit.Journaled;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Display;
import dev.reknit.weaver.check.Lambdas;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Validates uses of {@link Journaled}. */
public final class JournaledCheck implements Check {
    public static final String ANNOTATION = "Ldev/reknit/Journaled;";

    private static final String CHECKPOINTED = "Ldev/reknit/Checkpointed;";

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        MethodModel method = annotationUse.guarded();
        if (!DurableCheck.isDurable(annotationUse)) {
            problems.error(
                    annotationUse,
                    "is on a method of a class that is not @Checkpointed at class level, so its objects"
                            + " are in no store; annotate the class");
        }
        if (method.isStatic()) {
            problems.error(
                    annotationUse, "is static, so there is no object that it changes; make it an instance method");
        }
        if (method.isAsynchronous()) {
            problems.error(
                    annotationUse,
                    "returns a stage: changes that it makes after the call has returned would not be in the journal;"
                            + " annotate a method that returns when the change is done");
        }
        if (annotationUse.annotation().number("version") < 1) {
            problems.error(
                    annotationUse,
                    "version",
                    annotationUse.annotation().number("version"),
                    "1 or more",
                    "is out of range");
        }
        checkNotCheckpointed(annotationUse, method, problems);
        if (annotationUse.annotation().flag("arguments")) {
            checkArguments(annotationUse, method, problems);
        }
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> {
            if (owner.equals("java/lang/Object") && name.equals("wait")) {
                problems.warning(
                        WeaveCode.JOURNALED_METHOD_WAITS,
                        annotationUse,
                        "calls wait(), and blocks the journaled calls on the object that could notify"
                                + " it; wait before, in a method that is not journaled");
            }
        });
        checkUniqueName(annotationUse, method, problems);
    }

    /**
     * Rejects {@code @Checkpointed} on a journaled method, because a journaled call is already rolled back for every
     * exception.
     */
    private static void checkNotCheckpointed(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        if (method.annotation(CHECKPOINTED).isPresent()) {
            problems.error(
                    annotationUse,
                    "cannot be combined with @Checkpointed on the method: a call that throws is rolled"
                            + " back, whatever it threw; remove @Checkpointed from the method");
        }
    }

    public static void checkArguments(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        Type[] parameters = method.parameters();
        for (int i = 0; i < parameters.length; i++) {
            String name = parameters[i].getSort() == Type.OBJECT ? parameters[i].getInternalName() : "";
            if (Lambdas.isTask(name)) {
                problems.error(
                        annotationUse,
                        "argument " + (i + 1) + " is a " + Display.dotted(name)
                                + ", which is code and cannot be saved; pass its data instead");
            }
        }
        StateWalk walk = StateWalk.saved(annotationUse.types());
        walk.arguments(method, "");
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.report(annotationUse, problems);
        }
    }

    /** Rejects a duplicate journal name. It is reported on the later method of a class, or on the subclass's method. */
    private static void checkUniqueName(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        String entry = entry(method, annotationUse.annotation());
        for (ClassModel type : annotationUse.hierarchy().classes()) {
            for (MethodModel each : type.methods()) {
                if (type == annotationUse.type() && each == method) {
                    break;
                }
                if (entry.equals(entry(each)) && !overrides(annotationUse, type, each)) {
                    problems.error(
                            annotationUse,
                            "name",
                            name(method, annotationUse.annotation()),
                            null,
                            "is also the name of " + type.simpleName() + "." + each.display()
                                    + " in the journal, with the same version;"
                                    + " give one of them another name");
                    return;
                }
            }
        }
    }

    /**
     * Returns whether the subject overrides a method of a superclass. The bridge for a generic method may be in any
     * class between the subject's class and that superclass.
     */
    private static boolean overrides(AnnotationUse annotationUse, ClassModel owner, MethodModel above) {
        return !above.has(Opcodes.ACC_PRIVATE)
                && annotationUse.hierarchy().classes().stream()
                        .takeWhile(each -> each != owner)
                        .anyMatch(each -> new Declarations(each, annotationUse.index())
                                .isImplementedBy(above, annotationUse.guarded()));
    }

    /** Returns the name and version of a method in the journal; empty for a bridge or an unannotated method. */
    private static String entry(MethodModel method) {
        Optional<AnnotationModel> own = method.annotation(ANNOTATION);
        return own.isEmpty() || method.has(Opcodes.ACC_BRIDGE)
                ? ""
                : entry(method, new AnnotationValues(Journaled.class, own.get()));
    }

    private static String entry(MethodModel method, AnnotationValues journaled) {
        return name(method, journaled) + " " + journaled.number("version");
    }

    private static String name(MethodModel method, AnnotationValues journaled) {
        return journaled.text("name").isEmpty() ? method.name() : journaled.text("name");
    }
}
