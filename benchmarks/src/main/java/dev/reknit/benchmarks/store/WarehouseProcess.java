package dev.reknit.benchmarks.store;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * A process that makes calls on a warehouse, or recovers it, and then halts as if it were killed. An orderly shutdown
 * would write a checkpoint, and leave nothing to replay.
 */
final class WarehouseProcess {
    private static final int DIFFERENT = 1_000;
    private static final String PLACE = "calls";

    private WarehouseProcess() {}

    /**
     * Runs the process. The argument is the number of calls to make, possibly 0. Prints the nanoseconds that the
     * constructor took.
     */
    public static void main(String[] arguments) {
        int calls = Integer.parseInt(arguments[0]);
        long begin = System.nanoTime();
        Warehouse warehouse = new Warehouse(PLACE);
        System.out.println(System.nanoTime() - begin);
        for (int i = 1; i < calls; i++) {
            warehouse.put(i % DIFFERENT, "receiver 12345", i, i % 7);
        }
        if (calls > 0) {
            warehouse.putLast(0, "receiver 12345", 0, 0);
        } else if (warehouse.size() != DIFFERENT) {
            throw new IllegalStateException("recovered: " + warehouse.size());
        }
        System.out.flush();
        Runtime.getRuntime().halt(0);
    }

    /** Makes calls on a new object in one process, and then replays them in each of several processes. */
    static void run(Path folder, int calls, int rounds, Figures into) throws IOException, InterruptedException {
        long unused = run(folder, Math.max(calls, 2 * DIFFERENT));
        for (int i = 0; i < rounds; i++) {
            into.add("replay", run(folder, 0));
        }
    }

    private static long run(Path folder, int calls) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        WarehouseBenchmark.folder(folder),
                        WarehouseProcess.class.getName(),
                        Integer.toString(calls)))
                .redirectError(Redirect.INHERIT)
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int code = process.waitFor();
        if (code != 0) {
            throw new IllegalStateException("exit code " + code);
        }
        return Long.parseLong(printed.substring(printed.lastIndexOf('\n') + 1));
    }
}
