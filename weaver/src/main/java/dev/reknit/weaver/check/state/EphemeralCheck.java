package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;

/** Validates uses of {@link dev.reknit.Ephemeral}. */
public final class EphemeralCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        FieldModel field = subject.field();
        if (field == null) {
            checkSuperclasses(subject, problems);
        } else if (field.isStatic()) {
            problems.warning(
                    subject, "has no effect on a static field, which is not part of an object's state; remove it");
        }
    }

    /** The code of a superclass that is woven as state would log the changes of its fields. */
    private static void checkSuperclasses(Subject subject, Problems problems) {
        Application application = Application.of(subject.index(), subject.type().name());
        for (ClassModel each : subject.index().withSuperclasses(subject.type())) {
            if (each != subject.type()
                    && application.weaves(each)
                    && each.fields().stream().anyMatch(State::has)) {
                problems.error(
                        subject,
                        "inherits state from " + each.binaryName()
                                + "; annotate that class too if its objects are never state, or else the fields that hold this one");
            }
        }
    }

    /** Rejects a state annotation in an ephemeral class. */
    public static void checkAbsent(Subject subject, Problems problems) {
        if (subject.index().ephemerals().includes(subject.type().name())) {
            problems.error(
                    subject,
                    "is in a class that @Ephemeral or reknit/ephemeral declares never to be state; remove that declaration from the class and its supertypes, or move the data to another class");
        }
    }
}
