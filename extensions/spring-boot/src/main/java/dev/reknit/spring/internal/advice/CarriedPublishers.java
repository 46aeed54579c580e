package dev.reknit.spring.internal.advice;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import reactor.core.publisher.Flux;

/** Puts the outcome of a reactive result into a {@link CarriedOutcome}, and takes it out again. Needs Reactor. */
final class CarriedPublishers {
    private CarriedPublishers() {}

    /**
     * Returns a result of the same type, which fails with a {@link CarriedOutcome} in place of some outcomes.
     *
     * @param carriesValues tests the first element; null if there is none
     */
    static Object wrap(Object result, Predicate<@Nullable Object> carriesValues, Predicate<Throwable> carriesFailure) {
        return transform(
                result,
                source -> source.onErrorMap(carriesFailure, failure -> new CarriedOutcome(null, failure))
                        .switchOnFirst((first, all) -> !first.isOnError() && carriesValues.test(first.get())
                                ? all.collectList().flatMapMany(list -> Flux.error(new CarriedOutcome(list, null)))
                                : all));
    }

    /** Returns a result of the same type, with the outcome that was carried. */
    static Object unwrap(Object result) {
        return transform(
                result,
                source -> source.onErrorResume(
                        CarriedOutcome.class,
                        carried -> carried.value instanceof List<?> elements
                                ? Flux.fromIterable(elements)
                                : Flux.error(Objects.requireNonNull(carried.getCause()))));
    }

    /** Applies an operator to a result of any reactive type that Spring knows. Returns any other result unchanged. */
    static Object transform(Object result, UnaryOperator<Flux<Object>> operator) {
        ReactiveAdapter adapter = ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass());
        if (adapter == null) {
            return result;
        }
        Flux<Object> changed = operator.apply(Flux.from(adapter.toPublisher(result)));
        return adapter.fromPublisher(adapter.isMultiValue() ? changed : changed.singleOrEmpty());
    }
}
