package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Classify;
import dev.reknit.Retry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.test.util.AopTestUtils;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Guarded publishers inside the reactive transaction of their subscriber. */
class ReactiveTransactionsTest {
    private final List<String> seen = new CopyOnWriteArrayList<>();

    private final Mono<String> conflictsOnce = Mono.fromCallable(() -> {
        boolean first = !seen.contains("attempt");
        seen.add("attempt");
        if (first) {
            throw new ConcurrencyFailureException("conflict");
        }
        return "booked";
    });

    @Transactional
    static class Ledger {
        @Retry(jitter = 0)
        Mono<String> post(Mono<String> work) {
            return work;
        }

        @Retry(jitter = 0)
        Flux<String> postAll(Mono<String> work) {
            return work.flux();
        }

        @Retry(jitter = 0)
        @Classify(failIf = "isDeclined")
        Mono<String> classified(Mono<String> work) {
            return work;
        }

        private boolean isDeclined(String result) {
            return result.equals("declined");
        }
    }

    @SuppressWarnings("serial")
    private final class Transactions extends AbstractReactiveTransactionManager {
        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager current) {
            return current.hasResource(this);
        }

        @Override
        protected boolean isExistingTransaction(Object transaction) {
            return (Boolean) transaction;
        }

        @Override
        protected Mono<Void> doBegin(TransactionSynchronizationManager current, Object any, TransactionDefinition as) {
            current.bindResource(this, "connection");
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager current, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> seen.add("commit"));
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager current, GenericReactiveTransaction status) {
            return Mono.fromRunnable(() -> seen.add("rollback"));
        }

        @Override
        protected Mono<Void> doSetRollbackOnly(
                TransactionSynchronizationManager current, GenericReactiveTransaction status) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCleanupAfterCompletion(TransactionSynchronizationManager current, Object transaction) {
            return Mono.fromRunnable(() -> current.unbindResourceIfPossible(this));
        }
    }

    private void assertEachAttemptHasATransaction(Function<Ledger, Mono<String>> call) {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.register(TransactionsTest.OfClasses.class, ReknitAutoConfiguration.class, Ledger.class);
            context.registerBean(ReactiveTransactionManager.class, Transactions::new);
            context.refresh();

            assertThat(call.apply(context.getBean(Ledger.class)).block()).isEqualTo("booked");
            assertThat(seen).containsExactly("attempt", "rollback", "attempt", "commit");
        }
    }

    private static Ledger target(Ledger proxy) {
        return AopTestUtils.getTargetObject(proxy);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void joinedMono_leavesTheRetryToTheCaller(boolean onThis) {
        assertEachAttemptHasATransaction(proxy -> proxy.post((onThis ? target(proxy) : proxy).post(conflictsOnce)));
    }

    @Test
    void joinedFlux_leavesTheRetryToTheCaller() {
        assertEachAttemptHasATransaction(
                proxy -> proxy.post(proxy.postAll(conflictsOnce).last()));
    }

    @Test
    void callOnThisWithoutTransaction_hasOneForEachAttempt() {
        assertEachAttemptHasATransaction(proxy -> target(proxy).post(conflictsOnce));
    }

    @Test
    void checkedException_isRolledBackBeforeItsRetry() {
        assertEachAttemptHasATransaction(proxy -> proxy.post(conflictsOnce.onErrorMap(IOException::new)));
    }

    @Test
    void failedResult_isRolledBackBeforeItsRetry() {
        assertEachAttemptHasATransaction(proxy -> proxy.classified(conflictsOnce.onErrorReturn("declined")));
    }

    @Test
    void joinedFailedResult_leavesTheRetryToTheCaller() {
        assertEachAttemptHasATransaction(
                proxy -> proxy.classified(proxy.classified(conflictsOnce.onErrorReturn("declined"))));
    }
}
