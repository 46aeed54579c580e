package dev.reknit.spring.internal.advice;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds the transaction of a reactive caller, which is in the subscriber's context. Needs Reactor. */
final class ReactiveAttempts {
    private ReactiveAttempts() {}

    /**
     * Wraps a publisher so that, if the subscriber is in a transaction, a failure is passed to the callback before the
     * subscriber receives it.
     */
    static @Nullable Object watch(@Nullable Object publisher, Consumer<Throwable> failedInTransaction) {
        if (publisher instanceof Mono<?> mono) {
            return mono.onErrorResume(failure -> report(failure, failedInTransaction));
        }
        if (publisher instanceof Flux<?> flux) {
            return flux.onErrorResume(failure -> report(failure, failedInTransaction));
        }
        return publisher;
    }

    private static <T> Mono<T> report(Throwable failure, Consumer<Throwable> failedInTransaction) {
        return TransactionSynchronizationManager.forCurrentTransaction()
                .filter(TransactionSynchronizationManager::isActualTransactionActive)
                .onErrorComplete(NoTransactionException.class)
                .doOnNext(active -> failedInTransaction.accept(failure))
                .then(Mono.error(failure));
    }
}
