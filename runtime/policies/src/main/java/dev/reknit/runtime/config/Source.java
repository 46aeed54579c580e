package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.SourceProbe;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of one source of settings. */
interface Source {
    /** Returns the setting for a key, or null. */
    @Nullable
    Setting find(String key);

    /** Returns each setting whose key is known. That excludes environment variables. */
    Iterable<Setting> settings();

    boolean isEmpty();

    /** Returns whether any key begins with a prefix. */
    boolean hasPrefix(String prefix);

    /** Returns false only if no key contains a word, such as the name of a policy. */
    default boolean mayMention(String word) {
        return true;
    }

    /** Returns a source with the given settings. If several settings have the same key, the last one wins. */
    static Source of(List<Setting> settings) {
        Map<String, Setting> byKey = new LinkedHashMap<>();
        for (Setting each : settings) {
            byKey.put(each.key(), each);
        }
        return new Keys(byKey);
    }

    /** Returns a source with the system properties that look like keys. */
    static Source of(Properties properties, Supplier<Policies> policies) {
        List<Setting> found = new ArrayList<>();
        for (String each : properties.stringPropertyNames()) {
            // Another thread may have removed the property meanwhile.
            String value = properties.getProperty(each);
            if (value != null && SourceProbe.mayBeKey(each) && Key.isLike(each, policies.get())) {
                found.add(new Setting(each, value, Setting.SYSTEM_PROPERTY));
            }
        }
        return of(found);
    }

    /** Returns a source with the environment variables that could represent keys. */
    static Source of(Map<String, String> environment, Policies policies) {
        Map<String, String> found = new LinkedHashMap<>();
        for (String each : SourceProbe.variablesAmong(environment.keySet(), policies.candidates())) {
            found.put(each, environment.get(each));
        }
        return found.isEmpty() ? of(List.of()) : new Variables(found);
    }

    /** Settings by their keys. */
    record Keys(Map<String, Setting> byKey) implements Source {
        @Override
        public @Nullable Setting find(String key) {
            return byKey.get(key);
        }

        @Override
        public Iterable<Setting> settings() {
            return byKey.values();
        }

        @Override
        public boolean isEmpty() {
            return byKey.isEmpty();
        }

        @Override
        public boolean hasPrefix(String prefix) {
            for (String each : byKey.keySet()) {
                if (each.startsWith(prefix)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean mayMention(String word) {
            for (String each : byKey.keySet()) {
                if (each.contains(word)) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Environment variables. A key is looked up as it is, then with {@code _} for each character that is neither letter
     * nor digit, and then also in upper case (MicroProfile Config 3.1, section 5.3.1). The key cannot be derived from a
     * variable's name.
     */
    record Variables(Map<String, String> byName) implements Source {
        /** The length below which the name of an attribute is not checked for misspellings. */
        private static final int MIN_LENGTH = 4;

        /** The maximum edit distance of a near miss. */
        private static final int MAX_DISTANCE = 2;

        /**
         * Returns a message for each name that is a near miss of an attribute. Other names may belong to the
         * application, such as {@code TIMEOUT_SECONDS}.
         */
        List<String> misspelt(Policies policies) {
            List<String> found = new ArrayList<>();
            for (String name : byName.keySet()) {
                String upper = SourceProbe.variableName(name).toUpperCase(Locale.ROOT);
                for (String policy : policies.candidates()) {
                    // Find the last POLICY_ that begins the name or follows an underscore.
                    String policyPrefix = policy.toUpperCase(Locale.ROOT) + "_";
                    int at = ("_" + upper).lastIndexOf("_" + policyPrefix);
                    if (at >= 0 && policies.has(policy)) {
                        String attribute = upper.substring(at + policyPrefix.length());
                        nearMiss(attribute, attributes(policies, policy))
                                .ifPresent(meant -> found.add("environment variable " + name + ": there is no "
                                        + attribute
                                        + " in " + policy + ", was " + upper.substring(0, at) + policyPrefix + meant
                                        + " meant?"));
                    }
                }
            }
            return found;
        }

        private static List<String> attributes(Policies policies, String policy) {
            List<String> names = new ArrayList<>(List.of("ENABLED"));
            for (Method each : policies.named(policy).orElseThrow().getDeclaredMethods()) {
                names.add(each.getName().toUpperCase(Locale.ROOT));
            }
            PolicyOptions.flags(policy).forEach(each -> names.add(each.toUpperCase(Locale.ROOT)));
            return names;
        }

        /** Returns the attribute that a name probably misspells; empty if it is correct, or close to none. */
        private static Optional<String> nearMiss(String name, List<String> attributes) {
            return name.length() < MIN_LENGTH || attributes.contains(name)
                    ? Optional.empty()
                    : Spelling.nearest(name, attributes.stream())
                            .filter(each -> Spelling.distance(name, each) <= MAX_DISTANCE);
        }

        @Override
        public @Nullable Setting find(String key) {
            if (byName.isEmpty()) {
                return null;
            }
            String mapped = SourceProbe.variableName(key);
            for (String name : List.of(key, mapped, mapped.toUpperCase(Locale.ROOT))) {
                String value = byName.get(name);
                if (value != null) {
                    return new Setting(key, value, Setting.VARIABLE + name);
                }
            }
            return null;
        }

        @Override
        public Iterable<Setting> settings() {
            return List.of();
        }

        @Override
        public boolean isEmpty() {
            return byName.isEmpty();
        }

        @Override
        public boolean hasPrefix(String prefix) {
            String wanted = SourceProbe.variableName(prefix);
            for (String each : byName.keySet()) {
                if (SourceProbe.variableName(each).regionMatches(true, 0, wanted, 0, wanted.length())) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean mayMention(String word) {
            String wanted = word.toUpperCase(Locale.ROOT);
            for (String each : byName.keySet()) {
                if (each.toUpperCase(Locale.ROOT).contains(wanted)) {
                    return true;
                }
            }
            return false;
        }
    }
}
