package dev.reknit.weaver.check.policy;

import dev.reknit.runtime.scope.Keys;
import dev.reknit.runtime.scope.TenantValues;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/** Validates the attributes {@code scope} and {@code name}, which several policies share. */
final class Scopes {
    private Scopes() {}

    /** Checks a policy that has both attributes. */
    static void checkNamed(AnnotationUse annotationUse, Problems problems) {
        String name = annotationUse.annotation().text("name");
        if (!name.equals(name.strip())) {
            problems.error(
                    annotationUse.declaration(),
                    "name",
                    name,
                    "a name without surrounding whitespace, or empty for none",
                    "begins or ends with whitespace, so it is easily mistaken for another");
        }
        checkScope(annotationUse, problems);
        if (annotationUse.annotation().constant("scope").equals("CLASS") && !name.isEmpty()) {
            problems.warning(
                    annotationUse.declaration(),
                    "scope",
                    annotationUse.annotation().value("scope"),
                    "has no effect with name = \"" + name
                            + "\", which is shared by all methods with that name; remove one of the two");
        }
    }

    static void checkTenantValues(AnnotationUse annotationUse, Problems problems) {
        String text = annotationUse.annotation().text("tenantValues");
        if (!text.isBlank() && TenantValues.tryParse(text) == null) {
            problems.error(annotationUse.declaration(), "tenantValues", text, TenantValues.ALLOWED, "is malformed");
        }
    }

    static void checkScope(AnnotationUse annotationUse, Problems problems) {
        AnnotationValues policy = annotationUse.annotation();
        MethodModel method = annotationUse.guarded();
        String scope = policy.constant("scope");
        int keys = method.keys().size();
        if (scope.equals("KEY") && keys != 1) {
            problems.error(
                    annotationUse,
                    "scope",
                    policy.value("scope"),
                    null,
                    keys == 0
                            ? "needs a key, and no parameter of " + method.display() + " is marked; mark one with @Key"
                            : "needs one key, and " + keys + " parameters of " + method.display()
                                    + " are marked; leave one @Key");
        }
        if (scope.equals("INSTANCE") && method.isStatic()) {
            problems.error(
                    annotationUse,
                    "scope",
                    policy.value("scope"),
                    "METHOD, CLASS, KEY, TENANT",
                    "needs an object, and " + method.display() + " is static");
        }
    }

    /** Checks the type of a key. A key shared across processes needs a string form; any other needs {@code equals}. */
    static void checkKeyType(AnnotationUse annotationUse, boolean acrossProcesses, Problems problems) {
        MethodModel method = annotationUse.guarded();
        if (!annotationUse.annotation().constant("scope").equals("KEY")
                || method.keys().size() != 1) {
            return;
        }
        Type type = method.parameters()[method.keys().get(0)];
        Object scope = annotationUse.annotation().value("scope");
        boolean array = type.getSort() == Type.ARRAY;
        ClassModel keyClass =
                type.getSort() != Type.OBJECT || type.getClassName().startsWith("java.")
                        ? null
                        : annotationUse
                                .index()
                                .find(type.getInternalName())
                                .filter(each -> !each.isInterface())
                                .orElse(null);
        if (acrossProcesses
                && (array
                        || (keyClass != null
                                && !"java/lang/Record".equals(keyClass.superName())
                                && !"java/lang/Enum".equals(keyClass.superName())))) {
            problems.error(
                    annotationUse,
                    "scope",
                    scope,
                    Keys.ALLOWED,
                    "cannot identify a key of type " + type.getClassName()
                            + " in other processes; pass an id as the key");
        } else if (array
                || (keyClass != null
                        && (keyClass.access() & Opcodes.ACC_ABSTRACT) == 0
                        && "java/lang/Object".equals(keyClass.superName())
                        && keyClass.method("equals", "(Ljava/lang/Object;)Z").isEmpty())) {
            problems.error(
                    annotationUse,
                    "scope",
                    scope,
                    null,
                    "gives each object its own limit, because " + type.getClassName()
                            + " has no equals method; pass an id as the key");
        }
    }
}
