package dev.reknit.opentelemetry;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Event.AttemptBegan;
import dev.reknit.runtime.event.Event.AttemptEnded;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.OccurrenceListener;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.logs.LogRecordBuilder;
import io.opentelemetry.api.logs.Logger;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.context.Context;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Emits events as named log records, each linked to the span in which it occurred. */
final class EventLog implements OccurrenceListener {
    static final String SCOPE = "dev.reknit";

    /** The accessor of each event type's {@code Throwable} component, if it has one. */
    private static final ClassValue<Optional<Method>> FAILURE = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            return Stream.ofNullable(type.getRecordComponents())
                    .flatMap(Stream::of)
                    .filter(each -> Throwable.class.isAssignableFrom(each.getType()))
                    .map(RecordComponent::getAccessor)
                    .findFirst();
        }
    };

    private final Logger logger;

    EventLog(OpenTelemetry telemetry) {
        logger = telemetry.getLogsBridge().loggerBuilder(SCOPE).build();
    }

    @Override
    public boolean wants(Class<? extends Event> type) {
        return type != AttemptBegan.class && type != AttemptEnded.class;
    }

    @Override
    public void on(Occurrence occurrence) {
        Event event = occurrence.event();
        LogRecordBuilder record = logger.logRecordBuilder()
                .setTimestamp(occurrence.time())
                .setContext(Context.current())
                .setSeverity(severity(event))
                .setSeverityText(event.severity().name())
                .setBody(event.message());
        ApiVersions.setEventName(record, "reknit." + event.topic() + "." + name(event));
        Events.fields(event, (name, value) -> {
            if (value instanceof Long || value instanceof Integer) {
                record.setAttribute("reknit." + name, ((Number) value).longValue());
            } else {
                record.setAttribute("reknit." + name, String.valueOf(value));
            }
        });
        FAILURE.get(event.getClass()).map(each -> failure(each, event)).ifPresent(each -> setException(record, each));
        record.emit();
    }

    private static void setException(LogRecordBuilder record, Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        Class<?> type = failure.getClass();
        record.setAttribute("exception.type", Objects.requireNonNullElse(type.getCanonicalName(), type.getName()));
        record.setAttribute("exception.stacktrace", trace.toString());
        String message = failure.getMessage();
        if (message != null) {
            record.setAttribute("exception.message", message);
        }
    }

    private static @Nullable Throwable failure(Method accessor, Event event) {
        try {
            return (Throwable) accessor.invoke(event);
        } catch (ReflectiveOperationException ofHiddenClass) {
            return null;
        }
    }

    /** Returns the event's kind without its topic prefix: {@code opened} for {@code CIRCUIT_BREAKER_OPENED}. */
    private static String name(Event event) {
        String kind = event.kind().name().toLowerCase(Locale.ROOT);
        String topic = event.topic();
        String plain = kind.replace("_", "");
        if (!plain.startsWith(topic) || plain.length() == topic.length()) {
            return kind;
        }
        int at = 0;
        for (int letters = 0; letters < topic.length(); at++) {
            letters += kind.charAt(at) == '_' ? 0 : 1;
        }
        return kind.substring(at + (kind.charAt(at) == '_' ? 1 : 0));
    }

    private static Severity severity(Event event) {
        return switch (event.severity()) {
            case DEBUG -> Severity.DEBUG;
            case INFO -> Severity.INFO;
            case WARN -> Severity.WARN;
            case ERROR -> Severity.ERROR;
        };
    }
}
