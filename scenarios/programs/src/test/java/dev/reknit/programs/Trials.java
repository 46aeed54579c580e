package dev.reknit.programs;

import java.util.function.UnaryOperator;

/** Many programs, each beside its twin. */
final class Trials {
    private Trials() {}

    /** Runs some, each changed a little. Throws {@link AssertionError} with the first that fails, made short. */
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
