package dev.reknit.runtime.journal.records;

import dev.reknit.Journaled;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.state.CheckpointGate;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The journaled methods of a class, including the inherited ones. Not modified once it is in use.
 *
 * <p>The journal identifies a method by its name and version. An overridden method can still be called through {@code
 * super}, so it needs a name of its own. {@link JournaledMethod} gives it one prefix {@code super.} for each method
 * that overrides it.
 */
public final class JournaledMethods {
    private final MethodHandles.Lookup lookup;
    private final Class<?> type;
    private final List<JournaledMethod> methods = new ArrayList<>();
    private final Map<String, JournaledMethod> byNameAndVersion = new HashMap<>();
    private final Map<Method, JournaledMethod> byMethod = new HashMap<>();

    private JournaledMethods(MethodHandles.Lookup lookup) {
        this.lookup = lookup;
        this.type = lookup.lookupClass();
    }

    /**
     * Finds the methods by reflection.
     *
     * @param lookup has full access to the class
     * @throws IllegalStateException if two methods have the same name and version, or one is inaccessible
     */
    public static JournaledMethods of(MethodHandles.Lookup lookup) {
        JournaledMethods found = new JournaledMethods(lookup);
        // Subclasses come first, so these two describe the classes below the current one.
        Map<String, Integer> countBySignature = new HashMap<>();
        Set<String> bridgeSignatures = new HashSet<>();
        for (Class<?> each = lookup.lookupClass(); each != null && each != Object.class; each = each.getSuperclass()) {
            for (Method method : sorted(each)) {
                int inSubclasses = countBySignature.merge(signature(method), 1, Integer::sum) - 1;
                int overridden = Modifier.isPrivate(method.getModifiers()) ? 0 : inSubclasses;
                found.add(method, overridden, bridgeSignatures.contains(signature(method)), lookup);
            }
            for (Method method : each.getDeclaredMethods()) {
                if (method.isBridge()) {
                    bridgeSignatures.add(signature(method));
                }
            }
        }
        return found;
    }

    /**
     * Adds a method that the runtime provides.
     *
     * @param method has the annotation and the parameters
     * @param call invokes it, with the object as its first argument
     */
    public JournaledMethods and(Method method, MethodHandle call) {
        JournaledMethod described =
                JournaledMethod.of(methods.size(), method, type, /* overridden= */ 0, call, /* added= */ true);
        byNameAndVersion.put(described.entry(), described);
        methods.add(described);
        byMethod.put(method, described);
        return this;
    }

    /** Returns the declared journaled methods, in an order that is the same in every process. */
    private static List<Method> sorted(Class<?> type) {
        List<Method> journaled = new ArrayList<>();
        for (Method each : type.getDeclaredMethods()) {
            if (each.isAnnotationPresent(Journaled.class) && !each.isBridge()) {
                journaled.add(each);
            }
        }
        journaled.sort((one, other) -> signature(one).compareTo(signature(other)));
        return journaled;
    }

    private static String signature(Method method) {
        return method.getName() + GuardedMethod.descriptor(method);
    }

    /**
     * Adds a method of the class or a superclass.
     *
     * @param overridden the number of journaled methods with the same signature that override it
     * @param bridged whether a method with other parameter types may override it, as for a generic method
     */
    private void add(Method method, int overridden, boolean bridged, MethodHandles.Lookup lookup) {
        MethodHandle call = handle(method, lookup);
        JournaledMethod described =
                JournaledMethod.of(methods.size(), method, type, overridden, call, /* added= */ false);
        // An override with other parameter types was not counted, but has taken the name. Count it now.
        for (int more = 1; bridged && byNameAndVersion.containsKey(described.entry()); more++) {
            described = JournaledMethod.of(methods.size(), method, type, overridden + more, call, /* added= */ false);
        }
        JournaledMethod other = byNameAndVersion.putIfAbsent(described.entry(), described);
        if (other != null) {
            throw new IllegalStateException(
                    "@Journaled methods " + other + " and " + described + " are both " + described.entry()
                            + " in the journal. Give one of them a name of its own: @Journaled(name = ...)");
        }
        methods.add(described);
        byMethod.put(method, described);
    }

    /**
     * Returns the method handle for replay. The handle calls exactly the method that wrote the entry. It bypasses
     * overrides, and also the policies, since they have already admitted the original call.
     */
    private static MethodHandle handle(Method method, MethodHandles.Lookup lookup) {
        try {
            Class<?> owner = method.getDeclaringClass();
            MethodHandles.Lookup ownerLookup =
                    owner == lookup.lookupClass() ? lookup : MethodHandles.privateLookupIn(owner, lookup);
            Method journaled = withoutPolicies(method);
            return Modifier.isAbstract(method.getModifiers())
                    ? ownerLookup.unreflect(method)
                    : ownerLookup.unreflectSpecial(journaled, owner);
        } catch (IllegalAccessException closed) {
            throw new IllegalStateException(
                    "@Journaled on " + method + ": cannot be called to replay the journal from "
                            + lookup.lookupClass().getName() + "; the package of the superclass is not open to it",
                    closed);
        }
    }

    /**
     * Returns the journaled part of a method. If the method also has policies, the weaver has moved that part into a
     * separate method.
     */
    private static Method withoutPolicies(Method method) {
        Class<?> owner = method.getDeclaringClass();
        Class<?>[] parameters = method.getParameterTypes();
        try {
            // A split method has its original body under the innermost prefix; otherwise this lookup throws. The
            // wrapper that journals that body has the body prefix.
            Method _ = owner.getDeclaredMethod(GuardedMethod.INNERMOST_PREFIX + method.getName(), parameters);
            return owner.getDeclaredMethod(GuardedMethod.BODY_PREFIX + method.getName(), parameters);
        } catch (NoSuchMethodException none) {
            return method;
        }
    }

    /**
     * Creates a gate whose scopes roll back several journaled calls at once. A gate belongs to a method, so this one
     * borrows the first journaled method, which must exist.
     */
    public CheckpointGate enclosingGate() {
        Method method = methods.get(0).method();
        try {
            Class<?> owner = method.getDeclaringClass();
            return CheckpointGate.ofAttempts(
                    owner == type ? lookup : MethodHandles.privateLookupIn(owner, lookup),
                    method.getName(),
                    signature(method).substring(method.getName().length()),
                    /* withArguments= */ false);
        } catch (IllegalAccessException checkedBefore) {
            throw new IllegalStateException(checkedBefore);
        }
    }

    /** Returns all methods, by their numbers. */
    List<JournaledMethod> all() {
        return methods;
    }

    /** Returns whether the class has no journaled method. */
    public boolean isEmpty() {
        return methods.isEmpty();
    }

    /** Returns the method that replays the entries of a name and version; null if there is none. */
    public @Nullable JournaledMethod find(String entry) {
        return byNameAndVersion.get(entry);
    }

    /**
     * Returns a method of the class or a superclass.
     *
     * @throws IllegalStateException if there is no such method
     */
    public JournaledMethod of(Class<?> owner, String name, String descriptor) {
        for (Map.Entry<Method, JournaledMethod> each : byMethod.entrySet()) {
            Method method = each.getKey();
            if (method.getDeclaringClass() == owner && signature(method).equals(name + descriptor)) {
                return each.getValue();
            }
        }
        throw new IllegalStateException(owner.getName() + " has no journaled method " + name + descriptor);
    }
}
