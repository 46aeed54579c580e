package dev.reknit.runtime.event;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Renders events with their code, for listeners that display or export them. The code is the first field, {@code code}.
 * If an application's event has a field of that name itself, the code is named {@code eventCode}.
 */
public final class Events {
    /** Null unless the application has declared a tenant. */
    private static volatile @Nullable Supplier<String> tenants;

    private Events() {}

    /**
     * Sets the source of the tenant that a log line names.
     *
     * @hidden Internal; not part of the API.
     */
    public static void nameTenantsBy(Supplier<String> current) {
        tenants = current;
    }

    /**
     * Returns the tenant that a log line names; empty for none.
     *
     * @hidden Internal; not part of the API.
     */
    public static String tenant() {
        Supplier<String> current = tenants;
        return current == null ? "" : current.get();
    }

    /** Returns the name of the code and all values of an event by field name, in log order. */
    public static Map<String, @Nullable Object> values(Event event) {
        Map<String, @Nullable Object> values = new LinkedHashMap<>();
        fields(event, values::put);
        return values;
    }

    /** Passes the name of an event's code, and then the event's values, to the given receiver. */
    public static void fields(Event event, Fields to) {
        boolean[] taken = {false};
        if (event instanceof ExtensionEvent) {
            event.fields((name, value) -> taken[0] |= name.equals("code"));
        }
        to.put(taken[0] ? "eventCode" : "code", event.eventCode().name());
        event.fields(to);
    }

    /** Returns the headline and the {@code name=value} pairs for a console: on one line, without quotes or aliases. */
    public static String line(Event event) {
        StringBuilder line = new StringBuilder(event.message());
        fields(event, new Fields() {
            @Override
            public void put(String name, @Nullable Object value) {
                line.append(' ').append(name).append('=').append(LogFormat.oneLine(value));
            }

            @Override
            public void putAlias(String name, @Nullable Object value) {}
        });
        return line.toString();
    }
}
