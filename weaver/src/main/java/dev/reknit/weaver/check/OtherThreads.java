package dev.reknit.weaver.check;

import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.model.Application;
import java.util.Set;
import java.util.TreeSet;

/** Finds the calls of the JDK by which a method, with those that it calls in its nest, hands work to other threads. */
public final class OtherThreads {
    private OtherThreads() {}

    /** Returns a description of each such call. */
    public static Set<String> calls(AnnotationUse annotationUse) {
        Application application =
                Application.of(annotationUse.index(), annotationUse.type().name());
        Set<String> calls = new TreeSet<>();
        for (Handoff each : new Handoffs(annotationUse.index(), application)
                .in(NestTraversal.reached(annotationUse), _ -> true, /* needsOnlyMarks= */ false)) {
            if (each.isRunByJdk()) {
                calls.add(each.destination() + "(…)");
            }
        }
        return calls;
    }
}
