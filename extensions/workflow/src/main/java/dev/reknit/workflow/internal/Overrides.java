package dev.reknit.workflow.internal;

import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.runtime.Declared;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;

/** Finds the overrides of steps and undo methods, which do not inherit {@link Step}. */
final class Overrides {
    private Overrides() {}

    /** Refuses a class that replaces an inherited step by a plain method, which each replay would repeat. */
    static void check(Class<?> type) {
        for (Class<?> parent = type.getSuperclass();
                parent != null && parent != Object.class;
                parent = parent.getSuperclass()) {
            for (Method each : parent.getDeclaredMethods()) {
                if (!each.isSynthetic() && !each.getName().startsWith("reknit$") && isStep(each)) {
                    resolve(each, type);
                }
            }
        }
    }

    /** Returns the method that a call of a step reaches in a class. Refuses one that is not a step. */
    static Method resolve(Method step, Class<?> type) {
        Class<?> owner = step.getDeclaringClass();
        if ((step.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) != 0) {
            return step;
        }
        boolean open = (step.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
        for (Class<?> each = type; each != null && each != owner; each = each.getSuperclass()) {
            if (open || each.getPackageName().equals(owner.getPackageName())) {
                for (Method method : each.getDeclaredMethods()) {
                    if (!method.isBridge()
                            && method.getName().equals(step.getName())
                            && Arrays.equals(method.getParameterTypes(), step.getParameterTypes())) {
                        return requireStep(method);
                    }
                }
            }
        }
        return step;
    }

    private static Method requireStep(Method override) {
        if (!isStep(override)) {
            throw new RefusedCallException(
                    override + " overrides a step or undo method, but would not be recorded. Annotate it with @Step");
        }
        return override;
    }

    private static boolean isStep(Method method) {
        return Declared.of(method).annotation(Step.class) != null;
    }
}
