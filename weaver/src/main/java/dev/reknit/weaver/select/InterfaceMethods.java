package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;

/** Finds the policies that an interface declares for its implementations, including generated clients. */
public final class InterfaceMethods {
    private static final String REST_CLIENT = "Lorg/eclipse/microprofile/rest/client/inject/RegisterRestClient;";

    private InterfaceMethods() {}

    /** Warns once of the policies of a MicroProfile REST client. Its container generates a class that is not woven. */
    static List<Problem> warnings(ClassModel type, ClassIndex index) {
        List<MethodPlan> plans = type.annotation(REST_CLIENT).isPresent() ? of(type, index) : List.of();
        Problems problems = new Problems();
        if (!plans.isEmpty()) {
            problems.warning(
                    WeaveCode.REST_CLIENT_UNGUARDED,
                    new AnnotationUse(
                            type,
                            plans.get(0).method(),
                            null,
                            plans.get(0).applied().get(0).values(),
                            index),
                    "has no effect on the injected REST client, whose class is generated and not woven; move the"
                            + " interface's policies to a bean that calls it, or wrap the client in Guard.client");
        }
        return problems.all();
    }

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
