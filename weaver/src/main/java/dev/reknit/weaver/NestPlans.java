package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.PolicyAnnotation;
import dev.reknit.weaver.select.Rules;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingDecisions;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Answers the tracking analysis's questions about how a weaver would weave the classes of a nest. */
record NestPlans(Weaver weaver, Rules rules, ClassIndex index) implements TrackingDecisions.Plans {
    @Override
    public List<MethodModel> checkpointed(ClassModel type, byte[] classFile) {
        Rules.ForClass said =
                rules.mayConcern(classFile, index::read) ? rules.of(type, classFile) : Rules.ForClass.NOTHING;
        return type.methods().stream()
                .filter(each -> (each.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0)
                .filter(each -> isAnnotated(each) || isRuled(said, each))
                .toList();
    }

    @Override
    public boolean isDurable(ClassModel type) {
        return index.annotation(type, PolicyAnnotation.CHECKPOINTED.descriptor())
                .isPresent();
    }

    private static boolean isAnnotated(MethodModel method) {
        return method.annotation(PolicyAnnotation.CHECKPOINTED.descriptor()).isPresent()
                || method.annotation(PolicyAnnotation.JOURNALED.descriptor()).isPresent()
                || method.annotation(PolicyAnnotation.ATOMIC.descriptor()).isPresent();
    }

    private static boolean isRuled(Rules.ForClass said, MethodModel method) {
        return said.of(method).stream()
                .map(each -> each.annotation().descriptor())
                .anyMatch(each -> each.equals(PolicyAnnotation.CHECKPOINTED.descriptor())
                        || each.equals(PolicyAnnotation.JOURNALED.descriptor())
                        || each.equals(PolicyAnnotation.ATOMIC.descriptor()));
    }

    @Override
    public boolean isLeft(byte[] classFile) {
        return LeftToAspectJ.isWovenByIt(classFile);
    }

    @Override
    public void tryOut(ClassModel type, byte[] classFile, TrackedNest nest) {
        Weaver.rewrite(classFile, type, weaver.plan(type, classFile, index), nest, index);
    }
}
