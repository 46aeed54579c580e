package dev.reknit.runtime;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Avoids guarding a call twice when an override calls {@code super}. If the receiver's class overrides a method and has
 * the same policy on it, only the override applies that policy. Otherwise three attempts would become nine, and a
 * breaker would count each failure twice. Overrides in {@linkplain GeneratedClasses generated classes} do not count,
 * because they are not woven.
 *
 * <p>A call of {@code super.fetch()} from a method other than {@code fetch} is treated in the same way, because
 * distinguishing the two would slow down every call.
 */
final class SuperCalls {
    private static final int NEVER_OVERRIDDEN = Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL;

    private final Method method;
    private final Set<String> policiesOfOverrides = new HashSet<>();

    private SuperCalls(Method method) {
        this.method = method;
    }

    /**
     * Returns the names of the policies that overrides apply instead of the method.
     *
     * @param type the receiver class
     */
    static Set<String> leftToOverrides(Method method, Class<?> type) {
        if ((method.getModifiers() & NEVER_OVERRIDDEN) != 0) {
            return Set.of();
        }
        SuperCalls calls = new SuperCalls(method);
        try {
            calls.collect(type);
        } catch (LinkageError | RuntimeException unreadable) {
            return Set.of();
        }
        return calls.policiesOfOverrides;
    }

    private void collect(@Nullable Class<?> type) {
        Class<?> declaring = method.getDeclaringClass();
        if (type == null || type == declaring || !declaring.isAssignableFrom(type)) {
            return;
        }
        if (GeneratedClasses.bean(type) == type) {
            for (Method each : type.getDeclaredMethods()) {
                if (overrides(each) && isWoven(each)) {
                    policiesOfOverrides.addAll(PolicyFactories.namesOn(each));
                }
            }
        }
        collect(type.getSuperclass());
        for (Class<?> each : type.getInterfaces()) {
            collect(each);
        }
    }

    /** Returns whether an override is woven. An override in an unwoven class applies none of its annotations. */
    private static boolean isWoven(Method override) {
        Class<?> owner = override.getDeclaringClass();
        for (Method each : owner.getDeclaredMethods()) {
            if (each.getName().equals(GuardedMethod.BODY_PREFIX + override.getName())) {
                return true;
            }
        }
        return CallSites.hasGate(owner, override.getName());
    }

    /**
     * Returns whether a method overrides the guarded method. Bridge methods count, since they represent an override
     * with other types, and javac copies the annotations to them.
     */
    private boolean overrides(Method candidate) {
        return candidate.getName().equals(method.getName())
                && (candidate.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0
                && Arrays.equals(candidate.getParameterTypes(), method.getParameterTypes())
                && (isPublicOrProtected() || samePackage(candidate));
    }

    private boolean isPublicOrProtected() {
        return (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
    }

    private boolean samePackage(Method candidate) {
        Class<?> here = method.getDeclaringClass();
        Class<?> there = candidate.getDeclaringClass();
        return here.getClassLoader() == there.getClassLoader()
                && here.getPackageName().equals(there.getPackageName());
    }
}
