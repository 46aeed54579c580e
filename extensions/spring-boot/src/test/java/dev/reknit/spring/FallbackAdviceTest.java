package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The fallback method of a bean gets the advice that a call through the bean's proxy gets. */
@Tag("integration")
class FallbackAdviceTest {
    interface Charging {
        String charge();

        String chargeInTransaction();

        String chargeWithHiddenFallback();

        String chargeAndFailAgain();

        String chargeWithFinalFallback();

        CompletableFuture<String> chargeLater();

        String giveUp(IllegalStateException failure);
    }

    static class Payments implements Charging {
        @Autowired
        JdbcTemplate jdbc;

        @Override
        @Retry(maxRetries = 1, jitter = 0)
        @Fallback(fallbackMethod = "giveUp")
        public String charge() {
            throw new IllegalStateException();
        }

        @Override
        @Transactional
        @Retry(maxRetries = 1, jitter = 0)
        @Fallback(fallbackMethod = "giveUp")
        public String chargeInTransaction() {
            Rows.insert(jdbc);
            throw new IllegalStateException();
        }

        @Override
        @Fallback(fallbackMethod = "hidden")
        public String chargeWithHiddenFallback() {
            throw new IllegalStateException();
        }

        @Override
        @Fallback(fallbackMethod = "failAgain")
        public String chargeAndFailAgain() {
            throw new IllegalStateException();
        }

        @Override
        @Fallback(fallbackMethod = "unadvised")
        public String chargeWithFinalFallback() {
            throw new IllegalStateException();
        }

        @Override
        @Fallback(fallbackMethod = "giveUpLater")
        public CompletableFuture<String> chargeLater() {
            return CompletableFuture.failedFuture(new IllegalStateException());
        }

        @Override
        @Transactional
        public String giveUp(IllegalStateException failure) {
            return write();
        }

        @Transactional
        String hidden() {
            return write();
        }

        @Transactional
        public String failAgain() {
            throw new UnsupportedOperationException(write());
        }

        @Transactional
        public CompletableFuture<String> giveUpLater() {
            return CompletableFuture.completedFuture(write());
        }

        final String unadvised() {
            return write();
        }

        private String write() {
            Rows.insert(jdbc);
            return TransactionSynchronizationManager.isActualTransactionActive() ? "transaction" : "none";
        }
    }

    @Scope("prototype")
    static class Prototype extends Payments {}

    static class InCycle extends Payments {
        @Autowired
        Partner partner;
    }

    static class Partner {
        @Autowired
        Charging payments;
    }

    static class Starting extends Payments implements InitializingBean {
        static final List<String> RESULTS = new ArrayList<>();

        @Override
        public void afterPropertiesSet() {
            RESULTS.add(charge());
        }
    }

    static class Prices {
        private int lookups;

        @Fallback(fallbackMethod = "cached")
        public String price(String article) {
            throw new IllegalStateException();
        }

        @Cacheable(cacheNames = "prices", key = "#p0")
        public String cached(String article) {
            return article + ++lookups;
        }

        @Fallback(fallbackMethod = "elsewhere")
        public CompletableFuture<Thread> thread() {
            throw new IllegalStateException();
        }

        @Async
        public CompletableFuture<Thread> elsewhere() {
            return CompletableFuture.completedFuture(Thread.currentThread());
        }
    }

    @Async
    static class Reports {
        @Fallback(fallbackMethod = "empty")
        public CompletableFuture<String> render() {
            throw new IllegalStateException();
        }

        @Transactional
        public CompletableFuture<String> empty() {
            return CompletableFuture.completedFuture(
                    TransactionSynchronizationManager.isActualTransactionActive() ? "transaction" : "none");
        }
    }

    /** Spring's executor has one thread by default. */
    @EnableAsync
    @Import({Reports.class, ThreadPoolTaskExecutor.class})
    static class WithOneThread {}

    @Aspect
    static class Brackets {
        @Around(value = "execution(String dev.reknit..*.cached(..))", argNames = "call")
        Object around(ProceedingJoinPoint call) throws Throwable {
            return "[" + call.proceed() + "]";
        }
    }

    @EnableTransactionManagement
    static class OfInterfaces {}

    @EnableTransactionManagement(proxyTargetClass = true)
    static class OfClasses {}

    @EnableCaching
    @EnableAsync
    @EnableAspectJAutoProxy
    @Import({Prices.class, Brackets.class, ConcurrentMapCacheManager.class})
    static class WithOtherAdvice {}

    private static void run(boolean ofClasses, Consumer<ApplicationContext> test, Class<?>... beans) {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.register(
                    Rows.class, ReknitAutoConfiguration.class, ofClasses ? OfClasses.class : OfInterfaces.class);
            context.register(beans);
            context.refresh();
            test.accept(context);
        }
    }

    private static void fallbacksHaveTheirTransactions(ApplicationContext context) {
        Charging payments = context.getBean(Charging.class);
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

        assertThat(List.of(
                        payments.charge(),
                        payments.chargeInTransaction(),
                        payments.chargeWithHiddenFallback(),
                        payments.chargeLater().join()))
                .containsOnly("transaction");
        assertThat(Rows.take(jdbc)).isEqualTo(4);

        assertThatThrownBy(payments::chargeAndFailAgain).isInstanceOf(UnsupportedOperationException.class);
        assertThat(Rows.take(jdbc)).isZero();

        assertThat(payments.chargeWithFinalFallback()).isEqualTo("none");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionalFallback_hasItsTransaction(boolean ofClasses) {
        run(ofClasses, FallbackAdviceTest::fallbacksHaveTheirTransactions, Payments.class);
        run(ofClasses, FallbackAdviceTest::fallbacksHaveTheirTransactions, Prototype.class);
        run(ofClasses, FallbackAdviceTest::fallbacksHaveTheirTransactions, InCycle.class, Partner.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callDuringInitialization_hasItsTransaction(boolean ofClasses) {
        Starting.RESULTS.clear();
        run(ofClasses, context -> assertThat(Starting.RESULTS).containsExactly("transaction"), Starting.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void objectThatIsNoBean_hasNoAdvice(boolean ofClasses) {
        run(
                ofClasses,
                context -> {
                    Payments plain = new Payments();
                    plain.jdbc = context.getBean(JdbcTemplate.class);
                    assertThat(plain.charge()).isEqualTo("none");
                },
                Payments.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cacheAspectAndExecutor_applyToo(boolean ofClasses) {
        run(
                ofClasses,
                context -> {
                    Prices prices = context.getBean(Prices.class);
                    assertThat(List.of(prices.price("tea"), prices.price("tea")))
                            .containsOnly("[tea1]");
                    assertThat(prices.thread().join()).isNotSameAs(Thread.currentThread());
                },
                WithOtherAdvice.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fallbackOfAnAsyncMethod_staysOnItsThread_withItsOtherAdvice(boolean ofClasses) {
        run(
                ofClasses,
                context -> assertThat(context.getBean(Reports.class).render())
                        .succeedsWithin(Duration.ofMinutes(1))
                        .isEqualTo("transaction"),
                WithOneThread.class);
    }
}
