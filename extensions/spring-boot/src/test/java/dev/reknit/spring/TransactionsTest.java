package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.task.SyncTaskExecutor;
import org.springframework.core.task.TaskExecutor;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;

/** By default, each attempt of a {@code @Transactional} method has its own transaction. */
class TransactionsTest {
    private final List<String> seen = new ArrayList<>();

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class OfInterfaces {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class OfClasses {}

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    @EnableAsync
    static class Asynchronous {
        @Bean
        TaskExecutor taskExecutor() {
            return new SyncTaskExecutor();
        }
    }

    interface Bookings {
        String book(Callable<String> work) throws Exception;
    }

    @Retry(maxRetries = 2, jitter = 0)
    static class BookingService implements Bookings {
        @Override
        @Timeout(60_000)
        @Transactional(noRollbackFor = EOFException.class)
        public String book(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional(transactionManager = "reactive", rollbackFor = Exception.class)
        Mono<String> bookReactively(Callable<String> work) {
            return Mono.fromCallable(work);
        }

        @Async
        @Transactional(rollbackFor = Exception.class)
        void bookLater(Callable<String> work) throws Exception {
            work.call();
        }
    }

    /** Records the calls that it receives. */
    private final class Transactions extends AbstractPlatformTransactionManager {
        private static final long serialVersionUID = 1;

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
            seen.add("begin");
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            seen.add("commit");
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
            seen.add("rollback");
        }
    }

    private AnnotationConfigApplicationContext context(Class<?> configuration, String transactions) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("test", java.util.Map.of("reknit.transactions", transactions)));
        context.register(configuration, ReknitAutoConfiguration.class, BookingService.class);
        context.registerBean(PlatformTransactionManager.class, Transactions::new);
        return context;
    }

    @ParameterizedTest
    @ValueSource(classes = {OfInterfaces.class, OfClasses.class})
    void transactionalMethod_hasATransactionForEachAttempt(Class<?> configuration) throws Exception {
        try (var context = context(configuration, "per-attempt")) {
            context.refresh();

            String booked = context.getBean(Bookings.class).book(this::failsTwice);

            assertThat(booked).isEqualTo("booked");
            assertThat(seen)
                    .containsExactly(
                            "begin",
                            "attempt",
                            "rollback",
                            "begin",
                            "attempt",
                            "rollback",
                            "begin",
                            "attempt",
                            "commit");
        }
    }

    @Test
    void transactionsConfiguredAround_allAttemptsShareOne() throws Exception {
        try (var context = context(OfClasses.class, "around")) {
            context.refresh();

            context.getBean(Bookings.class).book(this::failsTwice);

            assertThat(seen).containsExactly("begin", "attempt", "attempt", "attempt", "commit");
        }
    }

    @Test
    void publisher_hasATransactionForEachAttempt() {
        ReactiveTransactionManager manager = new ReactiveTransactionManager() {
            @Override
            public Mono<ReactiveTransaction> getReactiveTransaction(TransactionDefinition definition) {
                return Mono.just(new ReactiveTransaction() {});
            }

            @Override
            public Mono<Void> commit(ReactiveTransaction transaction) {
                return Mono.fromRunnable(() -> seen.add("commit"));
            }

            @Override
            public Mono<Void> rollback(ReactiveTransaction transaction) {
                return Mono.fromRunnable(() -> seen.add("rollback"));
            }
        };
        try (var context = context(OfClasses.class, "per-attempt")) {
            context.registerBean("reactive", ReactiveTransactionManager.class, () -> manager);
            context.refresh();
            assertThat(context.getBean(BookingService.class)
                            .bookReactively(this::failsTwice)
                            .block())
                    .isEqualTo("booked");
            assertThat(String.join(" ", seen)).isEqualTo("attempt rollback attempt rollback attempt commit");
        }
    }

    private String failsTwice() throws IOException {
        seen.add("attempt");
        if (seen.stream().filter("attempt"::equals).count() < 3) {
            throw new IOException("serialization failure");
        }
        return "booked";
    }

    @Test
    void asynchronousMethodThatIsNotPublic_hasATransactionForEachAttempt() throws Exception {
        try (var context = context(Asynchronous.class, "per-attempt")) {
            context.refresh();

            context.getBean(BookingService.class).bookLater(this::failsTwice);

            assertThat(String.join(" ", seen)).isEqualTo("begin attempt rollback ".repeat(2) + "begin attempt commit");
        }
    }

    @Test
    @ReknitTest
    void attemptIsLate_isRolledBack(VirtualTime time) {
        try (var context = context(OfClasses.class, "per-attempt")) {
            context.refresh();

            assertThatThrownBy(() -> context.getBean(Bookings.class).book(() -> {
                        time.advance(Duration.ofSeconds(61));
                        return "late";
                    }))
                    .isInstanceOf(TimeoutException.class);

            assertThat(seen).contains("rollback").doesNotContain("commit");
        }
    }

    @Test
    void failureIsNamedByNoRollbackFor_commits() {
        try (var context = context(OfClasses.class, "per-attempt")) {
            context.refresh();

            assertThatThrownBy(() -> context.getBean(Bookings.class).book(() -> {
                        throw new EOFException();
                    }))
                    .isInstanceOf(EOFException.class);

            assertThat(seen).contains("commit").doesNotContain("rollback");
        }
    }
}
