package dev.reknit.samples.twophase;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Kills the shop and its embedded databases at each step of a commit, and compares the participants after the restart.
 */
public final class TwoPhaseSample {
    private TwoPhaseSample() {}

    /** Runs the sample. The exit code is 1 if a participant has a wrong result. */
    public static void main(String[] arguments) throws IOException {
        Path folder = Files.createTempDirectory("two-phase-commit");
        System.out.println("The data is in " + folder);
        System.exit(run(folder, List.of(Step.values()), System.out) ? 0 : 1);
    }

    static boolean run(Path folder, List<Step> steps, PrintStream out) throws IOException {
        List<Integer> sold = new ArrayList<>();
        try (Deployment deployment = new Deployment(folder, embedded(folder, "orders"), embedded(folder, "payments"))) {
            int order = 0;
            for (Step step : steps) {
                deployment.sellUntil(++order, step);
                deployment.crashShop();
                if (step.isDecided()) {
                    sold.add(order);
                }
                String audit = deployment.audit();
                out.println("Order " + order + ", killed when " + step.description() + ":\n    " + audit);
                if (!audit.equals(Audit.agreeingOn(sold))) {
                    out.println("WRONG: each participant has to have " + sold + ", and nothing may be prepared");
                    return false;
                }
            }
        }
        out.println("All participants agreed after each of " + steps.size() + " crashes.");
        return true;
    }

    /**
     * Returns the URL of an embedded H2 database. The write delay is disabled, because by default H2 acknowledges a
     * commit before writing it.
     */
    private static String embedded(Path folder, String name) {
        return "jdbc:h2:" + folder.resolve(name) + ";WRITE_DELAY=0;DB_CLOSE_DELAY=-1";
    }
}
