package dev.reknit.runtime;

import java.lang.invoke.CallSite;
import java.lang.invoke.ConstantCallSite;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Links the {@code invokedynamic} sites of a class that was woven after loading, and so has no fields for its gates.
 * All sites of a method share one constant, also with a {@link MethodGuard} of it.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class CallSites {
    private static final ClassValue<Map<String, Object>> CONSTANTS = new ClassValue<>() {
        @Override
        protected Map<String, Object> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private CallSites() {}

    /**
     * The bootstrap method for a gate.
     *
     * @param caller the woven class, with its access rights
     * @param method the method's name
     * @param type the type of the call site, whose result is a {@link Gate}
     * @param descriptor the method's descriptor
     * @param quiet not 0 if no policy needs to see a call that succeeds at once
     */
    public static CallSite gate(
            MethodHandles.Lookup caller, String method, MethodType type, String descriptor, int quiet) {
        return constant(
                caller, type, method + descriptor, () -> Gate.withoutSlots(caller, method, descriptor, quiet != 0));
    }

    /** Returns the gate of a method whose class has neither a field nor a call site for it. */
    static Gate sharedGate(MethodHandles.Lookup owner, String method, String descriptor) {
        GuardTarget target = new GuardTarget.Named(owner, method, descriptor, /* isWrapper= */ false);
        return (Gate) constant(
                owner.lookupClass(), Gate.class, method + descriptor, () -> Gate.create(target, PolicyChain.SLOTS));
    }

    /** Returns whether this class has created a gate for a method with a name. */
    static boolean hasGate(Class<?> owner, String method) {
        String prefix = Gate.class.getName() + ' ' + method + '(';
        return CONSTANTS.get(owner).keySet().stream().anyMatch(each -> each.startsWith(prefix));
    }

    /**
     * Returns a call site with a constant result.
     *
     * @param caller the class that has the call site
     * @param type the type of the call site, whose result is the constant's class
     * @param key distinguishes the constant from others of its class in the same caller
     * @param factory creates the constant for the first call site
     */
    public static CallSite constant(
            MethodHandles.Lookup caller, MethodType type, String key, Supplier<Object> factory) {
        Class<?> result = type.returnType();
        return new ConstantCallSite(
                MethodHandles.constant(result, constant(caller.lookupClass(), result, key, factory)));
    }

    private static Object constant(Class<?> owner, Class<?> type, String key, Supplier<Object> factory) {
        return CONSTANTS.get(owner).computeIfAbsent(type.getName() + ' ' + key, _ -> factory.get());
    }
}
