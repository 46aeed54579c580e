package dev.reknit.benchmarks.report;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Measures the CPU time and the allocation of calls on one thread. The contenders take turns in one process, so that a
 * busy machine affects them alike.
 *
 * @param rounds the number of turns of each contender; the first half is the warm-up
 * @param calls the number of calls in a turn
 * @param answer the result that each call must have
 */
public record Turns(int rounds, int calls, String answer) {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /** Returns a row of a table, with the median nanoseconds and bytes for a call of each contender. */
    public String compare(String title, List<? extends Supplier<String>> contenders) {
        long[][] nanos = new long[contenders.size()][rounds];
        long[][] bytes = new long[contenders.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < contenders.size(); i++) {
                long bytesBefore = THREADS.getCurrentThreadAllocatedBytes();
                long nanosBefore = THREADS.getCurrentThreadCpuTime();
                call(contenders.get(i));
                nanos[i][round] = THREADS.getCurrentThreadCpuTime() - nanosBefore;
                bytes[i][round] = THREADS.getCurrentThreadAllocatedBytes() - bytesBefore;
            }
        }
        StringBuilder row = new StringBuilder("| " + title + " |");
        for (int i = 0; i < contenders.size(); i++) {
            row.append(String.format(Locale.ROOT, " %,d / %,d |", perCall(nanos[i]), perCall(bytes[i])));
        }
        return row.toString();
    }

    private void call(Supplier<String> contender) {
        for (int i = 0; i < calls; i++) {
            if (!contender.get().equals(answer)) {
                throw new IllegalStateException(contender.getClass().getName() + " has not delivered its result");
            }
        }
    }

    private long perCall(long[] figures) {
        long[] measured = Arrays.copyOfRange(figures, figures.length / 2, figures.length);
        Arrays.sort(measured);
        return measured[measured.length / 2] / calls;
    }
}
