package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.CircuitBreakerOpenException;
import dev.reknit.Fallback;
import dev.reknit.Redundant;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.circuitbreaker.CircuitBreakers.Control;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.AopTestUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.MatchAlwaysTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Guarded transactional methods that are called inside a transaction, or past their proxy.
 *
 * <p>A failure that dooms the caller's transaction must reach the caller, without a retry or fallback inside that
 * transaction. Each attempt inserts one row, so the committed rows show which attempts were rolled back.
 */
class JoinedTransactionsTest {
    private static AnnotationConfigApplicationContext context;

    private final JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
    private final Ledger proxy = context.getBean(Ledger.class);
    private final AtomicInteger attempts = new AtomicInteger();

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class Transactions {
        /** Built as Spring Data builds a repository: a proxy with its own transactional advice, and no target. */
        @Bean
        Repository repository(TransactionManager manager) {
            ProxyFactory factory = new ProxyFactory(
                    Repository.class, new TransactionInterceptor(manager, new MatchAlwaysTransactionAttributeSource()));
            factory.addAdvice((MethodInterceptor) call -> ((Callable<?>) call.getArguments()[0]).call());
            return (Repository) factory.getProxy();
        }
    }

    static class Teller {
        Ledger ledger = context.getBean(Ledger.class);
        final List<String> notes = new ArrayList<>();

        @Checkpointed
        void fail(Runnable work) {
            notes.add("begun");
            work.run();
            throw new IllegalStateException();
        }
    }

    interface Repository {
        @Retry(jitter = 0)
        String save(Callable<String> work) throws Exception;
    }

