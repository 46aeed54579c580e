package dev.reknit.weaver.check.state;

import dev.reknit.Ephemeral;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;

/**
 * Validates uses of {@link dev.reknit.Checkpointed}. On a class, the annotation makes its objects durable, and is
 * checked once for the class and once for each method that it covers. On a method, it only rolls back failed calls.
 */
public final class CheckpointedCheck implements Check {
    /** The attributes that configure durable objects rather than individual calls. */
    private static final List<String> OBJECT_ATTRIBUTES = List.of(
            "name",
            "store",
            "every",
            "interval",
            "intervalUnit",
            "keep",
            "recover",
            "recoverFinals",
            "initializeAddedFields",
            "journal",
            "onDivergence");

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        if (annotationUse.method() == null) {
            new DurableCheck(annotationUse, problems).check();
            StateWalk walk = StateWalk.saved(annotationUse.types());
            walk.object(annotationUse.type());
            checkState(annotationUse, problems, walk);
        } else {
            checkMethod(annotationUse, annotationUse.method(), problems);
        }
    }

    private static void checkMethod(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        FailureLists failures = new FailureLists(annotationUse, problems, "restoreOn", "skipOn");
        failures.checkNotEmpty();
        failures.checkContradictions();
        failures.checkOccurrence(List.of(method));
        // Whether the annotation is not declared on the method itself; usually, it is on the class.
        boolean ofClass = annotationUse.declaration() != annotationUse;
        if (method.isStatic()) {
            problems.error(
                    annotationUse,
                    "is static, so there is no object whose state could be restored; make it an instance"
                            + " method, or remove the annotation");
        }
        if (method.isAsynchronous()) {
            problems.error(
                    annotationUse,
                    "returns a stage: others could change the state before it completes, and"
                            + " restoring would undo their changes; "
                            + (ofClass
                                    ? "move it to another class, which calls this one when the change is due"
                                    : "annotate a method that returns when the change is done"));
        }
        if (ofClass) {
            annotationUse
                    .index()
                    .annotation(
                            annotationUse.type(),
                            annotationUse.annotation().written().descriptor())
                    .ifPresent(each -> rejectObjectAttributes(
                            annotationUse, each.annotation().values(), problems));
            checkJournal(annotationUse, method, problems);
        } else {
            checkMethodAnnotation(annotationUse, method, problems);
        }
    }

    private static void checkMethodAnnotation(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        boolean arguments = annotationUse.annotation().flag("arguments");
        if (arguments && method.parameters().length == 0) {
            problems.warning(
                    annotationUse,
                    "arguments",
                    true,
                    "has no effect, since " + method.display() + " has no parameters; remove it");
        }
        rejectObjectAttributes(annotationUse, Map.of(), problems);
        if (annotationUse.annotation().flag("readOnly")) {
            checkReadOnly(annotationUse, problems);
        }
        StateWalk walk = StateWalk.captured(annotationUse.types());
        if (arguments) {
            walk.arguments(method, ", or leave arguments = false");
        }
        if (!method.isStatic()) {
            walk.object(annotationUse.type());
        }
        checkState(annotationUse, problems, walk);
    }

    private static void checkReadOnly(AnnotationUse annotationUse, Problems problems) {
        String descriptor = annotationUse.annotation().written().descriptor();
        if (annotationUse.index().annotation(annotationUse.type(), descriptor).isEmpty()) {
            problems.error(
                    annotationUse,
                    "readOnly",
                    true,
                    "false",
                    "applies only to the methods of a durable class; put @Checkpointed on the class, or remove it");
        }
    }

    /**
     * Rejects an attribute that configures durable objects if a method's annotation or a rule sets it to a value other
     * than the class's value.
     */
    private static void rejectObjectAttributes(
            AnnotationUse annotationUse, Map<String, Object> ofClass, Problems problems) {
        for (String each : OBJECT_ATTRIBUTES) {
            if (annotationUse.annotation().isWritten(each)
                    && !annotationUse.annotation().value(each).equals(ofClass.get(each))) {
                problems.error(
                        annotationUse,
                        each,
                        annotationUse.annotation().value(each),
                        "restoreOn, skipOn, arguments",
                        "applies to objects, not to calls; move it to the annotation of the class, or remove it");
            }
        }
    }

    /**
     * Warns if a class has journaled methods and an unjournaled method writes its state, because those changes get no
     * journal record of their own.
     */
    private static void checkJournal(AnnotationUse annotationUse, MethodModel method, Problems problems) {
        boolean isJournaledOrAtomic =
                method.annotation(JournaledCheck.ANNOTATION).isPresent()
                        || method.annotation(AtomicCheck.ANNOTATION).isPresent();
        if (isJournaledOrAtomic || !hasJournaledMethods(annotationUse)) {
            return;
        }
        Set<String> written = State.written(annotationUse.type(), method);
        if (!written.isEmpty()) {
            problems.warning(
                    WeaveCode.WRITE_NOT_JOURNALED,
                    annotationUse,
                    "writes " + String.join(", ", written)
                            + ", and is not @Journaled as others are: its changes become durable only with the"
                            + " next journaled call or checkpoint; annotate it, too");
        }
    }

    private static boolean hasJournaledMethods(AnnotationUse annotationUse) {
        return annotationUse.hierarchy().classes().stream()
                .flatMap(each -> each.methods().stream())
                .anyMatch(each -> each.annotation(JournaledCheck.ANNOTATION).isPresent());
    }

    private static void checkState(AnnotationUse annotationUse, Problems problems, StateWalk walk) {
        for (StateWalk.Obstacle each : walk.obstacles()) {
            each.report(annotationUse, problems);
        }
        checkEphemeralFields(annotationUse, problems);
    }

    private static void checkEphemeralFields(AnnotationUse annotationUse, Problems problems) {
        for (FieldModel field : annotationUse.type().fields()) {
            Optional<AnnotationModel> mark = field.annotation(Type.getDescriptor(Ephemeral.class));
            if (mark.isPresent()) {
                AnnotationValues ephemeral = new AnnotationValues(Ephemeral.class, mark.get());
                AnnotationUse marked =
                        new AnnotationUse(annotationUse.type(), null, field, ephemeral, annotationUse.index());
                if (Shape.fits(marked, problems)) {
                    new EphemeralCheck().check(marked, problems);
                }
            }
        }
    }
}
