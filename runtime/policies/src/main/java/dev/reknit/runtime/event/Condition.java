package dev.reknit.runtime.event;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An event code that declares its fields, so that it can be reported without a record class of its own. Implemented by
 * enums.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Condition extends EventCode {
    /**
     * The part of a condition that is the same for all its events.
     *
     * @param fields the names of the values that {@link Condition#with} takes
     * @param fix the remedy, logged as the last field; empty for none
     */
    record Definition(String topic, Severity severity, String message, List<String> fields, String fix) {
        /** Creates a definition from field names that are separated by spaces. */
        public Definition(String topic, Severity severity, String message, String fields, String fix) {
            this(topic, severity, message, fields.isEmpty() ? List.of() : List.of(fields.split(" ")), fix);
        }
    }

    /** Returns the topic, level, headline, fields and remedy. */
    Definition definition();

    @Override
    default String topic() {
        return definition().topic();
    }

    @Override
    default Severity severity() {
        return definition().severity();
    }

    @Override
    default String message() {
        return definition().message();
    }

    /**
     * Creates an event with this code. Integers become {@code Long}s and all other values strings, so that the event
     * retains no application object.
     *
     * @param values one for each field of the definition, in that order
     * @throws IllegalArgumentException if there are more or fewer values than fields
     */
    default Notice with(@Nullable Object... values) {
        List<String> names = definition().fields();
        if (values.length != names.size()) {
            throw new IllegalArgumentException(
                    name() + " has the fields " + names + ", but got " + values.length + " values");
        }
        Map<String, Object> named = new LinkedHashMap<>();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value instanceof Long || value instanceof Integer) {
                named.put(names.get(i), ((Number) value).longValue());
            } else if (value instanceof Throwable failure) {
                named.put(names.get(i), LogFormat.failure(failure));
            } else {
                named.put(names.get(i), LogFormat.oneLine(value));
            }
        }
        if (!definition().fix().isEmpty()) {
            named.put("fix", definition().fix());
        }
        return new Notice(this, named);
    }
}
