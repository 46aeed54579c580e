package dev.reknit.runtime.shipping;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The url of a site. It has no secrets, only the names of files or variables that have them, so it may be shown. */
public record SiteAddress(URI uri, Map<String, String> parameters) {
    static SiteAddress parse(String text, List<String> allowed) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the address is no url: " + e.getReason() + " at character "
                    + e.getIndex() + "; write a blank as %20");
        }
        if (uri.getAuthority() == null || uri.getAuthority().matches(".*:.*@.*")) {
            throw new IllegalArgumentException("allowed: " + uri.getScheme() + "://…, without a password in it");
        }
        Map<String, String> parameters = new HashMap<>();
        for (String each :
                uri.getRawQuery() == null ? new String[0] : uri.getRawQuery().split("&")) {
            String[] pair = each.split("=", 2);
            if (pair.length < 2 || !allowed.contains(pair[0])) {
                throw new IllegalArgumentException("the address has the parameter " + pair[0]
                        + "; allowed, each with a value: " + String.join(", ", allowed));
            }
            parameters.put(pair[0], URLDecoder.decode(pair[1].replace("+", "%2B"), StandardCharsets.UTF_8));
        }
        return new SiteAddress(uri, Map.copyOf(parameters));
    }

    /**
     * The value of a parameter.
     *
     * @throws IllegalArgumentException if there is none
     */
    public String required(String name, String example) {
        String value = parameters.get(name);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException("the address has no " + name + "; add one, such as "
                    + (parameters.isEmpty() ? "?" : "&") + name + "=" + example);
        }
        return value;
    }

    @Override
    public String toString() {
        return uri.toString();
    }
}
