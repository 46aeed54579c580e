package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;

/** Validates uses of {@link dev.reknit.Ephemeral}. */
public final class EphemeralCheck implements Check {
    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        FieldModel field = annotationUse.field();
        if (field == null) {
            checkSuperclasses(annotationUse, problems);
        } else if (field.isStatic()) {
            problems.warning(
                    annotationUse,
                    "has no effect on a static field, which is not part of an object's state; remove it");
        }
    }

    /** The code of a superclass that is woven as state would log the changes of its fields. */
    private static void checkSuperclasses(AnnotationUse annotationUse, Problems problems) {
        Application application =
                Application.of(annotationUse.index(), annotationUse.type().name());
        for (ClassModel each : annotationUse.index().withSuperclasses(annotationUse.type())) {
            if (each != annotationUse.type()
                    && application.weaves(each)
                    && each.fields().stream().anyMatch(State::has)) {
                problems.error(
                        annotationUse,
                        "inherits state from " + each.binaryName()
                                + "; annotate that class too if its objects are never state, or else the fields that hold this one");
            }
        }
    }

    /** Rejects a state annotation in an ephemeral class. */
    public static void checkAbsent(AnnotationUse annotationUse, Problems problems) {
        if (annotationUse.index().ephemerals().includes(annotationUse.type().name())) {
            problems.error(
                    annotationUse,
                    "is in a class that @Ephemeral or reknit/ephemeral declares never to be state; remove that declaration from the class and its supertypes, or move the data to another class");
        }
    }
}
