package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.PolicyAnnotation;
import dev.reknit.weaver.select.Rules;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingDecisions;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Tells the tracking analysis how a weaver would weave the classes of a nest. */
record NestPlans(Weaver weaver, Rules rules, ClassIndex index) implements TrackingDecisions.Plans {
    @Override
    public List<MethodModel> checkpointed(ClassModel type, byte[] classFile) {
        Rules.ForClass said =
                rules.mayConcern(classFile, index::read) ? rules.of(type, classFile) : Rules.ForClass.NOTHING;
        List<MethodModel> found = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            boolean hasBody = (each.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0;
            if (hasBody && (isAnnotated(each) || isRuled(said, each))) {
                found.add(each);
            }
        }
        return found;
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
        for (Rules.Added each : said.of(method)) {
            String descriptor = each.annotation().descriptor();
            if (descriptor.equals(PolicyAnnotation.CHECKPOINTED.descriptor())
                    || descriptor.equals(PolicyAnnotation.JOURNALED.descriptor())
                    || descriptor.equals(PolicyAnnotation.ATOMIC.descriptor())) {
                return true;
            }
        }
        return false;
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
