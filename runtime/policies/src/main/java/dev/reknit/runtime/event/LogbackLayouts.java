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
    static boolean repeatPairs(Logger logger) {
        if (!logger.getClass().getName().startsWith(LOGBACK)) {
            return false;
        }
        try {
            return allRepeatPairs(logger);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    private static boolean allRepeatPairs(Logger first) throws ReflectiveOperationException {
        boolean any = false;
        List<Logger> withoutAppenders = new ArrayList<>();
        for (Logger each = first; each != null; each = parent(each)) {
            Iterator<?> appenders = (Iterator<?>) get(each, "iteratorForAppenders");
            while (appenders != null && appenders.hasNext()) {
                if (!repeatsPairs(appenders.next())) {
                    return false;
                }
                any = true;
            }
            if (!any) {
                withoutAppenders.add(each);
            } else if (!isAdditive(each)) {
                break;
            }
        }
        // These are asked last, which is mostly never: since JDK 18, the first such call generates classes.
        for (Logger each : withoutAppenders) {
            any = any && isAdditive(each);
        }
        return any;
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

    private static boolean repeatsPairs(Object appender) throws ReflectiveOperationException {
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
