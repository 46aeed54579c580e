package dev.reknit.runtime.event;

import dev.reknit.runtime.internal.LoggedFailure;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Writes errors and warnings to stderr, for applications without a log: the first event of each code at each site, and
 * up to a thousand lines for each code. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class ErrorStream implements Listener {
    /** The instance of the process. */
    public static final ErrorStream INSTANCE = new ErrorStream(ErrorStream::print);

    private static final int MAX_LINES_PER_CODE = 1_000;

    /**
     * The sites already reported for each code. They are stored as strings, because a reference to a class would retain
     * the class loader of a stopped application.
     */
    private final Map<String, Set<String>> writtenByCode = new ConcurrentHashMap<>();

    private final Consumer<Event> printer;

    ErrorStream(Consumer<Event> printer) {
        this.printer = printer;
    }

    /** Returns whether an event is a warning or an error. */
    public static boolean takes(Event event) {
        return event.severity().compareTo(Severity.WARN) >= 0;
    }

    @Override
    public void on(Event event) {
        if (!takes(event)) {
            return;
        }
        Set<String> written =
                writtenByCode.computeIfAbsent(event.eventCode().name(), code -> ConcurrentHashMap.newKeySet());
        if (written.size() < MAX_LINES_PER_CODE && written.add(source(event))) {
            printer.accept(event);
        }
    }

    /** Returns what distinguishes an event from the repetitions of its code. */
    private static String source(Event event) {
        if (event.site() != null) {
            return event.getClass().getName() + " " + event.site();
        }
        String code = event.eventCode().name();
        if (code.equals("REPEAT_WITHHELD") || code.equals("INSTANCE_DEMOTED")) {
            // Their failure and instance may differ in every call.
            var values = Events.values(event);
            return values.get("at") + " " + values.get("reason");
        }
        return line(event);
    }

    /** Writes an event, regardless of its severity and of the limits. */
    public static void print(Event event) {
        System.err.println(line(event));
        Throwable failure = LoggedFailure.of(event);
        if (failure != null) {
            failure.printStackTrace(System.err);
        }
    }

    private static String line(Event event) {
        return "reknit: " + event.severity() + " " + Events.line(event);
    }
}
