package dev.reknit.weaver.check;

import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.model.Application;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the functions that a method, with those that it calls in its nest, may pass to other threads. */
public final class OtherThreads {
    private OtherThreads() {}

    /** Returns the functions that are not known to run in place. */
    public static List<Handoff> functions(AnnotationUse annotationUse) {
        Application application =
                Application.of(annotationUse.index(), annotationUse.type().name());
        return new Handoffs(annotationUse.index(), application)
                .in(NestTraversal.reached(annotationUse), _ -> true, /* needsOnlyMarks= */ false);
    }

    /** Returns a description of each call of the JDK that receives such a function as a task. */
    public static Set<String> calls(AnnotationUse annotationUse) {
        return functions(annotationUse).stream()
                .filter(Handoff::isRunByJdk)
                .map(each -> each.destination() + "(…)")
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
