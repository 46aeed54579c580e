package dev.reknit.spring.internal.check;

import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.spring.internal.advice.GuardedInvocation;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.springframework.beans.BeansException;

/** Finds the methods with policies that the class of a bean declares or inherits. */
final class BeanMethods {
    private BeanMethods() {}

    /**
     * Runs an action for each method with policies. Skips a method whose policies cannot be created at startup; its
     * first call logs any problem.
     */
    static void forEach(Class<?> bean, Consumer<GuardedMethod> action) {
        for (Class<?> owner = bean;
                owner != null && ApplicationClasses.isOfApplication(owner);
                owner = owner.getSuperclass()) {
            visit(owner, action);
        }
    }

    private static void visit(Class<?> owner, Consumer<GuardedMethod> action) {
        Method[] methods;
        try {
            methods = owner.isInterface() ? owner.getMethods() : owner.getDeclaredMethods();
        } catch (LinkageError missingOptionalType) {
            return;
        }
        for (Method each : methods) {
            try {
                if (!each.isSynthetic()
                        && !each.getName().startsWith(GuardedMethod.BODY_PREFIX)
                        && AnnotationLookup.of(each, owner).hasPolicies()) {
                    action.accept(GuardedInvocation.find(owner, each));
                }
            } catch (LinkageError | IllegalStateException | BeansException notYet) {
                // For example, the method has a request-scoped fallback handler.
            }
        }
    }
}