    static class Ledger {
        @Transactional
        String book(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Retry(jitter = 0)
        String post(Callable<String> work) throws Exception {
            return work.call();
        }

        @Retry(jitter = 0)
        String withoutTransaction(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional(noRollbackFor = EOFException.class)
        @Retry(jitter = 0)
        String tolerant(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @Retry(jitter = 0)
        String separate(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional(propagation = Propagation.NESTED)
        @Retry(jitter = 0)
        String nested(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Retry(jitter = 0)
        CompletableFuture<String> staged(Callable<String> work) {
            try {
                return CompletableFuture.completedFuture(work.call());
            } catch (Exception failure) {
                return CompletableFuture.failedFuture(failure);
            }
        }

        @Transactional
        @Fallback(fallbackMethod = "cached")
        @CircuitBreaker(name = "ledger")
        String answered(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Redundant(alternates = "again")
        String withAlternate(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Retry(jitter = 0)
        @Timeout(value = 600_000, mode = TimeoutMode.ABANDON)
        String onOtherThread(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @Timeout(value = 600_000, mode = TimeoutMode.ABANDON)
        String onceOnOtherThread(Callable<String> work) throws Exception {
            return work.call();
        }

        private String again(Callable<String> work) throws Exception {
            return work.call();
        }

        private String cached(Exception failure) {
            return failure.getClass().getSimpleName();
        }
    }

    static class Seeder implements InitializingBean {
        private final JdbcTemplate jdbc;
        private final AtomicInteger attempts = new AtomicInteger();

        Seeder(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        public void afterPropertiesSet() {
            seed();
        }

        @Transactional
        @Retry(jitter = 0)
        void seed() {
            Rows.insert(jdbc);
            if (attempts.incrementAndGet() == 1) {
                throw new ConcurrencyFailureException("conflict");
            }
        }
    }

    @BeforeAll
    static void start() {
        context = new AnnotationConfigApplicationContext(
                Transactions.class, Rows.class, ReknitAutoConfiguration.class, Ledger.class, Unrelated.class);
    }

    @AfterAll
    static void stop() {
        context.close();
    }

    @BeforeEach
    void empty() {
        Rows.take(jdbc);
        breaker().reset();
    }

    private static Control breaker() {
        return Reknit.circuitBreakers().named("ledger").get(0);
    }

    /** A call of the object behind the proxy is what a call on {@code this} is. */
    private Ledger ledger(boolean onThis) {
        return onThis ? AopTestUtils.getTargetObject(proxy) : proxy;
    }

    private Callable<String> failsOnce(Exception failure) {
        return () -> {
            Rows.insert(jdbc);
            if (attempts.incrementAndGet() == 1) {
                throw failure;
            }
            return "booked";
        };
    }

    private Callable<String> conflictsOnce() {
        return failsOnce(new ConcurrencyFailureException("conflict"));
    }

    private void assertOutcome(int made, int rows) {
        assertThat(List.of(attempts.get(), Rows.take(jdbc)))
                .as("attempts and rows")
                .containsExactly(made, rows);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inCallersTransaction_passesTheFailureOn(boolean onThis) {
        assertThatThrownBy(() -> proxy.book(() -> ledger(onThis).post(conflictsOnce())))
                .isInstanceOf(ConcurrencyFailureException.class);
        assertOutcome(1, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callerHasRetry_commitsOneRow(boolean onThis) throws Exception {
        assertThat(proxy.post(() -> ledger(onThis).post(conflictsOnce()))).isEqualTo("booked");
        assertOutcome(2, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void checkedException_isRetriedByTheCallerOnly(boolean onThis) throws Exception {
        proxy.post(() -> ledger(onThis).post(failsOnce(new IOException())));
        assertOutcome(2, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retryBetweenBothMethods_passesTheFailureOnToo(boolean onThis) throws Exception {
        proxy.post(() -> proxy.withoutTransaction(() -> {
            try {
                return ledger(onThis).post(conflictsOnce());
            } catch (ConcurrencyFailureException conflict) {
                throw new IllegalStateException(conflict);
            }
        }));
        assertOutcome(2, 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void inTransactionTemplate_passesTheFailureOn(boolean onThis) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        assertThatThrownBy(() -> template.execute(
                        status -> ledger(onThis).staged(conflictsOnce()).join()))
                .hasCauseInstanceOf(ConcurrencyFailureException.class);
        assertOutcome(1, 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noRollbackFor_isRetried(boolean onThis) throws Exception {
        proxy.book(() -> ledger(onThis).tolerant(failsOnce(new EOFException())));
        assertOutcome(2, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fallback_doesNotHideTheFailure_whichTheBreakerCounts(boolean onThis) {
        long before = breaker().counters().failures();
        assertThatThrownBy(() -> proxy.book(() -> ledger(onThis).answered(conflictsOnce())))
                .isInstanceOf(ConcurrencyFailureException.class);
        assertOutcome(1, 0);
        assertThat(breaker().counters().failures()).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rejectedCall_getsItsFallback(boolean onThis) throws Exception {
        breaker().forceOpen();
        assertThat(proxy.book(() -> ledger(onThis).answered(conflictsOnce())))
                .isEqualTo(CircuitBreakerOpenException.class.getSimpleName());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void alternate_isNotCalled(boolean onThis) {
        assertThatThrownBy(() -> proxy.book(() -> ledger(onThis).withAlternate(conflictsOnce())))
                .isInstanceOf(ConcurrencyFailureException.class);
        assertOutcome(1, 0);
    }

    @Test
    void ownTransactionInsideAnother_isRetried() throws Exception {
        proxy.book(() -> proxy.separate(conflictsOnce()));
        assertOutcome(2, 1);
        attempts.set(0);
        proxy.book(() -> proxy.nested(() -> ledger(true).post(conflictsOnce())));
        assertOutcome(2, 1);
    }

    @Test
    void requiresNewOnThis_hasNoOwnTransaction() {
        assertThatThrownBy(() -> proxy.book(() -> ledger(true).separate(conflictsOnce())))
                .isInstanceOf(ConcurrencyFailureException.class);
        assertOutcome(1, 0);
    }

    @Test
    void methodIsNotTransactional_isRetriedInsideATransaction() throws Exception {
        assertThat(proxy.book(() -> proxy.withoutTransaction(conflictsOnce()))).isEqualTo("booked");
    }

    @Test
    void onThisWithoutTransaction_hasOneForEachAttempt() throws Exception {
        assertThat(ledger(true).post(conflictsOnce())).isEqualTo("booked");
        assertOutcome(2, 1);
    }

    @Test
    void stageOnThisWithoutTransaction_hasOneForEachAttempt() {
        assertThat(ledger(true).staged(conflictsOnce()).join()).isEqualTo("booked");
        assertOutcome(2, 1);
    }

    @Test
    void onThisDuringInitialization_hasATransactionForEachAttempt() {
        try (AnnotationConfigApplicationContext own = new AnnotationConfigApplicationContext()) {
            own.register(Seeder.class, Transactions.class, Rows.class, ReknitAutoConfiguration.class);
            own.refresh();
            assertThat(Rows.take(own.getBean(JdbcTemplate.class))).isEqualTo(1);
        }
    }

    /** That is where Spring calls a {@code @TransactionalEventListener}. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterCompletionOfTheCallersTransaction_isNotRetried(boolean onThis) throws Exception {
        proxy.book(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    catchThrowable(() -> ledger(onThis).post(conflictsOnce()));
                }
            });
            return "booked";
        });
        assertThat(attempts).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void attemptOnAnotherThread_hasItsOwnTransaction(boolean onThis) throws Exception {
        proxy.post(() -> ledger(onThis).onOtherThread(conflictsOnce()));
        assertOutcome(2, 1);
        attempts.set(0);
        proxy.post(() -> ledger(onThis).onceOnOtherThread(conflictsOnce()));
        assertOutcome(2, 1);
    }

    @Test
    void repositoryProxyInCallersTransaction_passesTheFailureOn() throws Exception {
        proxy.post(() -> context.getBean(Repository.class).save(conflictsOnce()));
        assertOutcome(2, 1);
    }

    @Test
    void rollbackOfAnObjectWithAProxy_leavesOtherBeansAlone() {
        Teller teller = new Teller();
        assertThatThrownBy(() ->
                        teller.fail(() -> context.getBean(Unrelated.class).count.incrementAndGet()))
                .isExactlyInstanceOf(IllegalStateException.class);
        assertThat(teller.notes).isEmpty();
        assertThat(context.getBean(Unrelated.class).count).hasValue(1);
    }

    @Test
    void objectIsNoBean_hasNoTransactions() throws Exception {
        new Ledger().post(conflictsOnce());
        assertOutcome(2, 2);
    }
}
