package dev.reknit.programs;

import java.util.function.UnaryOperator;

/** Runs many programs, each compared with its in-memory model. */
final class Trials {
    private Trials() {}

    /** Runs some programs, each slightly adapted. Throws {@link AssertionError} with the first failing one, shrunk. */
    static void run(Version version, int count, UnaryOperator<Plan> change) throws InterruptedException {
        Program program = version.plain().everyday();
        Seeds.forEach(count, seed -> {
            Plan plan = change.apply(version.supported(Plan.of(seed, program)));
            try {
                Trial.run(version, plan);
            } catch (Throwable failure) {
                throw new AssertionError(Shrink.report(version, seed, plan, failure), failure);
            }
        });
    }
}
