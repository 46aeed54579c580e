package dev.reknit.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The contents of {@code api/types.txt}: the types that applications and extensions may use.
 *
 * @param tiers the tier of each listed top-level type, by qualified name
 */
public record SupportedTypes(Map<String, Tier> tiers) {
    /** The audience of a type; {@code docs/reference/compatibility.md} states the promise for each. */
    public enum Tier {
        API,
        SPI,
        INTERNAL
    }

    /** Reads lines of the form {@code tier qualified.Name}, skipping blank lines and comments. */
    public static SupportedTypes read(Path file) throws IOException {
        Map<String, Tier> tiers = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            String[] words = line.strip().split("\\s+", -1);
            if (words.length != 2
                    || !words[0].matches("api|spi")
                    || tiers.put(words[1], Tier.valueOf(words[0].toUpperCase(Locale.ROOT))) != null) {
                throw new IOException(
                        file + ": expected api or spi, and a type that is not listed yet, but found: " + line);
            }
        }
        return new SupportedTypes(tiers);
    }

    /** Returns the tier of a binary name, written with dots or slashes. A nested type has its top-level type's tier. */
    public Tier tierOf(String name) {
        return tiers.getOrDefault(topLevel(name), Tier.INTERNAL);
    }

    /** Returns whether a type, or the type that encloses it, belongs to the API or the SPI. */
    public boolean lists(String name) {
        return tiers.containsKey(topLevel(name));
    }

    private static String topLevel(String name) {
        return name.replace('/', '.').replaceFirst("\\$.*", "");
    }
}
