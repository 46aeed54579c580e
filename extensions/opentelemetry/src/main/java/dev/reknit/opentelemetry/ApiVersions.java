package dev.reknit.opentelemetry;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.logs.LogRecordBuilder;
import io.opentelemetry.context.Context;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Calls the methods that OpenTelemetry has added since 1.49, which Spring Boot 3.5 selects, or does without them. */
final class ApiVersions {
    private static final @Nullable Method SET_EVENT_NAME = find(LogRecordBuilder.class, "setEventName", String.class);
    private static final @Nullable Method IS_SET = find(GlobalOpenTelemetry.class, "isSet");

    private ApiVersions() {}

    private static @Nullable Method find(Class<?> type, String name, Class<?>... parameters) {
        try {
            return type.getMethod(name, parameters);
        } catch (NoSuchMethodException older) {
            return null;
        }
    }

    /** Names a log record. Before records had names, the conventions put the name into an attribute. */
    static void setEventName(LogRecordBuilder record, String name) {
        if (SET_EVENT_NAME == null) {
            record.setAttribute("event.name", name);
            return;
        }
        try {
            SET_EVENT_NAME.invoke(record, name);
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /**
     * Returns whether the application has a global instance. {@code GlobalOpenTelemetry.get} would install an empty
     * one, and so make a later {@code set} of the application fail.
     */
    static boolean hasGlobal() {
        try {
            if (IS_SET != null) {
                return (Boolean) IS_SET.invoke(null);
            }
            Field global = GlobalOpenTelemetry.class.getDeclaredField("globalOpenTelemetry");
            global.setAccessible(true);
            // OpenTelemetry's agent leaves that field empty, and answers "get" itself. It also supplies the contexts.
            return global.get(null) != null
                    || Context.root().getClass().getName().startsWith("io.opentelemetry.javaagent.");
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(failure);
        }
    }
}
