package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.runtime.view.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/**
 * Shows the application's policies, pools and stores. Write operations need {@code management.endpoint.reknit.access}
 * to be {@code unrestricted}. Values that may identify hosts or customers are hidden unless {@code show-values} is set.
 */
@Endpoint(id = "reknit", defaultAccess = Access.READ_ONLY)
public final class ReknitEndpoint {
    private static final String BREAKERS = "breakers";

    private final Predicate<SecurityContext> seesAll;

    ReknitEndpoint(Predicate<SecurityContext> seesAll) {
        this.seesAll = seesAll;
    }

    /** Returns all sections. */
    @ReadOperation
    public Map<String, @Nullable Object> program(SecurityContext security) {
        return Disclosure.of(Environment.current().view(), seesAll.test(security));
    }

    /** Returns one section, or null if it does not exist. */
    @ReadOperation
    public @Nullable Object part(SecurityContext security, @Selector String part) {
        return program(security).get(part);
    }

    /** Returns the circuit breakers of a name, or null if there are none. */
    @ReadOperation
    public @Nullable Object breaker(SecurityContext security, @Selector String part, @Selector String name) {
        List<Control> found = part.equals(BREAKERS) ? breakers(name, seesAll.test(security)) : List.of();
        return found.isEmpty() ? null : shown(found, security);
    }

    /**
     * Operates circuit breakers, or a store.
     *
     * @param state for breakers: {@code FORCED_OPEN}, {@code FORCED_CLOSED}, {@code DISABLED} or {@code RESET}
     * @param action for a store: {@code checkpoint}, which returns when the checkpoints are durable
     */
    @WriteOperation
    @SuppressWarnings("deprecation") // Spring Boot 3 knows an optional parameter only by Spring's own annotation.
    public Object operate(
            SecurityContext security,
            @Selector String part,
            @Selector String name,
            @org.springframework.lang.Nullable @Nullable String state,
            @org.springframework.lang.Nullable @Nullable String action) {
        try {
            return switch (part) {
                case BREAKERS -> shown(force(name, String.valueOf(state)), security);
                case "stores" -> checkpoint(name, action);
                default -> throw refused("Only breakers and stores can be operated.");
            };
        } catch (InvalidEndpointRequestException wrong) {
            // Build the response here, because Spring would omit the reason.
            return new WebEndpointResponse<>(
                    Map.of("error", wrong.getReason()), WebEndpointResponse.STATUS_BAD_REQUEST);
        }
    }

    private static List<Control> force(String name, String state) {
        Consumer<Control> change = switch (state.toUpperCase(Locale.ROOT)) {
            case "FORCED_OPEN" -> Control::forceOpen;
            case "FORCED_CLOSED" -> Control::forceClosed;
            case "DISABLED" -> Control::disable;
            case "RESET" -> Control::reset;
            default -> throw refused("state: allowed are FORCED_OPEN, FORCED_CLOSED, DISABLED, RESET.");
        };
        List<Control> overKeys = CircuitBreakers.of(Environment.current()).overAllKeys().stream()
                .filter(each -> Disclosure.selects(name, each.name()))
                .toList();
        List<Control> found = new ArrayList<>(overKeys);
        boolean reset = state.equalsIgnoreCase("RESET");
        for (Control each : breakers(name, true)) {
            String overruledBy = reset ? each.name() : Disclosure.breaker(each.name());
            if (overKeys.stream().noneMatch(over -> over.name().equals(overruledBy))) {
                found.add(each);
            }
        }
        if (found.isEmpty()) {
            throw refused(
                    "There is no breaker of this name. One outside a bean appears with its first call; GET /actuator/reknit/breakers lists them.");
        }
        found.forEach(change);
        return found;
    }

    private static Map<String, Integer> checkpoint(String store, @Nullable String action) {
        if (!"checkpoint".equalsIgnoreCase(action)) {
            throw refused("action: allowed is checkpoint.");
        }
        List<String> found = Environment.system().view().stores().stream()
                .map(StoreView::name)
                .filter(each -> each.equals(store) || Disclosure.store(each).equals(store))
                .toList();
        if (found.isEmpty()) {
            throw refused("There is no store of this name. GET /actuator/reknit/stores lists them.");
        }
        return Map.of(
                "objects", found.stream().mapToInt(Checkpoints::checkpointAll).sum());
    }

    /** Returns the breakers that a name selects. A name without a key selects the breakers of all keys. */
    private static List<Control> breakers(String name, boolean byKey) {
        return CircuitBreakers.of(Environment.current()).all().stream()
                .filter(each -> (byKey && each.name().equals(name)) || Disclosure.selects(name, each.name()))
                .toList();
    }

    private Object shown(List<Control> breakers, SecurityContext security) {
        return breakers.stream()
                .map(each -> Disclosure.of(each.view(), seesAll.test(security)))
                .toList();
    }

    private static InvalidEndpointRequestException refused(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }
}
