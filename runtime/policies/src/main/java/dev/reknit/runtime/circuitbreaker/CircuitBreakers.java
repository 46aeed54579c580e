package dev.reknit.runtime.circuitbreaker;

import dev.reknit.BreakerState;
import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.States;
import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.view.BreakerView;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Inspects and controls the circuit breakers of an environment. A breaker exists from the first call of its method,
 * object or key; breakers of Spring beans exist from the start. Thread-safe.
 */
public final class CircuitBreakers {
    private final Environment environment;

    private CircuitBreakers(Environment environment) {
        this.environment = environment;
    }

    /** Returns the breakers of an environment; {@link Environment#system()} is the application's. */
    public static CircuitBreakers of(Environment environment) {
        return new CircuitBreakers(environment);
    }

    /** Returns all breakers. */
    public List<Control> all() {
        return find(_ -> true);
    }

    /**
     * Returns the breakers that a method uses, including one that it shares by a name or with its class. There are
     * several if its scope is an object or a key.
     *
     * @param type the class of the objects that it is called on; the method's own if it is static
     * @param method its name, or name and parameters as the log shows them, such as {@code fetch(String)}; {@code *}
     *     for the breaker of the class
     */
    public List<Control> of(Class<?> type, String method) {
        Predicate<States.Entry<?>> wanted =
                entry -> entry.bean().filter(type::equals).isPresent()
                        && (entry.name().equals(method) || entry.name().startsWith(method + "("));
        if (method.equals("*")) {
            return find(wanted);
        }
        return environment.states().all(BreakerSelector[].class).stream()
                .filter(wanted)
                .flatMap(entry -> BreakerSelector.registered(entry.state()).all().stream())
                .distinct()
                .map(each -> new Control(each, environment.clock()))
                .toList();
    }

    /** Returns the breakers with a {@link CircuitBreaker#name()}. */
    public List<Control> named(String name) {
        return find(entry -> entry.bean().isEmpty() && entry.name().equals(name));
    }

    /** Returns a control for each method with per-key or per-instance breakers. Forcing it overrides all of them. */
    public List<Control> overAllKeys() {
        return environment.states().all(BreakerGroup.class).stream()
                .map(each -> new Control(each.state().whole(), environment.clock()))
                .toList();
    }

    private List<Control> find(Predicate<States.Entry<?>> wanted) {
        Stream<Breaker> single =
                environment.states().all(Breaker.class).stream().filter(wanted).map(States.Entry::state);
        Stream<Breaker> grouped = environment.states().all(BreakerGroup.class).stream()
                .filter(wanted)
                .flatMap(entry -> entry.state().all().stream());
        return Stream.concat(single, grouped)
                .map(each -> new Control(each, environment.clock()))
                .toList();
    }

    /** One breaker. */
    public static final class Control {
        private final Breaker breaker;
        private final Clock clock;

        Control(Breaker breaker, Clock clock) {
            this.breaker = breaker;
            this.clock = clock;
        }

        /** Returns the name in messages: the method, with the key if it has one, or the name that was given. */
        public String name() {
            return breaker.name();
        }

        /** Returns the state. An open breaker becomes half-open only when the next call arrives. */
        public BreakerState state() {
            return breaker.state();
        }

        /** Returns a snapshot of the state, with its window and thresholds. */
        public BreakerView view() {
            return breaker.views(breaker.name(), clock).get(0);
        }

        /** Returns the minimum time for which calls are still rejected; zero unless the breaker is open. */
        public Duration untilHalfOpen() {
            return Duration.ofNanos(breaker.untilHalfOpenNanos(clock.nanoTime()));
        }

        /** Returns the total time spent in a state. */
        public Duration timeIn(BreakerState state) {
            return breaker.timeIn(state, clock.nanoTime());
        }

        /** Returns the counters. */
        public BreakerCounters counters() {
            return breaker.counters();
        }

        /** Opens the breaker from any state, as failures would. Its delay starts now. */
        public void open() {
            breaker.openNow(clock);
        }

        /** Makes the breaker half-open from any state, so that the next calls are trials. */
        public void halfOpen() {
            breaker.halfOpenNow(clock);
        }

        /** Rejects calls until the breaker is reset. */
        public void forceOpen() {
            breaker.force(BreakerState.FORCED_OPEN, clock);
        }

        /** Admits all calls until the breaker is reset; failures are still counted. */
        public void forceClosed() {
            breaker.force(BreakerState.FORCED_CLOSED, clock);
        }

        /** Admits all calls and counts nothing until the breaker is reset. */
        public void disable() {
            breaker.force(BreakerState.DISABLED, clock);
        }

        /** Closes the breaker with an empty window, and ends any forced state. */
        public void reset() {
            breaker.reset(clock);
        }

        @Override
        public String toString() {
            return breaker.name() + " " + breaker.state();
        }
    }
}
