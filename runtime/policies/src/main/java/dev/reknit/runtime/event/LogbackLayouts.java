package dev.reknit.runtime.event;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects Logback layouts that print key-value pairs as text, which would duplicate the pairs that the message already
 * contains. These are the default layout and patterns with {@code %kvp}. Uses reflection, so that the runtime does not
 * depend on Logback.
 */
final class LogbackLayouts {
    private static final String LOGBACK = "ch.qos.logback.classic.";

    private LogbackLayouts() {}

    /** Returns whether all appenders of a logger print the pairs; false also if that is unknown. */
    static boolean printPairsAsText(Logger logger) {
        if (!logger.getClass().getName().startsWith(LOGBACK)) {
            return false;
        }
        try {
            return allAppendersPrintPairs(logger);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    /**
     * Examines the appenders that the events of a logger reach: its own and, as long as each logger is <i>additive</i>,
     * those of its ancestors.
     */
    private static boolean allAppendersPrintPairs(Logger first) throws ReflectiveOperationException {
        boolean hasAppender = false;
        List<Logger> belowFirstAppender = new ArrayList<>();
        for (Logger each = first; each != null; each = parent(each)) {
            Iterator<?> appenders = (Iterator<?>) get(each, "iteratorForAppenders");
            while (appenders != null && appenders.hasNext()) {
                if (!printsPairs(appenders.next())) {
                    return false;
                }
                hasAppender = true;
            }
            if (!hasAppender) {
                belowFirstAppender.add(each);
            } else if (!isAdditive(each)) {
                break;
            }
        }
        if (!hasAppender) {
            return false;
        }
        // The appenders are reached only if the loggers below them are additive. That is checked last, and so is mostly
        // avoided, because since JDK 18 the first reflective call of a method generates classes.
        for (Logger each : belowFirstAppender) {
            if (!isAdditive(each)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAdditive(Logger logger) throws ReflectiveOperationException {
        return !Boolean.FALSE.equals(get(logger, "isAdditive"));
    }

    private static @Nullable Logger parent(Logger logger) {
        String name = logger.getName();
        if (name.equals(Logger.ROOT_LOGGER_NAME)) {
            return null;
        }
        int dot = name.lastIndexOf('.');
        return LoggerFactory.getLogger(dot < 0 ? Logger.ROOT_LOGGER_NAME : name.substring(0, dot));
    }

    private static boolean printsPairs(Object appender) throws ReflectiveOperationException {
        Object encoder = get(appender, "getEncoder");
        Object layout = encoder == null ? null : get(encoder, "getLayout");
        if (layout == null) {
            return false;
        }
        return layout.getClass().getName().equals(LOGBACK + "layout.TTLLLayout")
                || String.valueOf(get(layout, "getPattern")).contains("%kvp");
    }

    /** Calls a getter; returns null if there is none. */
    private static @Nullable Object get(Object target, String getter) throws ReflectiveOperationException {
        for (Method each : target.getClass().getMethods()) {
            if (each.getName().equals(getter) && each.getParameterCount() == 0) {
                return each.invoke(target);
            }
        }
        return null;
    }
}
