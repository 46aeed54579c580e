package dev.reknit.runtime.config;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * A method that keys may name.
 *
 * @param types the binary names that keys may use for its class: the receiver class, then its superclasses up to the
 *     declaring one
 * @param method its name
 * @param parameters the names of its parameter types with their parentheses, such as {@code (int,java.lang.String[])}
 * @hidden Internal; not part of the API.
 */
public record Target(List<String> types, String method, String parameters) {
    /** Returns the target of a method for a receiver class. */
    public static Target of(Method method, Class<?> bean) {
        List<String> types = new ArrayList<>();
        for (Class<?> each = bean; each != null && each != method.getDeclaringClass(); each = each.getSuperclass()) {
            types.add(each.getName());
        }
        types.add(method.getDeclaringClass().getName());
        return new Target(List.copyOf(types), method.getName(), parameters(method));
    }

    /** Returns the target of a guard, which keys name like a method without parameters. */
    public static Target ofGuard(Class<?> owner, String name) {
        return new Target(List.of(owner.getName()), name, "()");
    }

    /** Returns the target of a {@code @Redundant} field, which has no parameter list. */
    public static Target ofField(Class<?> owner, String name) {
        return new Target(List.of(owner.getName()), name, "");
    }

    static String parameters(Method method) {
        StringJoiner text = new StringJoiner(",", "(", ")");
        for (Class<?> each : method.getParameterTypes()) {
            text.add(each.getTypeName());
        }
        return text.toString();
    }

    /**
     * Returns the keys that may set an attribute, the most specific first.
     *
     * @param onClass whether the annotation is on the class; only then do the keys of the class apply
     */
    public List<String> keys(String policy, String attribute, boolean onClass) {
        String suffix = policy + "/" + attribute;
        List<String> keys = new ArrayList<>();
        ofMethod(suffix, keys);
        if (onClass) {
            ofClass(suffix, keys);
        }
        keys.add(suffix);
        return keys;
    }

    /** Returns the keys that may switch a policy on or off, in order of precedence. */
    List<String> switches(String policy, String configuration) {
        String policySwitch = policy + "/" + Key.ENABLED;
        List<String> keys = new ArrayList<>();
        ofMethod(policySwitch, keys);
        ofMethod(Key.ENABLED, keys);
        if (parameters.isEmpty() && !Policies.isQualifier(policy)) {
            return keys; // A pool also routes calls, so only a key that names the pool itself disables it.
        }
        ofClass(policySwitch, keys);
        ofClass(Key.ENABLED, keys);
        ofConfiguration(configuration, policySwitch, keys);
        ofConfiguration(configuration, Key.ENABLED, keys);
        keys.add(policySwitch);
        keys.add(Key.OWN_PREFIX + "/" + Key.ENABLED);
        if (!policy.equals("Fallback")) {
            keys.add(Key.NON_FALLBACK);
        }
        keys.add(Defaults.PREFIX + policySwitch);
        if (Policies.isQualifier(policy)) {
            // Qualifiers ignore general switches: a policy that is enabled as an exception to such a switch still needs
            // its qualifiers.
            for (int i = keys.size() - 1; i >= 0; i--) {
                if (!keys.get(i).endsWith(policySwitch)) {
                    keys.remove(i);
                }
            }
        }
        return keys;
    }

    /** Returns the keys that may set the order of the policies, in order of precedence. */
    List<String> orders(String configuration) {
        List<String> keys = new ArrayList<>();
        ofMethod(Key.ORDER, keys);
        ofClass(Key.ORDER, keys);
        ofConfiguration(configuration, Key.ORDER, keys);
        keys.add(Key.OWN_PREFIX + "/" + Key.ORDER);
        return keys;
    }

    /**
     * Returns the keys that may select the named configuration, the strongest first.
     *
     * @param annotated whether the method selects one itself, which a key of the class does not replace
     */
    public List<String> configurations(boolean annotated) {
        List<String> keys = new ArrayList<>();
        ofMethod(Key.CONFIGURATION, keys);
        if (!annotated) {
            ofClass(Key.CONFIGURATION, keys);
        }
        return keys;
    }

    private static void ofConfiguration(String name, String suffix, List<String> keys) {
        if (!name.isEmpty()) {
            keys.add(Defaults.CONFIGS + name + "/" + suffix);
        }
    }

    private void ofMethod(String suffix, List<String> keys) {
        for (String each : types) {
            keys.add(each + "/" + method + parameters + "/" + suffix);
            keys.add(each + "/" + method + "/" + suffix);
        }
    }

    private void ofClass(String suffix, List<String> keys) {
        for (String each : types) {
            keys.add(each + "/" + suffix);
        }
    }
}
