package dev.reknit.benchmarks.database;

import dev.reknit.benchmarks.store.Scratch;
import dev.reknit.samples.postgres.PostgresServer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * Prints the single-threaded cost of a transaction and of a lock, on a local PostgreSQL with fsync enabled. Disk speed
 * varies within seconds, so the contenders take short turns in one process, whereas JMH would run one after the other.
 * Each figure is the median of the turns' means.
 */
public final class DatabaseBenchmark {
    private static final long TURN_NANOS = 100_000_000;
    private static final int CALLS_BETWEEN_LOOKS = 20;

    /** C2 compiles a method after about 15,000 calls, and occupies a core until it is done. */
    private static final int WARM_CALLS = 20_000;

    private static final int WARM_TURNS_FOR_EACH = 6;

    /** One call of a contender. */
    @FunctionalInterface
    interface Call {
        void run() throws Exception;
    }

    private DatabaseBenchmark() {}

    /** Runs the benchmark. The argument is the number of measured turns. */
    public static void main(String[] arguments) throws Exception {
        int turns = Integer.parseInt(arguments[0]);
        Path folder = Scratch.folder();
        try (PostgresServer server = new PostgresServer("fsync=on", "max_prepared_transactions=4");
                Payments payments = new Payments(server, folder);
                Locks locks = new Locks(server)) {
            compare(payments.contenders(), turns);
            payments.check();
            compare(locks.contenders(), turns);
        } finally {
            Scratch.delete(folder);
        }
    }

    private static void compare(Map<String, Call> contenders, int turns) throws Exception {
        warmUp(contenders, WARM_TURNS_FOR_EACH * turns);
        Map<String, double[]> micros = new LinkedHashMap<>();
        for (int turn = 0; turn < turns; turn++) {
            for (Map.Entry<String, Call> each : contenders.entrySet()) {
                micros.computeIfAbsent(each.getKey(), name -> new double[turns])[turn] = turn(each.getValue());
            }
        }
        micros.values().forEach(Arrays::sort);
        double first = micros.values().iterator().next()[turns / 2];
        System.out.printf("%n| | microseconds | quartiles | times the first |%n|---|--:|--:|--:|%n");
        micros.forEach((name, all) -> System.out.printf(
                Locale.ROOT,
                "| %s | %.2f | %.2f to %.2f | %.2f |%n",
                name,
                all[turns / 2],
                all[turns / 4],
                all[3 * turns / 4],
                all[turns / 2] / first));
    }

    private static void warmUp(Map<String, Call> contenders, int mostTurns) throws Exception {
        Map<Call, Double> calls = new LinkedHashMap<>();
        for (int turn = 0; turn < mostTurns; turn++) {
            for (Call each : contenders.values()) {
                if (calls.getOrDefault(each, 0.0) < WARM_CALLS) {
                    calls.merge(each, TURN_NANOS / 1e3 / turn(each), Double::sum);
                }
            }
        }
    }

    private static double turn(Call call) throws Exception {
        long began = System.nanoTime();
        long calls = 0;
        long took;
        do {
            for (int i = 0; i < CALLS_BETWEEN_LOOKS; i++) {
                call.run();
            }
            calls += CALLS_BETWEEN_LOOKS;
            took = System.nanoTime() - began;
        } while (took < TURN_NANOS);
        return took / 1e3 / calls;
    }
}
