package dev.reknit.runtime.config;

import dev.reknit.Redundant;
import dev.reknit.runtime.internal.ClassFields;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the keys that name a class against its members and policies. The "method" of a key may also be a
 * {@link Redundant} field (a <i>pool</i>), or the name of a {@code Guard} that the class has created.
 */
final class KeyValidation {
    /** The class name of {@code Guard}. It is derived from this package, which may have been relocated. */
    private static final String GUARD =
            KeyValidation.class
                            .getPackageName()
                            .substring(0, KeyValidation.class.getPackageName().lastIndexOf('.') + 1) + "Guard";

    /** The types of Spring AI behind which a model has guards. */
    private static final Set<String> MODELS = Set.of(
            "org.springframework.ai.chat.model.ChatModel",
            "org.springframework.ai.chat.client.ChatClient",
            "dev.reknit.springai.ResilientChatModel");

    private KeyValidation() {}

    /**
     * Checks the class and member that a key names, if any. The class is not initialized.
     *
     * @throws IllegalArgumentException if there is no such class or method, or it lacks the policy
     */
    static void check(Key key, @Nullable ClassLoader loader, Policies policies) {
        if (key.type().isEmpty()) {
            return;
        }
        try {
            Class<?> type = Class.forName(key.type(), false, loader);
            if (!mayBeGuard(key, type)) {
                check(key, type, policies);
            }
        } catch (ClassNotFoundException missing) {
            throw new IllegalArgumentException("there is no class " + key.type(), missing);
        } catch (LinkageError unloadable) {
            // The error is reported when the plan of the method is built.
        }
    }

    /**
     * Returns whether a key may name a guard that does not exist yet: the class has or returns guards, and has no such
     * method. The key is checked again when the class is used.
     */
    private static boolean mayBeGuard(Key key, Class<?> type) {
        return !key.method().isEmpty()
                && Stream.<Class<?>>concat(
                                ClassFields.declaredBy(type).stream().map(Field::getType),
                                Stream.of(type.getDeclaredMethods()).map(Method::getReturnType))
                        .map(Class::getName)
                        .anyMatch(each -> each.equals(GUARD) || MODELS.contains(each))
                && Stream.of(type.getDeclaredMethods())
                        .noneMatch(each -> each.getName().equals(key.method()));
    }

    /**
     * Checks the member that a key names.
     *
     * @param type the class that it names
     * @throws IllegalArgumentException if there is no such method, or it lacks the policy
     */
    static void check(Key key, Class<?> type, Policies policies) {
        if (namesPool(key, type)) {
            return;
        }
        // The name of a guard may have parentheses, as those of Feign's methods do.
        Map<String, Set<String>> guards = GuardNames.of(type);
        Set<String> policiesOfGuard = guards.getOrDefault(key.method() + key.parameters(), guards.get(key.method()));
        if (policiesOfGuard != null) {
            checkGuard(key, type, policiesOfGuard);
            return;
        }
        List<Method> methods = matchingMethods(key, type, policies);
        if (requiresAnnotation(key)) {
            checkPolicy(key, type, methods, policies);
        }
    }

    private static boolean namesPool(Key key, Class<?> type) {
        if (key.mayNamePool()) {
            for (Field each : ClassFields.declaredBy(type)) {
                if (each.getName().equals(key.method()) && each.isAnnotationPresent(Redundant.class)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether a key names an annotation that must be in the code. Settings alone can supply a qualifier. */
    private static boolean requiresAnnotation(Key key) {
        return !key.policy().isEmpty() && !Policies.isQualifier(key.policy());
    }

    private static void checkGuard(Key key, Class<?> type, Set<String> policiesOfGuard) {
        if (requiresAnnotation(key) && !policiesOfGuard.contains(key.policy())) {
            throw new IllegalArgumentException("the guard " + type.getName() + "." + key.method() + " has no "
                    + key.policy() + "; it has: " + String.join(", ", new TreeSet<>(policiesOfGuard)));
        }
    }

    /**
     * Returns the methods that a key names, or all methods if it names only the class.
     *
     * @throws IllegalArgumentException if there are none
     */
    private static List<Method> matchingMethods(Key key, Class<?> type, Policies policies) {
        List<Method> methods = allMethods(type);
        List<Method> named = new ArrayList<>();
        List<Method> matching = new ArrayList<>();
        for (Method each : methods) {
            if (key.method().isEmpty() || key.method().equals(each.getName())) {
                named.add(each);
                if (key.parameters().isEmpty() || key.parameters().equals(Target.parameters(each))) {
                    matching.add(each);
                }
            }
        }
        if (named.isEmpty()) {
            throw new IllegalArgumentException(
                    type.getName() + " has no method " + key.method() + suggestion(key, methods, policies));
        }
        if (matching.isEmpty()) {
            throw new IllegalArgumentException(type.getName() + " has no method " + key.method() + key.parameters()
                    + "; it has: " + overloads(named));
        }
        return matching;
    }

    /** Returns the methods of a class and its superclasses, or of an interface and its superinterfaces. */
    private static List<Method> allMethods(Class<?> type) {
        List<Method> methods = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Method method : each.getDeclaredMethods()) {
                if (!method.isSynthetic()) {
                    methods.add(method);
                }
            }
        }
        if (type.isInterface()) {
            Stream.of(type.getMethods())
                    .filter(each -> each.getDeclaringClass() != type)
                    .forEach(methods::add);
        }
        return methods;
    }

    private static String suggestion(Key key, List<Method> methods, Policies policies) {
        Set<String> known = new TreeSet<>(policies.names());
        methods.stream()
                .map(Method::getName)
                .filter(each -> each.indexOf('$') < 0)
                .forEach(known::add);
        return Key.suggestion(key.method(), known);
    }

    private static String overloads(List<Method> methods) {
        Set<String> shown = new TreeSet<>();
        for (Method each : methods) {
            shown.add(each.getName() + Target.parameters(each));
        }
        return String.join(" ", shown);
    }

    /** Checks that the class, or one of the methods that a key names, has the annotation of the key's policy. */
    private static void checkPolicy(Key key, Class<?> type, List<Method> methods, Policies policies) {
        Class<? extends Annotation> annotation = policies.named(key.policy()).orElseThrow();
        boolean onClass = false;
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            onClass |= each.getDeclaredAnnotation(annotation) != null;
        }
        List<Method> annotated = new ArrayList<>();
        for (Method each : methods) {
            onClass |= policies.isOn(Policies.On.CLASS, each, annotation);
            if (policies.isOn(Policies.On.METHOD, each, annotation)) {
                annotated.add(each);
            }
        }
        // A key without a method sets attributes only of the class's annotation, but may switch those of its methods.
        boolean attributeOfClass = key.method().isEmpty() && !key.attribute().equals(Key.ENABLED);
        if (onClass || (!attributeOfClass && !annotated.isEmpty())) {
            return;
        }
        String name = "@" + annotation.getSimpleName();
        if (!key.method().isEmpty()) {
            throw new IllegalArgumentException(type.getName() + "." + key.method() + " has no " + name);
        }
        throw new IllegalArgumentException(type.getName() + " has no " + name
                + (annotated.isEmpty()
                        ? ""
                        : " at class level; configure each method instead: " + type.getName() + "/"
                                + annotated.get(0).getName() + "/" + key.policy() + "/" + key.attribute()));
    }
}
