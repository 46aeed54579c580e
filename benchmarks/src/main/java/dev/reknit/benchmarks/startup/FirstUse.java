package dev.reknit.benchmarks.startup;

import dev.failsafe.Failsafe;
import dev.failsafe.RetryPolicy;
import dev.reknit.CircuitBreaker;
import dev.reknit.Retry;
import dev.reknit.runtime.Guard;
import io.github.resilience4j.retry.RetryConfig;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * A process that initializes its logging, uses one library for the first time, and prints the nanoseconds of that use:
 * for a call the CPU time of its thread, which other processes barely affect, and for a store the elapsed time.
 */
public final class FirstUse {
    private static int failures;

    private FirstUse() {}

    /**
     * Runs the process. The arguments are the contender and the number of attempts of a call that fail. Stores are in
     * the working directory.
     */
    public static void main(String[] arguments) throws Exception {
        failures = Integer.parseInt(arguments[1]);
        LoggerFactory.getLogger(FirstUse.class).info("started");
        boolean isStore = List.of("Reknit store", "SQLite", "H2").contains(arguments[0]);
        ThreadMXBean threads = isStore ? null : ManagementFactory.getThreadMXBean();
        long begin = threads == null ? System.nanoTime() : threads.getCurrentThreadCpuTime();
        switch (arguments[0]) {
            case "Reknit" -> new AnnotatedCall().call();
            case "Reknit preset" -> new AnnotatedCall().resilient();
            case "Reknit guard" -> WithGuard.call();
            case "Resilience4j" -> WithResilience4j.call();
            case "Failsafe" -> WithFailsafe.call();
            case "Reknit store" -> new DurableCounters().add("visits");
            case "SQLite" -> WithJdbc.add("jdbc:sqlite:sqlite");
            case "H2" -> WithJdbc.add("jdbc:h2:./h2", "CHECKPOINT SYNC");
            default -> throw new IllegalArgumentException("unknown contender: " + arguments[0]);
        }
        System.out.println((threads == null ? System.nanoTime() : threads.getCurrentThreadCpuTime()) - begin);
    }

    static String work() throws IOException {
        if (failures-- > 0) {
            throw new IOException("unavailable");
        }
        return "done";
    }

    static final class WithGuard {
        static String call() throws IOException {
            Guard guard = Guard.of(
                    "work", Guard.policy(Retry.class).with(Retry::jitter, 0), Guard.policy(CircuitBreaker.class));
            return guard.call(FirstUse::work);
        }
    }

    static final class WithResilience4j {
        static String call() throws Exception {
            var breaker = io.github.resilience4j.circuitbreaker.CircuitBreaker.ofDefaults("work");
            var retry = io.github.resilience4j.retry.Retry.of(
                    "work", RetryConfig.custom().waitDuration(Duration.ZERO).build());
            return retry.executeCallable(breaker.decorateCallable(FirstUse::work));
        }
    }

    static final class WithFailsafe {
        static String call() {
            var breaker = dev.failsafe.CircuitBreaker.<String>builder()
                    .withFailureThreshold(10, 20)
                    .build();
            return Failsafe.with(RetryPolicy.<String>ofDefaults())
                    .compose(breaker)
                    .get(FirstUse::work);
        }
    }

    static final class WithJdbc {
        static void add(String url, String... afterwards) throws SQLException {
            // The connection stays open, like Reknit's store, because closing is not measured.
            Connection connection = DriverManager.getConnection(url);
            try (Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE IF NOT EXISTS counters AS SELECT 'visits' AS name, 0 AS total");
                statement.execute("UPDATE counters SET total = total + 1 WHERE name = 'visits'");
                for (String each : afterwards) {
                    statement.execute(each);
                }
            }
        }
    }
}
