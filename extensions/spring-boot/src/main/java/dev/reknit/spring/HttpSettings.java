package dev.reknit.spring;

import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Maps the properties under {@code reknit.http} to named configurations: one for all servers, and one for each server
 * with settings. A named configuration ranks below the code, so it cannot impose a time limit on an upload, or
 * contradict what a request declares.
 */
final class HttpSettings {
    /** The configuration of all servers, and the beginning of the name of each other one. */
    static final String ALL = "reknit-http";

    /** The beginning of all keys. */
    static final String PREFIX = Defaults.CONFIGS + ALL;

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
        if (!ATTRIBUTE.matcher(attribute).matches()) {
            throw new IllegalArgumentException("has no effect on HTTP clients; allowed: enabled, retry,"
                    + " circuit-breaker, timeout, bulkhead, classify, idempotent");
        }
        return Defaults.CONFIGS + name(server) + "/" + attribute;
    }

    private static String name(String server) {
        String id = RuntimeKeys.uniform(BETWEEN_DIGITS.matcher(server).replaceAll("x"));
        return id.isEmpty() ? ALL : ALL + "-" + id;
    }

    /** Returns a copy of the settings of all servers for each server that has its own configuration. */
    static List<Setting> inherited(List<Setting> settings) {
        List<Setting> copies = new ArrayList<>();
        for (String name : configurations(settings)) {
            for (Setting each : settings) {
                if (each.key().startsWith(PREFIX + "/")) {
                    String key = Defaults.CONFIGS + name + each.key().substring(PREFIX.length());
                    copies.add(new Setting(key, each.value(), each.origin()));
                }
            }
        }
        return copies;
    }

    /** Returns the names of the configurations that have settings. */
    static Set<String> configurations(List<Setting> settings) {
        return settings.stream()
                .filter(each -> each.key().startsWith(PREFIX))
                .map(each -> each.key().split("/", -1)[2])
                .collect(Collectors.toSet());
    }

    /** Returns the configuration of a server with its port, else of its host, else of all servers; empty for none. */
    static String select(Set<String> configurations, String server, String host) {
        for (String each : List.of(server, host, "")) {
            if (!configurations.isEmpty() && configurations.contains(name(each))) {
                return name(each);
            }
        }
        return "";
    }
}
