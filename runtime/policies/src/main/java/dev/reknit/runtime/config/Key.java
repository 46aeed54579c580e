package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.MaxAttempts;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A parsed key, from the full form {@code com.acme.Foo/bar(int,java.lang.String)/Retry/maxRetries} down to
 * {@code Retry/maxRetries}. Omitted parts are empty. A default ({@code reknit/defaults/Retry/maxRetries}), a key of a
 * named configuration ({@code reknit/configs/<name>/Retry/maxRetries}) and a setting that is imported from another
 * library have no class or method, since they may concern any.
 *
 * @param type the binary name of a class
 * @param method the name of a method
 * @param parameters its parameter types with their parentheses
 * @param policy the simple name of an annotation
 * @param attribute an attribute or option of the policy; or {@link #ENABLED}, {@link #ORDER} or
 *     {@link #CONFIGURATION}; or {@code reknit.store.} for all keys of storage; or else the whole text of a fixed
 *     key, such as {@code reknit/config/poll}
 * @hidden Internal; not part of the API.
 */
public record Key(String type, String method, String parameters, String policy, String attribute) {
    /** The attribute that switches on or off one policy, or all policies of a method, a class or the application. */
    public static final String ENABLED = "enabled";

    /** The policies of a method, outermost first. */
    public static final String ORDER = "order";

    /** Selects the named configuration of a method or class. */
    public static final String CONFIGURATION = "configuration";

    /** The prefix of keys for the whole application, as in {@code reknit/enabled}. */
    static final String OWN_PREFIX = "reknit";

    /** MicroProfile's switch for all policies but {@code Fallback}. */
    static final String NON_FALLBACK = SourceProbe.NON_FALLBACK;

    /** The interval at which the file in the working directory is polled. */
    static final String POLL = "reknit/config/poll";

    /** The prefix of {@code reknit.store.<name>.<property>}. The property is validated when the store opens. */
    static final String STORE = SourceProbe.STORE;

    /** The index of the policy in {@code reknit/imported/<name>/Policy/attribute}, a setting of another library. */
    private static final int IMPORTED_POLICY = 3;

    private static final String DEFAULTS_SYNTAX =
            Defaults.PREFIX + "Policy/attribute, " + Defaults.CONFIGS + "<name>/Policy/attribute";

    /** The attributes that a key may name without a policy, as in {@code com.acme.Foo/order}. */
    private static final List<String> WITHOUT_POLICY = List.of(ENABLED, ORDER, CONFIGURATION);

    /** The fixed keys that apply to the whole application. */
    private static final List<String> OWN =
            List.of(OWN_PREFIX + "/" + ENABLED, OWN_PREFIX + "/" + ORDER, POLL, NON_FALLBACK, Compatibility.KEY);

    /** The keys that are read before any configuration, and so work only as system properties. */
    private static final Set<String> OF_PROCESS = Set.of(
            "reknit/jmx/enabled",
            "reknit/metrics/exact",
            "reknit/rollbackScope",
            "reknit/telemetry",
            "reknit/threads/max",
            "reknit/trainingRun",
            "reknit/verify");

    /**
     * Parses a key, without checking that its class and method exist.
     *
     * @throws IllegalArgumentException if it can have no effect; the message says why, and suggests a spelling
     */
    public static Key parse(String text, Policies policies) {
        // First the keys that name no policy: the fixed keys, and those of storage.
        if (OWN.contains(text)) {
            // reknit/enabled and reknit/order keep only their attribute, and the other fixed keys their whole text.
            return withAttributeOnly(WITHOUT_POLICY.contains(lastPart(text)) ? lastPart(text) : text);
        }
        if (text.startsWith(STORE)) {
            return ofStore(text);
        }
        if (SourceProbe.isStorageKey(text)) {
            return withAttributeOnly(STORE);
        }
        if (SourceProbe.isDeclaration(text)) {
            throw new IllegalArgumentException(
                    "works only in a reknit.properties on the class path, which the weaver reads too; move it to src/main/resources");
        }
        if (OF_PROCESS.contains(text)) {
            throw new IllegalArgumentException("works only as a system property; start Java with -D" + text + "=…");
        }
        // A key that counts attempts is parsed as that of maxRetries.
        String[] parts = MaxAttempts.asRetries(text).split("/", -1);
        boolean hasConfigurationName = text.startsWith(Defaults.CONFIGS) || text.startsWith(Compatibility.IMPORTED);
        if (isImportedOption(text, parts)) {
            return of("", "", parts[IMPORTED_POLICY], lastPart(text));
        }
        if (hasConfigurationName || text.startsWith(Defaults.PREFIX)) {
            return ofDefaults(parts, hasConfigurationName, policies);
        }
        if (parts[0].equals(OWN_PREFIX)) {
            // All valid keys with this prefix were handled above.
            List<String> known =
                    Stream.concat(OWN.stream(), OF_PROCESS.stream()).toList();
            throw new IllegalArgumentException("not a key" + suggestion(text, known) + "; allowed: "
                    + String.join(", ", OWN) + ", " + DEFAULTS_SYNTAX);
        }
        return ofOverride(text, parts, policies);
    }

    /**
     * Returns whether a key is an imported setting that names an option of a policy. An option is not an attribute of
     * the policy's annotation.
     */
    private static boolean isImportedOption(String text, String[] parts) {
        return text.startsWith(Compatibility.IMPORTED)
                && parts.length == IMPORTED_POLICY + 2
                && PolicyOptions.of(parts[IMPORTED_POLICY]).stream()
                        .anyMatch(each -> each.name().equals(lastPart(text)));
    }

    /** Parses {@code [class/[method/]]Policy/attribute}, or {@code class/[method/]attribute} without a policy. */
    private static Key ofOverride(String text, String[] parts, Policies policies) {
        if (parts.length < 2 || parts.length > 4 || hasBlank(parts)) {
            throw new IllegalArgumentException(
                    "not a key" + suggestion(text, OWN)
                            + "; allowed: Policy/attribute, com.acme.Foo/Policy/attribute, com.acme.Foo/method/Policy/attribute");
        }
        String attribute = parts[parts.length - 1];
        String beforeAttribute = parts[parts.length - 2];
        String type = parts.length > 2 ? parts[0] : "";
        boolean hasAllParts = parts.length == 4; // class/method/Policy/attribute
        boolean namesNoPolicy = !policies.has(beforeAttribute)
                && WITHOUT_POLICY.contains(attribute)
                && !hasAllParts
                && isClassOrMethod(beforeAttribute, type, policies);
        if (namesNoPolicy) {
            // The part before the attribute is the class in class/attribute, and the method in class/method/attribute.
            return type.isEmpty()
                    ? new Key(beforeAttribute, "", "", "", attribute)
                    : of(type, beforeAttribute, "", attribute);
        }
        return of(
                type,
                hasAllParts ? parts[1] : "",
                checkedPolicy(beforeAttribute, policies),
                checkedAttribute(beforeAttribute, attribute, policies));
    }

    /** Parses a default or a key of a named configuration. Either may concern any method. */
    private static Key ofDefaults(String[] parts, boolean hasConfigurationName, Policies policies) {
        String attribute = parts[parts.length - 1];
        String beforeAttribute = parts[parts.length - 2];
        if (!hasBlank(parts)) {
            // reknit/defaults/Policy/attribute, or reknit/configs/<name>/Policy/attribute
            if (parts.length == (hasConfigurationName ? 5 : 4)) {
                return of(
                        "",
                        "",
                        checkedPolicy(beforeAttribute, policies),
                        checkedAttribute(beforeAttribute, attribute, policies));
            }
            // reknit/configs/<name>/enabled, or reknit/configs/<name>/order
            if (hasConfigurationName && parts.length == 4 && (attribute.equals(ENABLED) || attribute.equals(ORDER))) {
                return withAttributeOnly(attribute);
            }
        }
        throw new IllegalArgumentException("not a key; allowed: " + DEFAULTS_SYNTAX);
    }

    private static boolean hasBlank(String[] parts) {
        for (String each : parts) {
            if (each.isBlank()) {
                return true;
            }
        }
        return false;
    }

    private static Key ofStore(String text) {
        int dot = text.lastIndexOf('.');
        if (dot <= STORE.length() || dot == text.length() - 1) {
            throw new IllegalArgumentException("not a key of a store; allowed: " + STORE + "<name>.<setting>, such as "
                    + STORE + "default.folder");
        }
        return withAttributeOnly(STORE);
    }

    /** Returns a key that names no class, method or policy. */
    private static Key withAttributeOnly(String attribute) {
        return new Key("", "", "", "", attribute);
    }

    /** Returns a key whose method may be followed by its parameter list. */
    private static Key of(String type, String method, String policy, String attribute) {
        int open = method.indexOf('(');
        return open < 0
                ? new Key(type, method, "", policy, attribute)
                : new Key(type, method.substring(0, open), method.substring(open), policy, attribute);
    }

    /**
     * Returns whether the name that precedes one of the {@link #WITHOUT_POLICY} attributes is a class or method, rather
     * than a misspelled policy.
     */
    private static boolean isClassOrMethod(String name, String type, Policies policies) {
        return !type.isEmpty()
                || name.indexOf('.') >= 0
                || Spelling.nearest(name, policies.names().stream()).isEmpty();
    }

    /** Returns the name of a policy, or throws if there is no such policy. */
    private static String checkedPolicy(String policy, Policies policies) {
        if (policies.has(policy)) {
            return policy;
        }
        throw new IllegalArgumentException(
                "there is no policy " + policy + suggestionOrList("; policies: ", policy, policies.names()));
    }

    /** Returns the name of an attribute, or throws unless it is {@link #ENABLED}, an attribute or a boolean option. */
    private static String checkedAttribute(String policy, String attribute, Policies policies) {
        Class<? extends Annotation> annotation = policies.named(policy).orElseThrow();
        if (attribute.equals(ENABLED)
                || Policies.attribute(annotation, attribute).isPresent()) {
            return attribute;
        }
        List<String> flags = PolicyOptions.flags(policy);
        if (flags.contains(attribute)) {
            return attribute;
        }
        List<String> known = Stream.concat(
                        Stream.concat(Stream.of(ENABLED), flags.stream()),
                        Stream.of(annotation.getDeclaredMethods()).map(Method::getName))
                .sorted()
                .toList();
        throw new IllegalArgumentException(
                "there is no " + attribute + " in " + policy + suggestionOrList("; attributes: ", attribute, known));
    }

    /** Returns a spelling suggestion, or else a list of all known names. */
    static String suggestionOrList(String introduction, String wrong, Collection<String> known) {
        String question = suggestion(wrong, known);
        return question.isEmpty() ? introduction + String.join(", ", known) : question;
    }

    /** Returns a spelling suggestion; empty if no known name is close. */
    static String suggestion(String wrong, Collection<String> known) {
        return Spelling.nearest(wrong, known.stream())
                .map(each -> ", was " + each + " meant?")
                .orElse("");
    }

    private static String lastPart(String text) {
        return text.substring(text.lastIndexOf('/') + 1);
    }

    /** Returns whether a system property is meant as a key, such as one that ends with a policy and an attribute. */
    static boolean isLike(String text, Policies policies) {
        String[] parts = text.split("/", -1);
        if (OF_PROCESS.contains(text)) {
            return false;
        }
        if (text.equals(NON_FALLBACK) || parts[0].equals(OWN_PREFIX) || SourceProbe.isStorageKey(text)) {
            return true;
        }
        // [class/[method/]]Policy/attribute
        if (parts.length >= 2 && parts.length <= 4 && policies.has(parts[parts.length - 2])) {
            return true;
        }
        // class/[method/]attribute, without a policy
        return (parts.length == 2 || parts.length == 3)
                && WITHOUT_POLICY.contains(parts[parts.length - 1])
                && isLikeClass(parts[0]);
    }

    /** Returns whether a name looks like a class name: it has a package, or begins with a capital letter. */
    private static boolean isLikeClass(String name) {
        return name.indexOf('.') > 0 || (!name.isEmpty() && Character.isUpperCase(name.charAt(0)));
    }

    /** Returns whether the key may affect a method. Keys of storage affect none. */
    boolean concerns(Target target) {
        return !attribute.equals(STORE)
                && (type.isEmpty() || target.types().contains(type))
                && (method.isEmpty() || namesMethodOf(target));
    }

    private boolean namesMethodOf(Target target) {
        // The first case is a key without parameters, or one of a guard whose name has parentheses.
        return (method + parameters).equals(target.method())
                || (method.equals(target.method()) && parameters.equals(target.parameters()));
    }

    /** Returns whether this key would be valid if its method were a {@code @Redundant} field. */
    public boolean mayNamePool() {
        return parameters.isEmpty() && (policy.isEmpty() || policy.equals("Redundant") || Policies.isQualifier(policy));
    }
}
