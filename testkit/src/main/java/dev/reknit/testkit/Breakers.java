package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.PlanContext;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Sets the state of the circuit breakers of a test, including those that do not exist before the first call.
 *
 * <pre>{@code
 * @Test
 * void breakerOpen_cachedPriceAnswers(Breakers breakers) {
 *     breakers.of(Prices.class, "price").forceOpen();
 *     assertThat(prices.price("tea")).isEqualTo(CACHED);
 * }
 * }</pre>
 *
 * <p>Per-instance and per-key breakers are forced only if they exist. To inspect breakers, use {@link CircuitBreakers}.
 * Thread-safe.
 */
public final class Breakers {
    private final Environment environment;
    private final Map<Selection, Chosen> chosen = new ConcurrentHashMap<>();

    Breakers(Environment environment) {
        this.environment = environment;
    }

    /**
     * Selects the breakers of the methods or the guard with this name, in a class and its subclasses.
     *
     * @param method the name, without parameters
     */
    public Chosen of(Class<?> type, String method) {
        return chosen.computeIfAbsent(new OfMethod(type, method), Chosen::new);
    }

    /** Selects a named breaker. */
    public Chosen named(String name) {
        return chosen.computeIfAbsent(new Named(name), Chosen::new);
    }

    /** Applies the pending commands to the breakers of a plan that is being built. */
    void planned(PlanContext context) {
        chosen.values().forEach(each -> each.planned(context));
    }

    /** Returns the selections that matched no breaker of any called method. */
    List<Chosen> unmatched() {
        return chosen.values().stream().filter(each -> !each.matched).toList();
    }

    private interface Selection {
        List<Control> among(CircuitBreakers all, PlanContext of);
    }

    private record OfMethod(Class<?> type, String method) implements Selection {
        @Override
        public List<Control> among(CircuitBreakers all, PlanContext of) {
            boolean meant =
                    type.isAssignableFrom(of.bean()) && of.method().name().equals(method);
            return meant ? all.of(of.bean(), of.method().site().member()) : List.of();
        }

        @Override
        public String toString() {
            return type.getSimpleName() + "." + method;
        }
    }

    private record Named(String name) implements Selection {
        @Override
        public List<Control> among(CircuitBreakers all, PlanContext of) {
            return all.named(name);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /**
     * A state change that is applied to each breaker only once, so that the breaker can later leave that state by
     * itself.
     */
    private record Command(Consumer<Control> change, Set<String> changed) {}

    /** A selection of breakers. */
    public final class Chosen {
        private final Selection selection;
        private volatile boolean matched;

        private volatile Command command = new Command(_ -> {}, ConcurrentHashMap.newKeySet());

        private Chosen(Selection selection) {
            this.selection = selection;
        }

        /** Rejects all calls until {@link #reset}. */
        public void forceOpen() {
            apply(Control::forceOpen);
        }

        /** Admits all calls until {@link #reset}, and still records their outcomes. */
        public void forceClosed() {
            apply(Control::forceClosed);
        }

        /** Admits all calls and records nothing until {@link #reset}. */
        public void disable() {
            apply(Control::disable);
        }

        /**
         * Opens the breakers as failures would. The delay begins now, or with the first call if there has been none.
         */
        public void open() {
            apply(Control::open);
        }

        /** Makes the breakers half-open, so that the next calls are trials. */
        public void halfOpen() {
            apply(Control::halfOpen);
        }

        /** Closes the breakers with an empty window, and ends any forced state. */
        public void reset() {
            apply(Control::reset);
        }

        private void apply(Consumer<Control> change) {
            command = new Command(change, ConcurrentHashMap.newKeySet());
            // Rebuilding the existing plans makes each of them pass through planned().
            environment.replan();
        }

        private void planned(PlanContext context) {
            Command latest = command;
            for (Control each : selection.among(CircuitBreakers.of(environment), context)) {
                matched = true;
                if (latest.changed.add(each.name())) {
                    latest.change.accept(each);
                }
            }
        }

        @Override
        public String toString() {
            return selection.toString();
        }
    }
}
