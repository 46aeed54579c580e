package dev.reknit.runtime.event;

import dev.reknit.runtime.internal.LoggedFailure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.SubstituteLogger;

/**
 * Logs each event as one line: headline, code, then {@code name=value} pairs. The logger is {@code reknit.} followed by
 * the event's topic, such as {@code reknit.retry}. A provider with structured logging also gets the pairs as key-value
 * pairs, unless it would only repeat them in the text. Works with SLF4J 1.7 and 2.
 *
 * <p>So that an outage cannot flood the log, each code at each site may write a burst of ten lines, and then one per
 * second. The next line has the number of omitted ones in {@code suppressed}.
 *
 * <p>If SLF4J has no provider, errors and warnings go to the {@link ErrorStream}.
 *
 * @hidden Internal; not part of the API.
 */
public final class Slf4jListener implements Listener {
    /**
     * The codes that are limited for each instance of a pool, so that the log names all that have failed or returned.
     * Demotions are not among them: any success ends one, so a flaky instance is demoted again and again.
     */
    private static final Set<String> INSTANCE_STATES =
            Set.of("INSTANCE_EJECTED", "INSTANCE_RETURNED", "INSTANCE_DOWN", "INSTANCE_UP");

    /** The codes that are limited by their field {@code at}, since a notice has no {@link Site}. */
    private static final Set<String> NOTICES_AT_A_SITE =
            Set.of("INSTANCE_DEMOTED", "POOL_FAILED", "POOL_RECOVERED", "FAILURE_NOT_RETRIED");

    /** Whether this version of SLF4J supports key-value pairs. */
    private final boolean knowsPairs = StructuredLine.isPossible();

    private final Map<String, Logger> loggers = new ConcurrentHashMap<>();

    /** The log budgets by member and code. They are garbage-collected with the class that owns the site. */
    private final ClassValue<Map<String, Map<Object, LogBudget>>> budgets = new ClassValue<>() {
        @Override
        protected Map<String, Map<Object, LogBudget>> computeValue(Class<?> owner) {
            return new ConcurrentHashMap<>();
        }
    };

    /** Creates a listener that logs through the SLF4J visible to this class. */
    public Slf4jListener() {}

    /** Returns a new listener, or an empty result if SLF4J is not on the class path. */
    public static Optional<Slf4jListener> ifPresent() {
        try {
            Slf4jListener listener = new Slf4jListener();
            listener.logger("retry");
            return Optional.of(listener);
        } catch (LinkageError missing) {
            return Optional.empty();
        }
    }

    /** Returns whether the event would be written if it were published now. */
    public boolean takes(Event event) {
        Logger logger = logger(event.topic());
        return isEnabled(logger, event.severity()) || (dropsAll(logger) && ErrorStream.takes(event));
    }

    /** Returns whether the logger of a topic has DEBUG enabled. */
    public boolean isDebugEnabled(String topic) {
        return logger(topic).isDebugEnabled();
    }

    @Override
    public void on(Event event) {
        on(event, "");
    }

    /** Logs an event with the request of its call, unless that is empty. */
    public void on(Event event, String request) {
        Logger logger = logger(event.topic());
        if (!isEnabled(logger, event.severity())) {
            if (dropsAll(logger)) {
                ErrorStream.INSTANCE.on(event);
            }
            return;
        }
        long suppressed = takeFromBudget(event);
        if (suppressed >= 0) {
            write(logger, event, request, suppressed);
        }
    }

    /**
     * Charges a line to the budget of an event's code and site. Events without a site have no limit.
     *
     * @return the number of lines that were omitted before this one; negative if this one must be omitted
     */
    private long takeFromBudget(Event event) {
        Site site = event.site();
        EventCode code = event.eventCode();
        if (site == null && NOTICES_AT_A_SITE.contains(code.name())) {
            site = new Site(Notice.class, String.valueOf(Events.values(event).get("at")));
        }
        if (site == null) {
            return 0;
        }
        long now = System.nanoTime();
        LogBudget budget = budget(event, code, site);
        return INSTANCE_STATES.contains(code.name())
                ? budget.take(String.valueOf(Events.values(event).get("instance")), now)
                : budget.take(now);
    }

    private LogBudget budget(Event event, EventCode code, Site site) {
        Map<String, Map<Object, LogBudget>> ofOwner = budgets.get(site.owner());
        Map<Object, LogBudget> ofSite = ofOwner.get(site.member());
        if (ofSite == null) {
            Map<Object, LogBudget> empty = new ConcurrentHashMap<>();
            ofSite = Objects.requireNonNullElse(ofOwner.putIfAbsent(site.member(), empty), empty);
        }
        // A kind is its own key, so that a suppressed line allocates nothing. Records of applications may share a code.
        Object source = code instanceof Kind ? code : List.of(event.getClass(), code.name());
        LogBudget known = ofSite.get(source);
        if (known != null) {
            return known;
        }
        LogBudget created = new LogBudget();
        return Objects.requireNonNullElse(ofSite.putIfAbsent(source, created), created);
    }

    private static boolean isEnabled(Logger logger, Severity severity) {
        return switch (severity) {
            case DEBUG -> logger.isDebugEnabled();
            case INFO -> logger.isInfoEnabled();
            case WARN -> logger.isWarnEnabled();
            case ERROR -> logger.isErrorEnabled();
        };
    }

    private static void log(Logger logger, Severity severity, String line, @Nullable Throwable failure) {
        switch (severity) {
            case DEBUG -> logger.debug(line, failure);
            case INFO -> logger.info(line, failure);
            case WARN -> logger.warn(line, failure);
            case ERROR -> logger.error(line, failure);
        }
    }

    /**
     * Returns whether a logger discards all output. A logger that was requested during SLF4J's initialization is a
     * substitute for the real logger, so its delegate is checked.
     */
    static boolean dropsAll(Logger logger) {
        return logger instanceof NOPLogger || (logger instanceof SubstituteLogger early && early.isDelegateNOP());
    }

    private void write(Logger logger, Event event, String request, long suppressed) {
        Severity severity = event.severity();
        StringBuilder line = new StringBuilder(event.message());
        StructuredLine structured =
                knowsPairs && !LogbackLayouts.printPairsAsText(logger) ? StructuredLine.begin(logger, severity) : null;
        Fields fields = new Fields() {
            @Override
            public void put(String name, @Nullable Object value) {
                LogFormat.append(line, name, value);
                putAlias(name, value);
            }

            @Override
            public void putAlias(String name, @Nullable Object value) {
                if (structured != null) {
                    structured.put(name, value);
                }
            }
        };
        Events.fields(event, fields);
        if (!request.isEmpty()) {
            fields.put("request", request);
        }
        String tenant = Events.tenant();
        if (!tenant.isEmpty()) {
            fields.put("tenant", tenant);
        }
        if (suppressed > 0) {
            fields.put("suppressed", suppressed);
        }
        if (structured != null) {
            structured.log(line.toString(), LoggedFailure.of(event));
        } else {
            log(logger, severity, line.toString(), LoggedFailure.of(event));
        }
    }

    private Logger logger(String topic) {
        Logger known = loggers.get(topic);
        if (known == null) {
            known = LoggerFactory.getLogger("reknit." + topic);
            loggers.put(topic, known);
        }
        return known;
    }
}
