package dev.reknit.runtime.view;

import java.lang.reflect.RecordComponent;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes records, maps, lists, strings, numbers, booleans and null as JSON (RFC 8259).
 *
 * @hidden Internal; not part of the API.
 */
public final class Json {
    private final StringBuilder text = new StringBuilder();
    private final boolean indented;
    private int depth;

    private Json(boolean indented) {
        this.indented = indented;
    }

    /** Writes a value on one line. */
    public static String of(@Nullable Object value) {
        Json json = new Json(false);
        json.value(value);
        return json.text.toString();
    }

    /** Writes a value with one member per line, and a final line break. */
    public static String indented(@Nullable Object value) {
        Json json = new Json(true);
        json.value(value);
        return json.text.append('\n').toString();
    }

    private void value(@Nullable Object value) {
        if (value instanceof Record record) {
            object(components(record));
        } else if (value instanceof Map<?, ?> map) {
            object(map);
        } else if (value instanceof Iterable<?> elements) {
            members('[', elements.iterator(), ']', this::value);
        } else if (value == null || value instanceof Boolean || isNumber(value)) {
            text.append(value);
        } else {
            quoted(value.toString());
        }
    }

    /** Returns the components of a public record by name, in their order. */
    public static Map<String, @Nullable Object> components(Record record) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        for (RecordComponent each : record.getClass().getRecordComponents()) {
            try {
                values.put(each.getName(), each.getAccessor().invoke(record));
            } catch (ReflectiveOperationException unreadable) {
                throw new IllegalArgumentException(record.getClass() + " cannot be read; make it public", unreadable);
            }
        }
        return values;
    }

    /** Returns whether a value is a finite number. JSON cannot represent NaN or infinity. */
    private static boolean isNumber(Object value) {
        return value instanceof Number number && Double.isFinite(number.doubleValue());
    }

    private void object(Map<?, ?> map) {
        members('{', map.entrySet().iterator(), '}', each -> {
            quoted(String.valueOf(each.getKey()));
            text.append(indented ? ": " : ":");
            value(each.getValue());
        });
    }

    private <E> void members(char open, Iterator<E> members, char close, Consumer<E> writer) {
        text.append(open);
        if (members.hasNext()) {
            depth++;
            do {
                newLine();
                writer.accept(members.next());
                text.append(members.hasNext() ? "," : "");
            } while (members.hasNext());
            depth--;
            newLine();
        }
        text.append(close);
    }

    private void newLine() {
        if (indented) {
            text.append('\n').append("  ".repeat(depth));
        }
    }

    /** Returns whether a character is an unpaired surrogate, which UTF-8 cannot encode. */
    private static boolean isUnpairedSurrogate(String value, int at) {
        char letter = value.charAt(at);
        return Character.isHighSurrogate(letter)
                ? at + 1 == value.length() || !Character.isLowSurrogate(value.charAt(at + 1))
                : Character.isLowSurrogate(letter) && (at == 0 || !Character.isHighSurrogate(value.charAt(at - 1)));
    }

    private void quoted(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char letter = value.charAt(i);
            if (letter == '"' || letter == '\\') {
                text.append('\\').append(letter);
            } else if (Character.isISOControl(letter)
                    || letter == '\u2028'
                    || letter == '\u2029'
                    || isUnpairedSurrogate(value, i)) {
                text.append("\\u%04x".formatted((int) letter));
            } else {
                text.append(letter);
            }
        }
        text.append('"');
    }
}
