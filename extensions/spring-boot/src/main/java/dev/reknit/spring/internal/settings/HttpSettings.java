package dev.reknit.spring.internal.settings;

import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.util.StringUtils;

/**
 * Maps the properties under {@code reknit.http} to named configurations: one for all servers, and one for each server
 * with settings. A named configuration ranks below the code, so it cannot impose a time limit on an upload, or
 * contradict what a request declares.
 *
 * <p>The lenient mode adds defaults to such a configuration.
 */
public final class HttpSettings {
    /** The configuration of all servers, and the beginning of the name of each other one. */
    public static final String ALL = "reknit-http";

    /** The beginning of all keys. */
    public static final String PREFIX = Defaults.CONFIGS + ALL;

    /** The property that selects a set of defaults. */
    static final String MODE = "mode";

    /** The beginning of the keys that the runtime does not know. */
    static final String OF_STARTER = "reknit.http.";

    /** The key of the parts of a request that a filter may change in a retry. */
    private static final String RENEWED_HEADERS = OF_STARTER + "renewedHeaders";

    /** The beginning of the key of a mode, which ends with the name of the configuration. */
    private static final String MODE_OF = OF_STARTER + "mode.";

    private static final String LENIENT = "lenient";

    private static final Map<String, String> LENIENT_DEFAULTS = Map.of(
            "Timeout/value", "0",
            "Retry/callTimeout", "0",
            "Classify/maxRetryAfter", "1s",
            "CircuitBreaker/enabled", "false",
            "Bulkhead/enabled", "false");

    /** The headers that identify a span, by the specifications of W3C Trace Context and B3. */
    private static final List<String> TRACE_HEADERS = List.of(
            "traceparent", "tracestate", "b3", "X-B3-TraceId", "X-B3-SpanId", "X-B3-ParentSpanId", "X-B3-Sampled");

    private static final Pattern ATTRIBUTE =
            Pattern.compile("enabled|(Retry|CircuitBreaker|Timeout|Bulkhead|Classify|Idempotent)/.*");

    /** The separators that distinguish 10.0.1.11 from 10.0.11.1. All others are ignored, as in any name. */
    private static final Pattern BETWEEN_DIGITS = Pattern.compile("(?<=\\d)\\P{Alnum}+(?=\\d)");

    private HttpSettings() {}

    /**
     * Returns the key of an attribute.
     *
     * @param server empty for all servers
     * @throws IllegalArgumentException if the guard of a server does not have that policy
     */
    static String key(String server, String attribute) {
        if (attribute.equals(MODE)) {
            return MODE_OF + name(server);
        }
        if (!ATTRIBUTE.matcher(attribute).matches()) {
            throw new IllegalArgumentException("has no effect on HTTP clients; allowed: enabled, retry,"
                    + " circuit-breaker, timeout, bulkhead, classify, idempotent");
        }
        return Defaults.CONFIGS + name(server) + "/" + attribute;
    }

    /** Returns whether a setting is one of HTTP clients that the runtime does not know. */
    public static boolean isOfStarter(Setting setting) {
        return setting.key().startsWith(OF_STARTER);
    }

    private static String name(String server) {
        String id = RuntimeKeys.uniform(BETWEEN_DIGITS.matcher(server).replaceAll("x"));
        return id.isEmpty() ? ALL : ALL + "-" + id;
    }

