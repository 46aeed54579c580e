package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.PolicyOptions;
import java.lang.reflect.Method;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Validates a setting as far as possible without its method.
 *
 * @hidden Internal; not part of the API.
 */
public final class SettingValidation {
    static final long DEFAULT_POLL_NANOS = 2_000_000_000;

    private SettingValidation() {}

    /**
     * Checks a setting, except for class names, the units of durations, and the properties of stores.
     *
     * @return its key
     * @throws IllegalArgumentException if the key has no effect, or the value cannot be parsed
     */
    public static Key check(Setting setting, Policies policies) {
        FormerSettings.check(setting);
        Key key;
        try {
            key = Key.parse(setting.key(), policies);
        } catch (IllegalArgumentException withoutEffect) {
            throw new SettingException(setting, String.valueOf(withoutEffect.getMessage()));
        }
        switch (key.attribute()) {
            case Key.ENABLED,
                    Key.NON_FALLBACK,
                    PolicyOptions.TRIALS_BY_RATIO,
                    PolicyOptions.IGNORE_SKIPPED,
                    PolicyOptions.DISCARD_LATE_RESULT,
                    PolicyOptions.AFTER_CONFLICT,
                    PolicyOptions.COUNT_REJECTIONS,
                    PolicyOptions.CAP_JITTER -> Values.flag(setting);
            case Key.ORDER -> PolicyOrderParser.parse(setting, policies);
            case Key.POLL -> pollNanos(setting);
            case Compatibility.KEY -> compatibility(setting);
            case Key.STORE,
                    Key.CONFIGURATION,
                    PolicyOptions.FAILURE_TEST,
                    PolicyOptions.IGNORE_TEST,
                    PolicyOptions.RESULT_TEST -> {}
            default -> {
                Method attribute = policies.attribute(key).orElseThrow();
                Values.parse(setting, attribute, unit -> ChronoUnit.NANOS, (name, bound) -> name);
            }
        }
        return key;
    }

    /**
     * Parses the setting of {@link Compatibility#KEY}, which is null if the key is not set.
     *
     * @throws SettingException if the value names no library
     */
    public static Compatibility compatibility(@Nullable Setting setting) {
        if (setting == null) {
            return Compatibility.NONE;
        }
        for (Compatibility each : Compatibility.values()) {
            if (each.text().equalsIgnoreCase(setting.value().strip().replace('_', '-'))) {
                return each;
            }
        }
        throw new SettingException(setting, "allowed: resilience4j, spring-retry or none");
    }

    /** Returns the polling interval of the file; 0 for never. */
    static long pollNanos(Setting setting) {
        try {
            String text = setting.value().strip();
            return text.equals("0") ? 0 : Math.max(0, Durations.parse(text, ChronoUnit.NANOS, Key.POLL));
        } catch (IllegalArgumentException malformed) {
            throw new SettingException(setting, "not a duration; allowed: a duration such as 500ms or 2s, 0 for never");
        }
    }
}
