package dev.reknit.runtime.internal;

import java.util.regex.Pattern;

/** The configuration keys whose values are paths or URLs, for checks that precede their use. */
public final class LocationKeys {
    /**
     * Marks where the properties format consumed a backslash that was probably meant as a separator. Without the mark,
     * {@code data\store} would reach the parser as the valid name {@code datastore}.
     */
    public static final String LOST_BACKSLASH = "\033";

    private static final Pattern KEY = Pattern.compile("reknit\\.locks\\.(folder|members)|(.*/)?BackedUp/(value|to)"
            + "|reknit\\.store\\..+\\.(folder|(backup|ship)\\.to|ship\\.quorum"
            + "|encryption|secret|certificate|privateKey|trust)");

    private LocationKeys() {}

    /** Returns whether the value of a key can contain a path. */
    public static boolean hasPath(String key) {
        return KEY.matcher(key).matches();
    }

    /**
     * Parses the value if the key says where data is written. An empty value switches an optional target off.
     *
     * @throws LocationException if the value is rejected
     */
    public static void check(String key, String value) {
        if (!hasPath(key) || (value.isBlank() && !key.endsWith(".folder"))) {
            return;
        }
        if (key.endsWith(".folder")) {
            Locations.path(value.strip());
        } else if (key.endsWith(".ship.to") || key.endsWith(".backup.to")) {
            Locations.parse(value.strip());
        } else if (key.endsWith(".quorum") || key.endsWith(".members")) {
            Locations.split(value).forEach(Locations::parse);
        }
    }
}
