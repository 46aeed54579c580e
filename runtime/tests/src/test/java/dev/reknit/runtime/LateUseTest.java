package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.event.ConfigurationEvent;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.ObjectName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Configuration, meters and beans are created on first use. Nothing that happened before is lost. Each case needs a new
 * JVM, because it is about the system environment.
 */
@Tag("integration")
class LateUseTest {
    private static final String SETTING = "Retry/maxRetries=4\n";

    @TempDir
    Path directory;

    static final class Service {
        private int attempts;

        /** Succeeds at the given attempt. */
        @Retry(maxRetries = 1, jitter = 0)
        @CircuitBreaker(requestVolumeThreshold = 10_000)
        void call(int succeedsAt) {
            if (++attempts != succeedsAt) {
                throw new IllegalStateException("down");
            }
        }

        static int attemptsOfFailingCall() {
            Service service = new Service();
            try {
                service.call(0);
            } catch (IllegalStateException expected) {
                return service.attempts;
            }
            throw new AssertionError("the call succeeded");
        }
    }

    /** A provider of SLF4J that fails to start. */
    public static final class BrokenLog extends LogbackServiceProvider {
        @Override
        public void initialize() {
            throw new IllegalStateException("no log today");
        }
    }

    /** A provider of SLF4J during whose start another thread has an event. */
    public static final class SlowLog extends LogbackServiceProvider {
        @Override
        public void initialize() {
            Thread other = new Thread(() -> Environment.system().publish(new ConfigurationEvent.Unmatched(null, "x")));
            other.start();
            try {
                while (other.isAlive() && other.getState() != Thread.State.TIMED_WAITING) {
                    other.join(10);
                }
            } catch (InterruptedException unexpected) {
                throw new AssertionError(unexpected);
            }
            System.out.println("other thread waits: " + other.isAlive());
            super.initialize();
        }
    }

    public static void main(String[] arguments) throws Exception {
        CountDownLatch changed = new CountDownLatch(1);
        Reknit.addListener(event -> {
            if (event instanceof ConfigurationEvent.Changed) {
                changed.countDown();
            }
        });
        if (arguments[0].equals("meters")) {
            readMetersLate();
            return;
        }
        int before = Service.attemptsOfFailingCall();
        switch (arguments[0]) {
            case "property" -> {
                System.setProperty("Retry/maxRetries", "4");
                Reknit.configuration().reload();
            }
            case "resource" -> {
                Files.writeString(Path.of(NewJvm.CLASSES, "reknit.properties"), SETTING);
                Reknit.configuration().reload();
            }
            case "file" -> {
                Files.writeString(Path.of("reknit.properties"), SETTING);
                changed.await();
                System.out.println("bean failures: " + breakerBeanFailures());
            }
            default -> {}
        }
        System.out.println("attempts: " + before + ", " + Service.attemptsOfFailingCall());
    }

    private static void readMetersLate() {
        for (int i = 0; i < 1_000; i++) {
            new Service().call(2);
        }
        Reknit.metrics().countSuccesses(true);
        for (int i = 0; i < 1_000; i++) {
            new Service().call(1);
        }
        Reknit.metrics()
                .meters()
                .forEach(each -> System.out.println(
                        each.toString().replaceFirst("method=\"[^\"]*\",?", "") + " " + each.value()));
    }

    private static Object breakerBeanFailures() throws Exception {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        Semaphore registered = new Semaphore(0);
        server.addNotificationListener(
                MBeanServerDelegate.DELEGATE_NAME, (notification, unused) -> registered.release(), null, null);
        ObjectName breakers = new ObjectName("dev.reknit:type=CircuitBreaker,*");
        while (server.queryNames(breakers, null).isEmpty()) {
            registered.acquire();
        }
        return server.getAttribute(server.queryNames(breakers, null).iterator().next(), "Failures");
    }

    @Test
    void metersFirstReadAfterManyCalls_showAllOfThem() throws Exception {
        assertThat(run("meters").lines())
                .contains(
                        "ft.invocations.total{result=\"valueReturned\",fallback=\"notDefined\"} 2000",
                        "ft.retry.retries.total{} 1000",
                        "ft.retry.calls.total{retried=\"true\",retryResult=\"valueReturned\"} 1000",
                        "ft.retry.calls.total{retried=\"false\",retryResult=\"valueReturned\"} 1000",
                        "ft.circuitbreaker.calls.total{circuitBreakerResult=\"failure\"} 1000",
                        "ft.circuitbreaker.calls.total{circuitBreakerResult=\"success\"} 2000",
                        "ft.circuitbreaker.state.current{state=\"closed\"} 1");
    }

    @Test
    void propertySetAfterTheFirstCall_appliesOnReload() throws Exception {
        assertThat(run("property")).contains("attempts: 2, 5");
    }

    @Test
    void resourceCreatedAfterTheFirstCall_appliesOnReload() throws Exception {
        assertThat(run("resource")).contains("attempts: 2, 5");
    }

    @Test
    void fileCreatedAfterTheFirstCall_isLoaded_andTheBeanHasEarlierFailures() throws Exception {
        assertThat(run("file")).contains("attempts: 2, 5", "bean failures: 2");
    }

    @Test
    void invalidVariable_isReportedAtTheFirstCall() throws Exception {
        assertThat(NewJvm.run(directory, Map.of("RETRY_MAXRETRIES", "many"), List.of(), LateUseTest.class, "none"))
                .contains("PLAN_REJECTED", "RETRY_MAXRETRIES", "attempts: 2, 2");
    }

    @Test
    void logThatFailsToStartAtTheFirstEvent_doesNotAffectTheCall() throws Exception {
        List<String> options = List.of("-Dslf4j.provider=" + BrokenLog.class.getName());

        assertThat(NewJvm.run(directory, Map.of(), options, LateUseTest.class, "none"))
                .contains("LISTENER_FAILED", "GAVE_UP", "attempts: 2, 2");
    }

    /** With Log4j 2, SLF4J drops the lines that are logged while it starts. */
    @Test
    void eventWhileAnotherThreadStartsTheLog_waitsForIt() throws Exception {
        List<String> options = List.of("-Dslf4j.provider=" + SlowLog.class.getName());

        assertThat(NewJvm.run(directory, Map.of(), options, LateUseTest.class, "none"))
                .contains("other thread waits: true", "attempts: 2, 2");
    }

    @Test
    void resourceThatExistsAtTheStart_appliesToTheFirstCall() throws Exception {
        Path classes = Files.createDirectory(directory.resolve(NewJvm.CLASSES));
        Files.writeString(classes.resolve("reknit.properties"), SETTING);

        assertThat(run("none")).contains("attempts: 5, 5");
    }

    private String run(String scenario) throws Exception {
        return NewJvm.run(directory, Map.of(), List.of(), LateUseTest.class, scenario);
    }
}
