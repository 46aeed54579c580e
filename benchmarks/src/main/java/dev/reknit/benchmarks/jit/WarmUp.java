package dev.reknit.benchmarks.jit;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;

/** Gives contenders turns until the JIT has settled. */
public final class WarmUp {
    /** A round is quiet if the JIT compiles for less than this in its average turn. */
    private static final long QUIET_MILLIS = 50;

    /** The JIT has settled after this many quiet rounds in a row. */
    private static final int QUIET_ROUNDS = 2;

    private WarmUp() {}

    /**
     * One turn of a contender.
     *
     * @param <C> the type of contenders
     */
    public interface Turn<C> {
        /** Runs the turn. */
        void run(C contender) throws Exception;
    }

    /** Runs rounds in which each contender has one turn, and returns their number. */
    public static <C> int run(int maxRounds, List<C> contenders, Turn<C> turn) throws Exception {
        CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
        int rounds = 0;
        for (int quiet = 0; quiet < QUIET_ROUNDS && rounds < maxRounds; rounds++) {
            long before = compiler.getTotalCompilationTime();
            for (C each : contenders) {
                turn.run(each);
            }
            quiet = compiler.getTotalCompilationTime() - before < QUIET_MILLIS * contenders.size() ? quiet + 1 : 0;
        }
        return rounds;
    }
}
