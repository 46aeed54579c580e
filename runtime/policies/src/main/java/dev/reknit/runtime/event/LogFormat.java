package dev.reknit.runtime.event;

import dev.reknit.runtime.internal.Redaction;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes and reads {@code name=value} pairs, each preceded by a space. */
final class LogFormat {
    /** Holds the patterns in a lazily initialized class, so that writing a line does not compile them. */
    private static final class Patterns {
        /** Possessive quantifiers keep the matcher from recursing on long values. */
        static final Pattern TYPED_PAIR = Pattern.compile(" (\\w+)=(?:(-?\\d+)|\"((?:[^\"\\\\]++|\\\\.)*+)\")");

        static final Pattern ESCAPE = Pattern.compile("\\\\(.)");
    }

    private LogFormat() {}

    /** Appends a pair, with quotes only where the value needs them. */
    static void append(StringBuilder line, String name, @Nullable Object value) {
        String text = oneLine(value);
        boolean quoted = text.isEmpty() || text.indexOf(' ') >= 0 || text.indexOf('"') >= 0 || text.indexOf('=') >= 0;
        line.append(' ').append(name).append('=').append(quoted ? quote(text) : text);
    }

    /** Appends a pair, with quotes unless the value is a {@code Long}. */
    static void appendTyped(StringBuilder line, String name, Object value) {
        line.append(' ').append(name).append('=').append(value instanceof Long ? value : quote(oneLine(value)));
    }

    /** Reads the output of {@link #appendTyped} from an index to the end; returns null for any other text. */
    static @Nullable Map<String, Object> parseTyped(String line, int from) {
        Map<String, Object> values = new LinkedHashMap<>();
        Matcher pair = Patterns.TYPED_PAIR.matcher(line);
        for (int at = from; at < line.length(); at = pair.end()) {
            if (!pair.region(at, line.length()).lookingAt()) {
                return null;
            }
            try {
                String number = pair.group(2);
                values.put(
                        pair.group(1),
                        number != null
                                ? Long.valueOf(number)
                                : Patterns.ESCAPE.matcher(pair.group(3)).replaceAll("$1"));
            } catch (NumberFormatException tooLarge) {
                return null;
            }
        }
        return values;
    }

    /** Returns the text of a failure in an event, which ends with its root cause. */
    static String failure(@Nullable Throwable failure) {
        String text = Fields.describe(failure);
        return failure == null || failure.getCause() == null ? text : text + Redaction.rootCause(failure);
    }

    /** Replaces line breaks with spaces. Escapes other control characters except tabs, since terminals obey them. */
    static String oneLine(@Nullable Object value) {
        String text = String.valueOf(value).replace('\n', ' ').replace('\r', ' ');
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (Character.isISOControl(each) && each != '\t') {
                text = text.replace(String.valueOf(each), "\\u" + HexFormat.of().toHexDigits(each));
            }
        }
        return text;
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
