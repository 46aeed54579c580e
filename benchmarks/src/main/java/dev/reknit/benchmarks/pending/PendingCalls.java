package dev.reknit.benchmarks.pending;

import dev.reknit.benchmarks.report.Turns;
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

    private static final int COLUMNS = 4;
    private static final int CALLS_PER_ROUND = 20_000;

    private PendingCalls() {}

    /**
     * Prints the medians of the second half of the rounds. The first half is the warm-up.
     *
     * @param arguments the number of rounds
     */
    public static void main(String[] arguments) {
        int rounds = Integer.parseInt(arguments[0]);
        System.out.println("| ns for a call / bytes | unguarded | Reknit | Resilience4j | SmallRye |");
        System.out.println("|---|--:|--:|--:|--:|");
        compare(
                "`CompletionStage`",
                rounds,
                List.of(
                        new Stages.Unguarded(),
                        new Stages.Reknit(),
                        new Stages.Resilience4j(/* timesOut= */ false),
                        new Stages.SmallRye(/* timesOut= */ false)));
        compare(
                "the same with a timeout, `@Resilient`",
                rounds,
                List.of(
                        new Stages.Unguarded(),
                        new Stages.Preset(),
                        new Stages.Resilience4j(/* timesOut= */ true),
                        new Stages.SmallRye(/* timesOut= */ true)));
        compare("`Mono`", rounds, List.of(new Monos.Unguarded(), new Monos.Reknit(), new Monos.Resilience4j()));
        compare("`Single`", rounds, List.of(new Singles.Unguarded(), new Singles.Reknit(), new Singles.Resilience4j()));
        compare("`Uni`", rounds, List.of(new Unis.Unguarded(), new Unis.Reknit(), new Unis.Resilience4j()));
        compare(
                "a pool's stage, beside a lone retry",
                rounds,
                List.of(new Pools.Unguarded(), new Pools.Reknit(), new Pools.Resilience4j()));
        for (int size : List.of(10, 10_000)) {
            List<Supplier<String>> contenders =
                    List.of(new Fluxes.Unguarded(size), new Fluxes.Reknit(size), new Fluxes.Resilience4j(size));
            String title = String.format(Locale.ROOT, "`Flux` of %,d elements", size);
            System.out.println(
                    new Turns(rounds, 10 * CALLS_PER_ROUND / size, ANSWER).compare(title, contenders) + " |");
        }
        System.exit(0); // SmallRye's threads would keep the process alive.
    }

    private static void compare(String title, int rounds, List<Supplier<String>> contenders) {
        String row = new Turns(rounds, CALLS_PER_ROUND, ANSWER).compare(title, contenders);
        System.out.println(row + " |".repeat(COLUMNS - contenders.size()));
    }
}
