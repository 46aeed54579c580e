package dev.reknit.weaver.select;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Finds the policies that an interface declares for its implementations, including generated clients. */
public final class InterfaceMethods {
    private InterfaceMethods() {}

    /** Returns the abstract methods that have call policies; none for a class or an annotation. */
    public static List<MethodPlan> of(ClassModel type, ClassIndex index) {
        List<MethodPlan> found = new ArrayList<>();
        if (!type.isInterface() || (type.access() & Opcodes.ACC_ANNOTATION) != 0) {
            return found;
        }
        Origins origins = new Origins(type, index);
        for (MethodModel method : type.methods()) {
            List<Applied> policies = new ArrayList<>();
            for (PolicyAnnotation each : PolicyAnnotation.values()) {
                Applied applied = method.has(Opcodes.ACC_ABSTRACT) && each.tier() == PolicyAnnotation.Tier.ATTEMPTS
                        ? origins.findDeclared(each, method)
                        : null;
                if (applied != null) {
                    policies.add(applied);
                }
            }
            if (!policies.isEmpty()) {
                found.add(new MethodPlan(method, policies));
            }
        }
        return found;
    }
}
