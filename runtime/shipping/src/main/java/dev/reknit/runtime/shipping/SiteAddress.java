package dev.reknit.runtime.shipping;

import dev.reknit.runtime.Services;
import dev.reknit.runtime.internal.Location;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The URL of a site. It contains no secrets, only the names of files or variables that hold them, so it may be
 * displayed.
 *
 * @apiNote SPI, for authors of extensions.
 */
public record SiteAddress(URI uri, Map<String, String> parameters) {
    /** Checks a folder or URL, and returns the step that opens its site. */
    static Supplier<Site> resolve(String address, @Nullable ClassLoader loader) {
        Location location = Locations.parse(address);
        if (location instanceof Location.Local folder) {
            return () -> new FolderSite(folder.path().toAbsolutePath().normalize());
        }
        String scheme = ((Location.Remote) location).scheme();
        for (SiteProvider each : Services.of(SiteProvider.class, loader)) {
            if (each.scheme().equalsIgnoreCase(scheme)) {
                SiteAddress parsed = parse(location.text(), each.parameters());
                return () -> each.open(parsed);
            }
        }
        throw new IllegalArgumentException("nothing on the class path supports " + scheme
                + ":; allowed: a folder, sftp://… with reknit-sftp, s3://… with reknit-s3."
                + " The reknit launcher of reknit-distribution includes both");
    }

    static SiteAddress parse(String text, List<String> allowed) {
        URI uri;
        try {
            uri = new URI(text);
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the address is not a URL: " + e.getReason() + " at character "
                    + e.getIndex() + "; write a space as %20");
        }
        if (uri.getAuthority() == null) {
            throw new IllegalArgumentException(
                    "the address has no host or bucket; write two slashes before it: " + uri.getScheme() + "://…");
        }
        // Search beyond the URL's authority for a password, because an S3 secret key may contain a slash.
        if (text.matches("[^/]*//([^/?]*:[^/?]*|[^/@?]*:(?!\\d+[/?]).*)@.*")) {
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
     * Returns the value of a required parameter.
     *
     * @throws IllegalArgumentException if it is missing
     */
    public String required(String name, String example) {
        String value = parameters.get(name);
        if (value == null || value.isEmpty()) {
            throw new IllegalArgumentException("the address has no " + name + "; add one, such as "
                    + (parameters.isEmpty() ? "?" : "&") + name + "=" + example);
        }
        return value;
    }

    /**
     * Returns the local file that a parameter names, or null if the parameter is absent.
     *
     * @throws IllegalArgumentException if the value is not a local path
     */
    public @Nullable Path file(String name) {
        String value = parameters.get(name);
        try {
            return value == null ? null : Locations.path(value);
        } catch (LocationException e) {
            // The message omits the value, because the user may have given the secret itself instead of its file.
            throw new IllegalArgumentException("the parameter " + name + " must name a file: " + e.reason());
        }
    }

    @Override
    public String toString() {
        return uri.toString();
    }
}
