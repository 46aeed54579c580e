package org.library;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.*;
import java.util.*;
import java.util.function.IntConsumer;

/**
 * Measures programs, and writes the cost of an item in the cheapest round. The arguments are the CPU time for each
 * program, and then the class, the size and the items in a step for each of them.
 */
public class Meter {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int MIN_ROUNDS = 3;
    private static final int ITEMS_IN_ROUND = 200;

    public static void main(String[] args) throws Exception {
        List<String> costs = new ArrayList<>();
        for (int i = 1; i < args.length; i += 3) {
            Object program = Class.forName("com.acme." + args[i])
                    .getMethod("workload", int.class)
                    .invoke(null, Integer.parseInt(args[i + 1]));
            costs.add(measure((IntConsumer) program, Integer.parseInt(args[i + 2]), Long.parseLong(args[0])));
        }
        Files.write(Path.of("costs"), costs);
        Runtime.getRuntime().halt(0);
    }

    private static String measure(IntConsumer program, int items, long millis) {
        int steps = Math.max(1, ITEMS_IN_ROUND / items);
        int step = 0;
        double nanos = Double.MAX_VALUE;
        double bytes = Double.MAX_VALUE;
        for (; millis > 0 && step < 3; step++) { // Linking must not use up the time.
            program.accept(step);
        }
        long end = THREADS.getCurrentThreadCpuTime() + millis * 1_000_000;
        for (int round = 0; round < MIN_ROUNDS || THREADS.getCurrentThreadCpuTime() < end; round++) {
            long allocated = THREADS.getCurrentThreadAllocatedBytes();
            long start = THREADS.getCurrentThreadCpuTime();
            for (int i = 0; i < steps; i++) {
                program.accept(step++);
            }
            double time = THREADS.getCurrentThreadCpuTime() - start;
            bytes = Math.min(bytes, (double) (THREADS.getCurrentThreadAllocatedBytes() - allocated) / steps / items);
            nanos = Math.min(nanos, time / steps / items);
            if (millis > 0 && time < 100_000) { // Reading the clock must not count.
                steps *= 2;
            }
        }
        return nanos + " " + bytes;
    }
}