    /**
     * Returns the settings that apply where a configuration has none of its own, the strongest first: those of all
     * servers, and then the defaults of its mode.
     *
     * @throws SettingException if a mode or another choice is unknown
     */
    static List<Setting> inherited(List<Setting> settings) {
        retriesUndeclaredWrites(settings);
        hasAllMeters(settings);
        renewedHeaders(settings);
        List<Setting> copies = new ArrayList<>();
        for (String name : configurations(settings)) {
            String prefix = Defaults.CONFIGS + name + "/";
            for (Setting each : settings) {
                if (each.key().startsWith(PREFIX + "/")) {
                    String key = prefix + each.key().substring(PREFIX.length() + 1);
                    copies.add(new Setting(key, each.value(), each.origin()));
                }
            }
            if (isLenient(settings, name)) {
                LENIENT_DEFAULTS.forEach((attribute, value) -> {
                    // Any setting of a policy keeps it enabled, since that setting would otherwise have no effect.
                    String replacing = attribute.replace("/enabled", "/");
                    if (replacing.equals(attribute)
                            || settings.stream()
                                    .map(Setting::key)
                                    .noneMatch(key -> key.startsWith(prefix + replacing)
                                            || key.startsWith(PREFIX + "/" + replacing))) {
                        copies.add(new Setting(prefix + attribute, value, "default of reknit.http.mode=lenient"));
                    }
                });
            }
        }
        return copies;
    }

    /** Returns whether a configuration has the lenient mode, by its own setting or that of all servers. */
    public static boolean isLenient(List<Setting> settings, String configuration) {
        String name = find(settings, MODE_OF + configuration).isPresent() ? configuration : ALL;
        return !hasDefault(settings, MODE + "." + name, "strict", LENIENT);
    }

    /** Returns whether the servers without settings of their own are lenient and have no timeout. */
    public static boolean leavesTimeoutsToClients(List<Setting> settings) {
        return isLenient(settings, ALL)
                && find(settings, PREFIX + "/Timeout/value")
                        .filter(each -> each.value().equals("0"))
                        .isPresent();
    }

    /** Returns the parts of a request that may differ in a retry, in a set that ignores case. */
    public static Set<String> renewedHeaders(List<Setting> settings) {
        Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.addAll(TRACE_HEADERS);
        find(settings, RENEWED_HEADERS).ifPresent(listed -> {
            names.addAll(List.of(StringUtils.tokenizeToStringArray(listed.value(), ",")));
            if (names.contains("*")) {
                throw new SettingException(
                        listed,
                        "would let a retry act for another tenant; list the headers that are new in each attempt");
            }
        });
        return names;
    }

    /** Returns whether a PUT or DELETE counts as idempotent without a declaration. */
    public static boolean retriesUndeclaredWrites(List<Setting> settings) {
        return !hasDefault(settings, "retriedWrites", "declared", "idempotent");
    }

    /** Returns whether the disabled policies of a server have meters too. */
    public static boolean hasAllMeters(List<Setting> settings) {
        return hasDefault(settings, "meters", "all", "active");
    }

    private static boolean hasDefault(List<Setting> settings, String property, String byDefault, String other) {
        Setting choice = find(settings, OF_STARTER + property).orElse(null);
        if (choice == null || choice.value().strip().equalsIgnoreCase(byDefault)) {
            return true;
        }
        if (!choice.value().strip().equalsIgnoreCase(other)) {
            throw new SettingException(choice, "is unknown; allowed: " + other + ", " + byDefault);
        }
        return false;
    }

    private static Optional<Setting> find(List<Setting> settings, String key) {
        return settings.stream().filter(each -> each.key().equals(key)).findFirst();
    }

    /** Returns the names of the configurations that have settings or a mode. */
    public static Set<String> configurations(List<Setting> settings) {
        return settings.stream()
                .map(Setting::key)
                .filter(key -> key.startsWith(PREFIX) || key.startsWith(MODE_OF))
                .map(key -> key.startsWith(PREFIX) ? key.split("/", -1)[2] : key.substring(MODE_OF.length()))
                .collect(Collectors.toSet());
    }

    /** Returns the configuration of a server with its port, else of its host, else of all servers; empty for none. */
    public static String select(Set<String> configurations, String server, String host) {
        for (String each : List.of(server, host, "")) {
            if (configurations.contains(name(each))) {
                return name(each);
            }
        }
        return "";
    }
}
