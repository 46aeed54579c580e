package dev.reknit.migration;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/**
 * Random settings of Resilience4j: a YAML file and environment variables, with inheritance, placeholders and each
 * spelling of a key. The periods of rate limits and time windows are so long that no test outlasts them.
 */
final class GeneratedSettings {
    /** The names that annotations use: instances, a configuration, and a name that has no settings. */
    static final List<String> NAMES =
            List.of("a", "b", "c", "d", "e", "f", "g", "h", "backendA", "back-end", "shared", "other", "unknown");

    private static final List<String> EXCEPTIONS = List.of(
            "java.io.IOException",
            "java.io.FileNotFoundException",
            "java.lang.IllegalStateException",
            "java.lang.RuntimeException",
            "java.util.concurrent.TimeoutException",
            "io.github.resilience4j.circuitbreaker.CallNotPermittedException",
            "io.github.resilience4j.ratelimiter.RequestNotPermitted");

    final Map<String, Object> variables = new HashMap<>();

    private final Random random;
    private final boolean timeBased;
    private final boolean recovers;
    private final Map<String, Object> modules = new LinkedHashMap<>();

    /** Creates settings under which the outcomes of calls do not depend on the clock. */
    GeneratedSettings(Random random, boolean timeBased) {
        this(random, timeBased, false);
    }

    /**
     * Creates settings.
     *
     * @param recovers whether breakers become half-open soon, and slow calls and timeouts are likely
     */
    GeneratedSettings(Random random, boolean timeBased, boolean recovers) {
        this.recovers = recovers;
        this.random = random;
        this.timeBased = timeBased;
        module("retry", this::retry);
        module("circuitbreaker", this::breaker);
        module("ratelimiter", entry -> {
            entry.maybe("limit-for-period", 3 + random.nextInt(60));
            entry.set("limit-refresh-period", oneOf("1000h", "40d", "PT900H"));
            entry.set("timeout-duration", oneOf(0, "0s"));
        });
        module("bulkhead", entry -> entry.maybe("max-concurrent-calls", 1 + random.nextInt(8)));
        module(
                "timelimiter",
                entry -> entry.maybe("timeout-duration", recovers ? oneOf(150, "2s") : oneOf(2500, "7s", "PT2M")));
    }

    String yaml() {
        return new Yaml().dump(Map.of("resilience4j", modules));
    }

    private void retry(Entry entry) {
        entry.maybe("max-attempts", 1 + random.nextInt(5));
        entry.maybe("wait-duration", oneOf(64, "128ms", "PT0.256S"));
        entry.maybe("enable-exponential-backoff", random.nextInt(4) > 0);
        entry.maybe("exponential-backoff-multiplier", oneOf(2, 1.5, 3));
        entry.maybe("exponential-max-wait-duration", oneOf(100, "300ms", "1s"));
        entry.predicate("retry-exception-predicate", OfInput.class);
        entry.predicate("result-predicate", Busy.class);
        entry.exceptions("retry-exceptions");
        entry.exceptions("ignore-exceptions");
    }

    private void breaker(Entry entry) {
        entry.maybe("failure-rate-threshold", oneOf(10, 25, 30, 33.3, 50, 60, 70, 100));
        entry.maybe("minimum-number-of-calls", 1 + random.nextInt(20));
        if (recovers) {
            entry.maybe("wait-duration-in-open-state", oneOf(1024, "3072ms"));
            entry.maybe("enable-exponential-backoff", random.nextBoolean());
            entry.maybe("exponential-backoff-multiplier", 2);
            entry.maybe("exponential-max-wait-duration-in-open-state", "5s");
            entry.maybe("permitted-number-of-calls-in-half-open-state", 1 + random.nextInt(12));
            entry.maybe("slow-call-duration-threshold", oneOf(100, "500ms"));
            entry.maybe("slow-call-rate-threshold", oneOf(30, 50, 100));
        } else {
            entry.set("wait-duration-in-open-state", oneOf("1000h", "50d"));
        }
        if (timeBased) {
            entry.set("sliding-window-type", oneOf("TIME_BASED", "time-based"));
            entry.set("sliding-window-size", 36_000);
        } else {
            entry.maybe("sliding-window-size", 1 + random.nextInt(20));
        }
        entry.exceptions("record-exceptions");
        entry.exceptions("ignore-exceptions");
        entry.predicate("record-failure-predicate", OfInput.class);
        entry.predicate("ignore-exception-predicate", Missing.class);
        entry.predicate("record-result-predicate", Busy.class);
    }

