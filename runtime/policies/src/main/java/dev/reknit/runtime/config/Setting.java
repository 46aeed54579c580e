package dev.reknit.runtime.config;

import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.internal.Redaction;

/**
 * A key with its value and origin.
 *
 * @param key as {@link Key} describes it
 * @param value the text, not yet parsed
 * @param origin where it was set, such as {@code reknit.properties:3} or {@code system property}
 * @hidden Internal; not part of the API.
 */
public record Setting(String key, String value, String origin) {
    /** Trims no-break spaces from the key and the value. */
    public Setting {
        key = Texts.trimmed(key);
        value = Texts.trimmed(value);
    }

    /** Formats the setting for a message, without a password or the secrets of a URL. */
    @Override
    public String toString() {
        if (key.matches("(?i)reknit\\..*\\.[^.]*(pas+w|pass|pwd)[^.]*")) { // The pattern also matches misspelled keys.
            return key + " = \"***\" (" + origin + ")";
        }
        boolean mayBeUrl = key.startsWith("reknit.") || LocationKeys.hasPath(key);
        return key + " = \"" + (mayBeUrl ? Redaction.of(value) : value) + "\" (" + origin + ")";
    }
}
