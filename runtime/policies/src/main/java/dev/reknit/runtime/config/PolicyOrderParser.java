package dev.reknit.runtime.config;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses an order of policies: their names, outermost first, separated by commas. */
final class PolicyOrderParser {
    private PolicyOrderParser() {}

    /**
     * Returns the names.
     *
     * @throws SettingException if one is unknown or repeated
     */
    static List<String> parse(Setting setting, Policies policies) {
        List<String> order = Values.split(setting.value());
        Set<String> seen = new HashSet<>();
        for (String each : order) {
            if (!policies.has(each)) {
                throw new SettingException(
                        setting,
                        "there is no policy " + each + Key.suggestionOrList("; policies: ", each, policies.names()));
            }
            if (!seen.add(each)) {
                throw new SettingException(setting, each + " is listed twice; allowed: each policy once");
            }
        }
        return order;
    }
}
