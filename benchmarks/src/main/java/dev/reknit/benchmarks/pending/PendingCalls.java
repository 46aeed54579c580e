package dev.reknit.benchmarks.pending;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Measures the CPU time and the allocation of calls that are pending when their method returns, behind a retry, a
 * breaker and a bulkhead. One thread makes each call, completes its work and reads its result, so that thread bears the
 * whole cost. The contenders take turns in one process, so that a busy machine affects them alike.
 */
public final class PendingCalls {
    static final String ANSWER = "answer";

    private static final int CALLS_PER_ROUND = 50_000;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private PendingCalls() {}

    /**
     * Prints the medians of the second half of the rounds. The first half is the warm-up.
     *
     * @param arguments the number of rounds
     */
    public static void main(String[] arguments) {
        int rounds = Integer.parseInt(arguments[0]);
        System.out.println("| ns for a call / bytes | unguarded | Reknit | Resilience4j |\n|---|--:|--:|--:|");
        compare(
                "`CompletionStage`",
                rounds,
                List.of(new Stages.Unguarded(), new Stages.Reknit(), new Stages.Resilience4j()));
        compare("`Single`", rounds, List.of(new Singles.Unguarded(), new Singles.Reknit(), new Singles.Resilience4j()));
    }

    private static void compare(String title, int rounds, List<Supplier<String>> contenders) {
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
        System.out.println(row);
    }

    private static void call(Supplier<String> contender) {
        for (int i = 0; i < CALLS_PER_ROUND; i++) {
            if (!contender.get().equals(ANSWER)) {
                throw new IllegalStateException(contender.getClass().getName() + " has not delivered its result");
            }
        }
    }

    private static long perCall(long[] rounds) {
        long[] measured = Arrays.copyOfRange(rounds, rounds.length / 2, rounds.length);
        Arrays.sort(measured);
        return measured[measured.length / 2] / CALLS_PER_ROUND;
    }
}
