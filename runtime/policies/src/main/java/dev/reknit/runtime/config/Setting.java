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
    /** The origin of a value that {@link Configuration#set} has set. */
    static final String PROGRAM = "set by the program";

    static final String SYSTEM_PROPERTY = "system property";

    /** The start of the origin of an environment variable, which its name follows. */
    static final String VARIABLE = "environment variable ";

    /** Trims no-break spaces from the key and the value. */
    public Setting {
        key = Texts.trimmed(key);
        value = Texts.trimmed(value);
    }

    /** Returns whether the setting was made in this JVM, rather than in a file or in the environment. */
    public boolean isOfJvm() {
        return origin.equals(PROGRAM) || origin.equals(SYSTEM_PROPERTY);
    }

    /** Formats the setting for a message, without a password, a secret in place of its source, or the secrets of a URL. */
    @Override
    public String toString() {
        // The patterns also match misspelled keys, and lines that have the form of another source.
        boolean isPassword = key.matches("(?i)(reknit[./].*[./])?[^./]*(pas+w|pass|pwd)[^./]*");
        boolean isSecret = key.matches("(?i)(reknit[./].*[./])?[^./]*(secret|encrypt)[^./]*")
                && !key.endsWith("encryptedVolume")
                && !value.matches("(?is)\\s*(file|env|variable|classpath):.*");
        if (isPassword || isSecret) {
            return key + " = \"***\" (" + origin + ")";
        }
        boolean mayBeUrl = key.startsWith("reknit.") || LocationKeys.hasPath(key);
        return key + " = \"" + (mayBeUrl ? Redaction.of(value) : value) + "\" (" + origin + ")";
    }
}
