package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.FailureLists;
import dev.reknit.weaver.check.Problems;
import java.time.temporal.ChronoUnit;
import java.util.Set;
import java.util.TreeSet;

/** Exposes an annotation's values to {@link UnreachedDurations}. */
public record PolicyValues(AnnotationUse at) implements UnreachedDurations.Values {
    @Override
    public String name() {
        return at.annotation().name();
    }

    @Override
    public long number(String attribute) {
        return at.annotation().number(attribute);
    }

    @Override
    public double real(String attribute) {
        return at.annotation().real(attribute);
    }

    @Override
    public ChronoUnit unit(String attribute) {
        return ChronoUnit.valueOf(at.annotation().constant(attribute));
    }

    @Override
    public boolean isForTimeouts(String on, String except) {
        return new FailureLists(at, new Problems(), on, except).mayApplyTo("dev/reknit/TimeoutException");
    }

    /** Warns of the other written attributes, because the value 0 of one attribute switches the policy off. */
    static void warnOfUnused(
            AnnotationUse annotationUse, Problems problems, String attribute, String meaning, String remedy) {
        Set<String> others =
                new TreeSet<>(annotationUse.annotation().written().values().keySet());
        others.remove(attribute);
        if (!others.isEmpty()) {
            String unused = ", so these have no effect: " + String.join(", ", others);
            problems.warning(annotationUse, attribute, 0, "means that " + meaning + unused + "; " + remedy);
        }
    }
}
