package dev.reknit.weaver.select;

import dev.reknit.Retry;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Warns, once for each class, of an attribute of a composed annotation that is named like one of a retry in vain. */
final class UnprefixedAttributes {
    private UnprefixedAttributes() {}

    static List<Problem> warnings(ClassPlan plan, ClassIndex index) {
        ClassModel type = plan.type();
        if ((type.access() & Opcodes.ACC_ANNOTATION) != 0) {
            return List.of();
        }
        // The methods of a client interface have no plan, because a proxy guards them.
        if (!type.isInterface()
                && plan.methods().stream().allMatch(each -> each.applied(PolicyAnnotation.RETRY) == null)) {
            return List.of();
        }
        Declarations declarations = new Declarations(type, index);
        Problems problems = new Problems();
        Set<String> reported = new HashSet<>();
        for (MethodModel method : type.methods()) {
            Declarations.Found found =
                    declarations.find(method, Type.getDescriptor(Retry.class)).orElse(null);
            if (found == null) {
                continue;
            }
            declarations.unprefixed(found).forEach((attribute, needed) -> {
                if (reported.add(attribute)) {
                    problems.warning(
                            WeaveCode.COMPOSED_ATTRIBUTE_IGNORED,
                            new AnnotationUse(
                                    type, method, null, new AnnotationValues(Retry.class, found.annotation()), index),
                            "takes no value from " + attribute + "; if it should, name that attribute " + needed);
                }
            });
        }
        return problems.all();
    }
}
