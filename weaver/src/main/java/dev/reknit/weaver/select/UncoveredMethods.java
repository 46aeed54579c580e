package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Checks the call policies on a class, which cover the methods of that class and its subclasses, but no others. */
final class UncoveredMethods {
    private static final int MAX_LISTED = 5;

    private UncoveredMethods() {}

    /** Returns an error if the class's policies cover no method, or else a warning of the inherited methods. */
    static List<Problem> problems(ClassModel type, ClassIndex index, Origins origins) {
        Problems found = new Problems();
        // The annotation of an abstract class or an interface is meant for its subtypes.
        Applied policy = (type.access() & Opcodes.ACC_ABSTRACT) == 0 ? origins.findOwnCallPolicy() : null;
        // Scala copies the annotations of an object to a class of static forwarders, which has no constructor.
        if (policy == null
                || type.methods().stream().noneMatch(each -> each.name().equals("<init>"))) {
            return List.of();
        }
        AnnotationUse annotationUse = new AnnotationUse(type, null, null, policy.values(), index);
        List<String> inherited = InheritedChanges.uncovered(type, policy.guard().descriptor(), index);
        String listed = String.join(", ", inherited.subList(0, Math.min(inherited.size(), MAX_LISTED)))
                + (inherited.size() > MAX_LISTED ? " and others" : "");
        List<MethodModel> declared = type.methods().stream()
                .filter(each -> !each.isInitializer() && !each.has(Opcodes.ACC_SYNTHETIC))
                .toList();
        // A class without any method has none that runs unguarded. It may serve its subclasses, or a guard.
        boolean hasMethods = !declared.isEmpty() || !inherited.isEmpty();
        if (hasMethods && declared.stream().noneMatch(PolicyLookup::isCoveredByClass)) {
            String remedy = inherited.isEmpty()
                    ? "; annotate the methods, or make the class abstract"
                    : "; override " + listed + ", or annotate the superclass";
            found.error(
                    annotationUse,
                    "covers no method, since a class's annotation skips inherited, static and private ones" + remedy);
        } else if (!inherited.isEmpty()) {
            found.warning(
                    WeaveCode.ANNOTATION_NOT_APPLIED,
                    annotationUse,
                    "does not cover the inherited " + listed + "; override those that need it, or move the annotation"
                            + " to the methods");
        }
        return found.all();
    }
}
