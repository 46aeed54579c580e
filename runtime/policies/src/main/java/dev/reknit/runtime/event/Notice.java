package dev.reknit.runtime.event;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event that consists of a {@link Condition} and its values. Create one with {@link Condition#with}.
 *
 * <p>Some records, such as {@link StoreEvent.Noticed}, report many conditions through one string component. Adding a
 * component to such a record would break record patterns, and its existing listeners would miss a new record type. The
 * string component therefore holds the {@link #text} of a notice, from which {@link #codeIn} and {@link #fieldsIn} read
 * the code and the values. The records remain plain values: a copy made from their components has the same code.
 *
 * @param values the values by field name, in log order
 */
public record Notice(Condition condition, Map<String, Object> values) implements ExtensionEvent {
    /** Copies the values. */
    public Notice {
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    @Override
    public EventCode eventCode() {
        return condition;
    }

    @Override
    public String topic() {
        return condition.topic();
    }

    @Override
    public Severity severity() {
        return condition.severity();
    }

    @Override
    public String message() {
        return condition.message();
    }

    @Override
    public @Nullable ClassLoader loader() {
        return condition.getClass().getClassLoader();
    }

    @Override
    public void fields(Fields to) {
        values.forEach(to::put);
    }

    /** Returns the headline, the code and the values on one line. Strings are quoted, integers are not. */
    public String text() {
        StringBuilder text = new StringBuilder(head(condition));
        values.forEach((name, value) -> LogFormat.appendTyped(text, name, value));
        return text.toString();
    }

    /** Returns the candidate that a {@link #text} reports, or {@code otherwise} for free text. */
    public static EventCode codeIn(String text, Condition[] candidates, EventCode otherwise) {
        Notice notice = parse(text, candidates);
        return notice == null ? otherwise : notice.condition;
    }

    /**
     * Passes the values contained in a {@link #text} to the given receiver.
     *
     * @param name the name of the field that holds the whole text. For free text, this is the only field. Otherwise it
     *     is passed as an {@linkplain Fields#putAlias alias}, unless one of the values already has this name
     */
    public static void fieldsIn(String text, Condition[] candidates, String name, Fields to) {
        Notice notice = parse(text, candidates);
        if (notice == null) {
            to.put(name, text);
            return;
        }
        notice.fields(to);
        if (!notice.values.containsKey(name)) {
            to.putAlias(name, text);
        }
    }

    private static @Nullable Notice parse(String text, Condition[] candidates) {
        for (Condition each : candidates) {
            if (text.startsWith(each.message()) && text.startsWith(head(each))) {
                Map<String, Object> values =
                        LogFormat.parseTyped(text, head(each).length());
                return values == null ? null : new Notice(each, values);
            }
        }
        return null;
    }

    private static String head(Condition condition) {
        return condition.message() + " code=" + condition.name();
    }
}
