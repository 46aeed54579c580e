package dev.reknit.workflow.internal.execution;

import dev.reknit.RefusedCallException;
import dev.reknit.Step;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.GeneratedClasses;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Finds steps and undo methods in a class hierarchy. An override inherits {@link Step} only if its class is woven. */
public final class Overrides {
    private static final ClassValue<Map<Method, Method>> TARGETS = new ClassValue<>() {
        @Override
        protected Map<Method, Method> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private Overrides() {}

    /** Refuses a class that replaces an inherited step by a plain method, which each replay would repeat. */
    public static void check(Class<?> type) {
        for (Method each : methods(type).toList()) {
            Step step = AnnotationLookup.of(each).annotation(Step.class);
            if (step != null) {
                resolve(each, type);
                declaredUndo(each, step.undo()).ifPresent(undo -> resolve(undo, type));
            }
        }
    }

    /** Returns the method that a call of a step reaches in a class. Refuses an override that is not a step. */
    static Method resolve(Method step, Class<?> type) {
        Method target = TARGETS.get(type).computeIfAbsent(step, _ -> target(step, type));
        if (!target.equals(step)
                && !(isStep(target) && AnnotationLookup.of(target).isWoven())) {
            throw new RefusedCallException(target + " overrides a step or undo method, but is not woven as a @Step,"
                    + " so it would not be recorded. Weave its class with Reknit's build plugin or agent");
        }
        return target;
    }

    /** Returns the method that a virtual call reaches in a class, ignoring bridge methods and proxy classes. */
    public static Method target(Method method, Class<?> type) {
        return type == method.getDeclaringClass() || !isVirtual(method)
                ? method
                : methods(type)
                        .filter(each -> overrides(each, method, type) && !Modifier.isAbstract(each.getModifiers()))
                        .reduce(Overrides::moreSpecific)
                        .orElse(method);
    }

    /** Finds an undo method in the class of a step, or of a method that the step overrides. */
    public static Method findUndo(Method step, String name) {
        Class<?> type = step.getDeclaringClass();
        return Stream.concat(Stream.of(step), methods(type).filter(each -> overrides(step, each, type)))
                .flatMap(each -> declaredUndo(each, name).stream())
                .findFirst()
                .orElseThrow(() -> new RefusedCallException(step + " has no undo method " + name
                        + ". Declare it in the same class, with the same parameters and @Step"));
    }

    private static Optional<Method> declaredUndo(Method step, String name) {
        List<Class<?>> plain = List.of(step.getParameterTypes());
        List<Class<?>> withResult = new ArrayList<>(plain);
        withResult.add(Optional.class);
        List<Class<?>> withFlag = new ArrayList<>(plain);
        withFlag.add(boolean.class);
        return Stream.of(step.getDeclaringClass().getDeclaredMethods())
                .filter(each -> each.getName().equals(name)
                        && !each.isBridge()
                        && List.of(plain, withResult, withFlag).contains(List.of(each.getParameterTypes())))
                .filter(each -> isStep(each) || Modifier.isAbstract(each.getModifiers()))
                .max(Comparator.comparingInt(Method::getParameterCount));
    }

    private static boolean overrides(Method method, Method inherited, Class<?> type) {
        return method.getName().equals(inherited.getName())
                && isVirtual(method)
                && isVirtual(inherited)
                && ((inherited.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                        || method.getDeclaringClass()
                                .getPackageName()
                                .equals(inherited.getDeclaringClass().getPackageName()))
                && (Arrays.equals(method.getParameterTypes(), inherited.getParameterTypes())
                        || AnnotationLookup.parameters(method, type)
                                .equals(AnnotationLookup.parameters(inherited, type)));
    }

    private static Method moreSpecific(Method first, Method later) {
        return first.getDeclaringClass().isAssignableFrom(later.getDeclaringClass()) ? later : first;
    }

    /** Returns the methods that the source of a class and of its supertypes declares. */
    public static Stream<Method> methods(Class<?> type) {
        return supertypes(type)
                .distinct()
                .filter(each -> !GeneratedClasses.isContainerMade(each.getName(), each.isSynthetic()))
                .flatMap(each -> Stream.of(each.getDeclaredMethods()))
                .filter(each -> !each.isSynthetic() && !each.getName().startsWith("reknit$"));
    }

    /** Returns a class, then its superclasses, then their interfaces. */
    private static Stream<Class<?>> supertypes(Class<?> type) {
        Stream<Class<?>> direct =
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
        return Stream.concat(
                Stream.of(type), direct.filter(each -> each != Object.class).flatMap(Overrides::supertypes));
    }

    private static boolean isVirtual(Method method) {
        return (method.getModifiers() & (Modifier.STATIC | Modifier.PRIVATE)) == 0;
    }

    private static boolean isStep(Method method) {
        return AnnotationLookup.of(method).annotation(Step.class) != null;
    }
}
