package dev.reknit.weaver.check.state;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Check;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassModel;
import net.bytebuddy.jar.asm.Opcodes;

/** Validates uses of {@link dev.reknit.OwnsState}. */
public final class OwnsStateCheck implements Check {
    /** The descriptor of the annotation. */
    public static final String ANNOTATION = "Ldev/reknit/OwnsState;";

    @Override
    public void check(AnnotationUse annotationUse, Problems problems) {
        if (annotationUse.type().isInterface()) {
            problems.error(
                    annotationUse, "is not inherited from an interface; annotate the class that holds the state");
        }
    }

    /** Checks a class that declares no method with a state policy. An abstract class may leave those to subclasses. */
    public static void checkWithoutOwnCalls(AnnotationUse annotationUse, Problems problems) {
        ClassModel type = annotationUse.type();
        boolean hasCalls = annotationUse.index().withSuperclasses(type).stream()
                .anyMatch(each -> each.annotation("Ldev/reknit/Checkpointed;").isPresent()
                        || each.methods().stream()
                                .anyMatch(method -> !method.isStatic() && StateWrites.isAnnotated(method)));
        if (!hasCalls && (type.access() & Opcodes.ACC_ABSTRACT) == 0) {
            problems.warning(
                    annotationUse,
                    "has no effect on a class without a @Checkpointed, @Journaled or @Atomic method; annotate the"
                            + " methods that change its state, or move @OwnsState to the class that has such methods");
        }
    }
}
