package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import dev.reknit.Checkpointed;
import dev.reknit.CircuitBreaker;
import dev.reknit.Configured;
import dev.reknit.Retry;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.store.Stores;
import jakarta.annotation.PreDestroy;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.SmartClassLoader;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * The start, shutdown and restart of a Spring context: when stores open and close, when retries stop, and that a closed
 * context leaves no breakers or meters behind.
 */
@org.junit.jupiter.api.Timeout(120)
@Tag("integration")
class LifecycleTest {
    private final ApplicationContextRunner application =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(ReknitAutoConfiguration.class));

    @TempDir
    Path folder;

    @Checkpointed
    static class Cursor {
        private int position;

        void move(int to) {
            position = to;
        }

        int position() {
            return position;
        }
    }

    /** Changes its cursor on shutdown, which it constructs either at the start or only then. */
    @Import(ReknitAutoConfiguration.class)
    static class Flushing {
        private static Cursor early;

        public static void main(String[] arguments) {
            SpringApplication.run(Flushing.class, "--spring.main.web-application-type=none");
            early = arguments[0].equals("early") ? new Cursor() : null;
        }

        @PreDestroy
        void flush() {
            (early != null ? early : new Cursor()).move(42);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"early", "late"})
    void jvmExits_changesOfDestructionCallbacksAreSaved(String construction) throws Exception {
        Process process = ChildJvm.java()
                .main(Flushing.class, construction)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes());
        assertThat(process.waitFor()).as(output).isZero();
        application
                .withPropertyValues("reknit.stores.default.folder=" + folder.resolve("reknit-store"))
                .run(context -> assertThat(new Cursor().position()).as(output).isEqualTo(42));
    }

    @Test
    void configuredStore_opensAtTheStart_andClosesBetweenBeansAndDataSource() {
        List<String> seen = new ArrayList<>();
        Stores stores = Stores.of(Environment.system());
        class Pool extends DelegatingDataSource implements DisposableBean {
            @Override
            public void afterPropertiesSet() {}

            @Override
            public void destroy() {
                seen.add("pool " + stores.open().keySet());
            }
        }
        application
                .withPropertyValues("reknit.stores.default.folder=" + folder)
                .withBean(
                        "older",
                        DisposableBean.class,
                        () -> () -> seen.add("bean " + stores.open().keySet()))
                .withBean(Pool.class, Pool::new)
                .run(context -> {});
        assertThat(seen).containsExactly("bean [default]", "pool []");
    }

    @Test
    void configuredStoreCannotOpen_startFails() throws IOException {
        application
                .withPropertyValues("reknit.stores.default.folder=" + Files.createFile(folder.resolve("file")))
                .run(context -> assertThat(context).hasFailed());
    }

    @EnableScheduling
    static class Poller {
        final AtomicInteger attempts = new AtomicInteger();
        int flushes;

        @Scheduled(fixedDelay = 600_000)
        @Retry(maxRetries = 50, delay = 60_000, maxDuration = 0)
        void poll() throws IOException {
            throw new IOException("attempt " + attempts.incrementAndGet());
        }

        @Retry(maxRetries = 50, delay = 60_000, maxDuration = 0)
        CompletableFuture<String> later() {
            attempts.incrementAndGet();
            return CompletableFuture.failedFuture(new IOException("down"));
        }

        @PreDestroy
        @Retry(jitter = 0, delay = 1)
        void flush() throws IOException {
            if (++flushes < 3) {
                throw new IOException();
            }
        }
    }

    @Test
    void contextCloses_waitingRetriesGiveUp_butDestructionCallbacksRetry() throws Exception {
        CountDownLatch waiting = new CountDownLatch(2);
        CountDownLatch gaveUp = new CountDownLatch(2);
        try (var listening = Reknit.addListener(event -> {
            if (event instanceof Event.AttemptFailed) {
                waiting.countDown();
            } else if (event instanceof Event.GaveUp) {
                gaveUp.countDown();
            }
        })) {
            var context = new AnnotationConfigApplicationContext(
                    ReknitAutoConfiguration.class, Poller.class, ThreadPoolTaskScheduler.class);
            Poller poller = context.getBean(Poller.class);
            CompletableFuture<String> stage = poller.later();
            waiting.await();

            assertTimeout(Duration.ofSeconds(9), context::close);

            assertThat(gaveUp.await(20, TimeUnit.SECONDS)).isTrue();
            assertThatThrownBy(stage::join).hasRootCauseMessage("down");
            assertThat(poller.attempts).hasValue(2);
            assertThat(poller.flushes).isEqualTo(3);
            assertThatThrownBy(poller::poll).hasMessage("attempt 3");
        }
    }

    public static class Reloaded implements Runnable {
        @Override
        @CircuitBreaker(requestVolumeThreshold = 1, delay = 600_000)
        public void run() {
            named();
        }

        @CircuitBreaker(name = "Reloaded", requestVolumeThreshold = 1, delay = 600_000)
        void named() {
            throw new IllegalStateException();
        }
    }

    static class Named {
        @Configured("backend")
        @CircuitBreaker
        void call() {}
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void close_doesNotReportTheWithdrawnConfiguration(CapturedOutput output) {
        new ApplicationContextRunner()
                .withUserConfiguration(ReknitAutoConfiguration.class, Named.class)
                .withPropertyValues("reknit.configs.backend.circuit-breaker.delay=1s")
                .run(context -> context.getBean(Named.class).call());

        assertThat(output).doesNotContain("POLICY_WITHOUT_EFFECT");
    }

    /** Reloads the application, as DevTools does. */
    private static final class RestartLoader extends OverridingClassLoader implements SmartClassLoader {
        RestartLoader() {
            super(LifecycleTest.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith(LifecycleTest.class.getName());
        }
    }

    @Test
    void restart_leavesNoBreakersOrMeters() throws Exception {
        List<Runnable> reachable = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            ClassLoader loader = new RestartLoader();
            Runnable bean = (Runnable)
                    loader.loadClass(Reloaded.class.getName()).getConstructor().newInstance();
            reachable.add(bean);
            ClassLoader before = ClassUtils.overrideThreadContextClassLoader(loader);
            try (var context = new AnnotationConfigApplicationContext(ReknitAutoConfiguration.class)) {
                Thread.currentThread().setContextClassLoader(before); // DevTools closes it on another thread.
                assertThatThrownBy(bean::run).isInstanceOf(IllegalStateException.class);
                assertThat(HealthReport.of(List.of()).details()).asString().contains("Reloaded");
            }
            assertThat(HealthReport.of(List.of()).details() + " "
                            + Reknit.metrics().meters())
                    .doesNotContain("Reloaded");
        }
        Reference.reachabilityFence(reachable);
    }
}
