package dev.reknit.runtime.scope;

import dev.reknit.BreakerScope;
import java.util.HashMap;
import java.util.Map;

/** Parses the attribute {@code tenantValues} of a limit. */
public final class TenantValues {
    private TenantValues() {}

    /**
     * Returns the limits by tenant.
     *
     * @throws IllegalArgumentException if the text is malformed, or the scope is not {@code TENANT}
     */
    public static Map<String, Integer> parse(String policy, String text, BreakerScope scope) {
        if (scope != BreakerScope.TENANT) {
            throw new IllegalArgumentException(policy + ".tenantValues needs scope = TENANT, not " + scope);
        }
        Map<String, Integer> values = new HashMap<>();
        for (String each : text.replaceFirst(",\\s*$", "").split(",", -1)) {
            int equals = each.lastIndexOf('=');
            String tenant = each.substring(0, Math.max(0, equals)).strip();
            String value = each.substring(equals + 1).strip();
            if (tenant.isEmpty()
                    || !value.matches("[1-9]\\d{0,8}")
                    || values.put(tenant, Integer.valueOf(value)) != null) {
                throw new IllegalArgumentException(policy + ".tenantValues has \"" + each.strip()
                        + "\"; name each tenant once, with a positive limit, as in acme=500, globex=5");
            }
        }
        return Map.copyOf(values);
    }
}
