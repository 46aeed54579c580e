package dev.reknit.runtime;

import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.annotation.Annotation;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The weaver's record of the call policies of a method. It comes from the {@link Guards} on the body, or from the
 * <i>values method</i>, which spares the JDK parsing annotations and generating their proxies. In Java, that method
 * would read
 *
 * <pre>{@code
 * private static Object[] reknit$values$1f3a9c() {
 *     return new Object[] {
 *         "fetch(I)V",
 *         new String[] {"Retry"}, new String[] {}, new String[] {},    // value, ofClass and explicit of Guards
 *         new String[] {"Retry"}, false,                               // onMethod and hasForeign
 *         Retry.class, new Object[] {"delay", 10L, "abortOn", new Class[] {Invalid.class}}
 *     };
 * }
 * }</pre>
 *
 * It returns null if the method or its class has further annotations that concern Reknit. Classes and enum constants
 * are constants of the code, so relocation and obfuscation rename them. Immutable.
 *
 * @param names see {@link Guards#value}, and likewise for the next three
 * @param values the policies and qualifiers by simple name; null if they must be read by reflection
 * @param onMethod the names of the values whose annotations are on the method itself
 * @param hasForeign whether the method may have an annotation that is not Reknit's
 */
record WovenPolicies(
        List<String> names,
        List<String> ofClass,
        List<String> lockFree,
        List<String> explicit,
        @Nullable Map<String, Annotation> values,
        List<String> onMethod,
        boolean hasForeign) {
    private static final int FIRST_ANNOTATION = 6;

    /** Reads the record by reflection; null if the method has none. */
    static @Nullable WovenPolicies on(Method body) {
        Guards guards = body.getAnnotation(Guards.class);
        return guards == null
                ? null
                : new WovenPolicies(
                        List.of(guards.value()),
                        List.of(guards.ofClass()),
                        List.of(guards.lockFree()),
                        List.of(guards.explicit()),
                        /* values= */ null,
                        /* onMethod= */ List.of(),
                        /* hasForeign= */ true);
    }

    /**
     * Calls the values method of a guarded method; null if the annotations must be read by reflection.
     *
     * @param descriptor as the weaver has seen it, before any relocation
     */
    static @Nullable WovenPolicies passedBy(MethodHandles.Lookup woven, String name, String descriptor) {
        // An image has parsed its annotations during its build, and an agent may have edited them.
        return SourceProbe.IN_NATIVE_IMAGE || hasAgent() ? null : read(woven, name, descriptor);
    }

    /** Like {@link #passedBy}, in any process. */
    static @Nullable WovenPolicies read(MethodHandles.Lookup woven, String name, String descriptor) {
        Object[] passed = call(woven, GuardedMethod.valuesName(name, descriptor));
        // Two methods whose signatures have the same hash share a name, which the first one takes.
        if (passed == null || !passed[0].equals(name + descriptor)) {
            return null;
        }
        Map<String, Annotation> values = new HashMap<>();
        for (int i = FIRST_ANNOTATION; i < passed.length; i += 2) {
            Class<? extends Annotation> type = ((Class<?>) passed[i]).asSubclass(Annotation.class);
            Object[] pairs = (Object[]) passed[i + 1];
            Map<String, Object> attributes = new HashMap<>();
            for (int j = 0; j < pairs.length; j += 2) {
                attributes.put((String) pairs[j], pairs[j + 1]);
            }
            values.put(type.getSimpleName(), SyntheticAnnotation.of(type, attributes));
        }
        return new WovenPolicies(
                List.of((String[]) passed[1]),
                List.of((String[]) passed[2]),
                /* lockFree= */ List.of(),
                List.of((String[]) passed[3]),
                values,
                List.of((String[]) passed[4]),
                (Boolean) passed[5]);
    }

    /** Returns whether the JVM has started an agent; only then has it loaded the package of its instrumentation. */
    @SuppressWarnings("deprecation") // No other method finds a package of the bootstrap loader.
    private static boolean hasAgent() {
        return Package.getPackage("sun.instrument") != null;
    }

    private static Object @Nullable [] call(MethodHandles.Lookup woven, String method) {
        try {
            // Unlike Method.invoke, a handle of this type generates no class.
            return (Object[]) woven.unreflect(woven.lookupClass().getDeclaredMethod(method))
                    .invokeExact();
        } catch (Exception | LinkageError unusable) {
            // A shrinker has removed the method, or a value is a class that is absent or inaccessible.
            return null;
        } catch (Throwable fatal) {
            throw Gate.undeclared(fatal);
        }
    }
}
