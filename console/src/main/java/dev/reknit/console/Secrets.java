package dev.reknit.console;

import dev.reknit.runtime.internal.Redaction;
import dev.reknit.runtime.view.Json;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes secrets by their names, so that they do not appear on a shared screen.
 *
 * @hidden Internal; not part of the API.
 */
public final class Secrets {
    /** The text that is shown in place of a secret. */
    public static final String MASK = "***";

    private static final int MAX_LENGTH = 2_000;
    private static final String NAMES = "(?:password|passwd|passphrase|pwd|secret|token|credential|authorization|cookie"
            + "|(?:api|access|private|signing|encryption)[-_. ]?key)";
    private static final Pattern NAME = Pattern.compile("(?i)" + NAMES);

    /** Matches a URL, which ends at white space or at the end of the JSON string that contains it. */
    private static final Pattern URL = Pattern.compile("(?i)(?:(?:https?)?://|jdbc:)\\S+?(?=\\\\*[\"'][,}\\]]|\\s|$)");

    /**
     * Matches an authorization or cookie header. Its value may have several words, and so extends to the end of the
     * line.
     */
    private static final Pattern HEADER =
            Pattern.compile("(?i)((?:authorization|cookies?)\\h*+[=:]\\h*+)(?!Basic |Bearer |[\"'\\[]).+");

    private static final String VALUE = String.join(
            "|",
            "\".*?(?:(?<!\\\\)\"|$)",
            "'[^']*'?",
            "\\\\+\"[^\"]*\\S*", // A JSON string that is nested in another string.
            "\\[[^\\]]*\\S*",
            "\\{[^}]*\\S*",
            "\\*{3}(?=[@&;])", // Already masked in a URL.
            "\\S+");
    private static final Pattern ASSIGNMENT = Pattern.compile(
            "(?is)(" + NAMES + "\\w{0,20}\\\\*[\"']?\\h*[=:]\\h*(?:Basic |Bearer )?|\\bBearer )(?:" + VALUE + ")");

    private Secrets() {}

    /** Returns whether a field, parameter or map entry of this name holds a secret. */
    public static boolean isSecret(String name) {
        return NAME.matcher(name).find();
    }

    /** Masks the credentials of URLs, bearer tokens and {@code password=…} in a text, and truncates a long one. */
    public static String mask(String text) {
        // Masks twice as much text as is kept, so that a URL that crosses the length limit is still recognized.
        String masked = maskWhole(text.substring(0, Math.min(text.length(), 2 * MAX_LENGTH)));
        return text.length() <= MAX_LENGTH
                ? masked
                : masked.substring(0, Math.min(masked.length(), MAX_LENGTH)) + "… (" + text.length() + " characters)";
    }

    /** Like {@link #mask}, but does not truncate the text. */
    public static String maskWhole(String text) {
        String masked = URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement(Redaction.of(url.group())));
        masked = HEADER.matcher(masked).replaceAll("$1" + MASK);
        return ASSIGNMENT.matcher(masked).replaceAll("$1" + MASK);
    }

    /** Returns a copy of a view with all its strings masked. Records become maps. */
    public static @Nullable Object maskAll(@Nullable Object view) {
        if (view instanceof Record record) {
            return maskAll(Json.components(record));
        } else if (view instanceof Map<?, ?> map) {
            Map<String, @Nullable Object> copy = new LinkedHashMap<>();
            map.forEach((key, value) -> copy.put(mask(String.valueOf(key)), maskAll(value)));
            return copy;
        } else if (view instanceof Collection<?> elements) {
            return elements.stream().map(Secrets::maskAll).toList();
        }
        return view instanceof String text ? mask(text) : view;
    }
}
