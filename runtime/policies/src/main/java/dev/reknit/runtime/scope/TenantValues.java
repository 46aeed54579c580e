package dev.reknit.runtime.scope;

import dev.reknit.BreakerScope;
import dev.reknit.Bulkhead;
import dev.reknit.runtime.config.SyntheticAnnotation;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the attribute {@code tenantValues} of a limit. */
public final class TenantValues {
    private TenantValues() {}

    /** Describes the valid texts. */
    public static final String ALLOWED = "each tenant once, with a limit from 1, as in acme=500, globex=5";

    private static final Pattern ENTRY = Pattern.compile("([^=\"'*]+)=\\s*([1-9]\\d{0,8})");

    /** Returns the limits by tenant; null if the text is malformed. */
    public static @Nullable Map<String, Integer> tryParse(String text) {
        Map<String, Integer> values = new HashMap<>();
        for (String each : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            Matcher entry = ENTRY.matcher(each.strip());
            if (!entry.matches() || values.put(entry.group(1).strip(), Integer.valueOf(entry.group(2))) != null) {
                return null;
            }
        }
        return Map.copyOf(values);
    }

    /**
     * Returns the limits by tenant.
     *
     * @throws IllegalArgumentException if the text is malformed, or the scope is not {@code TENANT}
     */
    public static Map<String, Integer> parse(String policy, String text, BreakerScope scope) {
        if (scope != BreakerScope.TENANT) {
            throw new IllegalArgumentException(policy + ".tenantValues needs scope = TENANT, not " + scope);
        }
        Map<String, Integer> values = tryParse(text);
        if (values == null) {
            throw new IllegalArgumentException(
                    policy + ".tenantValues = " + text + " is malformed; allowed: " + ALLOWED);
        }
        return values;
    }

    /** Returns the settings of a bulkhead for each tenant that has another limit. */
    public static Map<String, Bulkhead> of(Bulkhead common) {
        Map<String, Bulkhead> byTenant = new HashMap<>();
        parse("Bulkhead", common.tenantValues(), common.scope())
                .forEach((tenant, value) ->
                        byTenant.put(tenant, SyntheticAnnotation.of(common, Map.of("value", value))));
        return byTenant;
    }
}
