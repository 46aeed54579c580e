package dev.reknit.runtime.event;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.DefaultLoggingEventBuilder;
import org.slf4j.spi.LoggingEventAware;
import org.slf4j.spi.LoggingEventBuilder;

/** A log line with key-value pairs. Only {@link #isPossible} may be called unless SLF4J 2 is present. */
final class StructuredLine {
    private static final Level[] LEVELS = {Level.DEBUG, Level.INFO, Level.WARN, Level.ERROR};

    private final LoggingEventBuilder builder;

    private StructuredLine(LoggingEventBuilder builder) {
        this.builder = builder;
    }

    /** Returns whether this SLF4J supports key-value pairs. */
    static boolean isPossible() {
        try {
            Class.forName("org.slf4j.spi.DefaultLoggingEventBuilder", false, StructuredLine.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException before2) {
            return false;
        }
    }

    /** Begins a line; null if the logger would only write the pairs into the text. */
    static @Nullable StructuredLine begin(Logger logger, Severity severity) {
        LoggingEventBuilder builder = logger.makeLoggingEventBuilder(LEVELS[severity.ordinal()]);
        boolean takesPairs = logger instanceof LoggingEventAware || !(builder instanceof DefaultLoggingEventBuilder);
        return takesPairs ? new StructuredLine(builder) : null;
    }

    void put(String name, @Nullable Object value) {
        var _ = builder.addKeyValue(name, value instanceof Number ? value : String.valueOf(value));
    }

    void log(String text, @Nullable Throwable failure) {
        (failure == null ? builder : builder.setCause(failure)).log(text);
    }
}