    private void module(String module, Consumer<Entry> keys) {
        Map<String, Object> configs = new LinkedHashMap<>();
        Map<String, Object> instances = new LinkedHashMap<>();
        // The defaults of these modules have periods that a test would outlast.
        if (random.nextBoolean() || module.equals("ratelimiter") || module.equals("circuitbreaker")) {
            configs.put("default", entry(module + ".configs.default", keys, null));
        }
        configs.put("shared", entry(module + ".configs.shared", keys, null));
        configs.put("other", entry(module + ".configs.other", keys, random.nextBoolean() ? "shared" : null));
        for (String each : NAMES.subList(0, NAMES.indexOf("other"))) {
            String base = each.equals("shared") || random.nextBoolean() ? null : oneOf("shared", "other");
            instances.put(each, entry(module + ".instances." + each, keys, base));
        }
        modules.put(module, Map.of("configs", configs, "instances", instances));
    }

    private Map<String, Object> entry(String path, Consumer<Entry> keys, String base) {
        Entry entry = new Entry("resilience4j." + path);
        entry.values.put("event-consumer-buffer-size", 10);
        if (base != null) {
            entry.set("base-config", base);
        }
        keys.accept(entry);
        return entry.values;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Accepts I/O errors, also wrapped ones. */
    public static final class OfInput implements Predicate<Throwable> {
        @Override
        public boolean test(Throwable failure) {
            return failure instanceof IOException || failure instanceof UncheckedIOException;
        }
    }

    /** Accepts missing files. */
    public static final class Missing implements Predicate<Throwable> {
        @Override
        public boolean test(Throwable failure) {
            return failure instanceof FileNotFoundException;
        }
    }

    /** Accepts the answer of a busy server. */
    public static final class Busy implements Predicate<Object> {
        @Override
        public boolean test(Object result) {
            return result.equals("busy");
        }
    }

    private final class Entry {
        final Map<String, Object> values = new LinkedHashMap<>();
        private final String path;

        Entry(String path) {
            this.path = path;
        }

        void maybe(String key, Object value) {
            if (random.nextBoolean()) {
                set(key, value);
            }
        }

        void predicate(String key, Class<?> type) {
            if (random.nextInt(6) == 0) {
                set(key, type.getName());
            }
        }

        void exceptions(String key) {
            if (random.nextInt(3) == 0) {
                List<String> chosen = EXCEPTIONS.stream()
                        .filter(each -> random.nextInt(3) == 0)
                        .toList();
                values.put(spelt(key), random.nextBoolean() ? chosen : String.join(", ", chosen));
            }
        }

        void set(String key, Object value) {
            String variable =
                    (path + "." + key).replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT);
            switch (random.nextInt(8)) {
                case 0 -> variables.put(variable, value.toString());
                case 1 -> values.put(spelt(key), "${ABSENT:" + value + "}");
                case 2 -> {
                    variables.put("VALUE_OF_" + variable, value.toString());
                    values.put(spelt(key), "${VALUE_OF_" + variable + "}");
                }
                default -> values.put(spelt(key), value);
            }
        }

        private String spelt(String key) {
            String camel = Pattern.compile("-(.)")
                    .matcher(key)
                    .replaceAll(each -> each.group(1).toUpperCase(Locale.ROOT));
            return oneOf(key, camel, key.replace('-', '_'));
        }
    }
}
