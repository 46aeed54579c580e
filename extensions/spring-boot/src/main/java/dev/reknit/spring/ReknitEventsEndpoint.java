package dev.reknit.spring;

import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Events;
import dev.reknit.runtime.event.Occurrence;
import dev.reknit.runtime.event.Site;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/**
 * Shows the latest events. Strings that may contain user data or secrets, such as exception messages, are hidden unless
 * {@code management.endpoint.reknitevents.show-values} is set.
 */
@Endpoint(id = "reknitevents", defaultAccess = Access.READ_ONLY)
public final class ReknitEventsEndpoint {
    private static final Pattern CLASS_OF_FAILURE =
            Pattern.compile("([\\w$]+(?:\\.[\\w$]+)+)(?:[:;].*)?", Pattern.DOTALL);

    private final RecentEvents events;
    private final Predicate<SecurityContext> seesAll;

    ReknitEventsEndpoint(RecentEvents events, Predicate<SecurityContext> seesAll) {
        this.events = events;
        this.seesAll = seesAll;
    }

    /**
     * An event.
     *
     * @param call the number of the call, the same for all its events; 0 for none
     * @param values the fields, beginning with {@code code}
     */
    public record Shown(
            Instant time,
            long call,
            String topic,
            String level,
            String message,
            Map<String, @Nullable Object> values) {}

    /**
     * Returns the latest events, oldest first.
     *
     * @param topic such as {@code retry}; null for all
     * @param method a prefix of the method as the log or a meter shows it; null for all
     * @param since the earliest time; null for all
     */
    public Map<String, List<Shown>> events(
            SecurityContext security, @Nullable String topic, @Nullable String method, @Nullable Instant since) {
        return events(security, topic, method, since, null);
    }

    /**
     * Returns the latest events that match all given filters, oldest first.
     *
     * @param code such as {@code BACKUP_FAILED}; null for all
     */
    @ReadOperation
    @SuppressWarnings("deprecation") // Spring Boot 3 knows an optional parameter only by Spring's own annotation.
    public Map<String, List<Shown>> events(
            SecurityContext security,
            @org.springframework.lang.Nullable @Nullable String topic,
            @org.springframework.lang.Nullable @Nullable String method,
            @org.springframework.lang.Nullable @Nullable Instant since,
            @org.springframework.lang.Nullable @Nullable String code) {
        boolean shown = seesAll.test(security);
        return Map.of(
                "events",
                events.all().stream()
                        .filter(each -> topic == null || each.event().topic().equals(topic))
                        .filter(each ->
                                code == null || each.event().eventCode().name().equals(code))
                        .filter(each -> method == null || isAt(each.event().site(), method))
                        .filter(each -> since == null || !each.time().isBefore(since))
                        .map(each -> show(each, shown))
                        .toList());
    }

    private static boolean isAt(@Nullable Site site, String method) {
        return site != null
                && (site.toString().startsWith(method)
                        || (site.owner().getName() + "." + site.member()).startsWith(method));
    }

    private static Shown show(Occurrence occurrence, boolean all) {
        Event event = occurrence.event();
        Map<String, @Nullable Object> values = Events.values(event);
        // Overwrites every value but the code, which is never hidden.
        event.fields((name, value) -> values.put(name, show(name, value, all || isOwnReason(event, name, value))));
        return new Shown(
                occurrence.time(),
                occurrence.call(),
                event.topic(),
                event.severity().name(),
                event.message(),
                values);
    }

    /** Returns whether a field says why a retry gave up or a breaker changed, without quoting an exception. */
    private static boolean isOwnReason(Event event, String name, @Nullable Object value) {
        return name.equals("reason")
                && List.of("retry", "circuitbreaker").contains(event.topic())
                && !String.valueOf(value).contains(":");
    }

    private static @Nullable Object show(String name, @Nullable Object value, boolean all) {
        if (value == null || value instanceof Number || value instanceof Boolean) {
            return value;
        }
        String text = value.toString();
        if (all || value instanceof Site || value instanceof Enum<?>) {
            return text;
        }
        if (name.equals("breaker")) {
            return Disclosure.breaker(text);
        }
        var failure = CLASS_OF_FAILURE.matcher(text);
        return name.equals("failure") && failure.matches() ? failure.group(1) : SanitizableData.SANITIZED_VALUE;
    }
}
