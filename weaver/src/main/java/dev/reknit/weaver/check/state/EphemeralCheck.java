package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.FieldModel;
import java.util.Objects;

/** Validates uses of {@link dev.reknit.Ephemeral}. */
public final class EphemeralCheck implements Check {
    @Override
    public void check(Subject subject, Problems problems) {
        FieldModel field = Objects.requireNonNull(subject.field());
        if (field.isStatic()) {
            problems.warning(
                    subject, "has no effect on a static field, which is not part of an object's state; remove it");
        }
    }
}
