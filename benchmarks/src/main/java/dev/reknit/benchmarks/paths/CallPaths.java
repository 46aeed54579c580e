package dev.reknit.benchmarks.paths;

import dev.reknit.benchmarks.report.Turns;
import dev.reknit.benchmarks.site.RetrySites;
import dev.reknit.benchmarks.site.Site;
import dev.reknit.benchmarks.site.StackSites;
import dev.reknit.benchmarks.site.Work;
import dev.reknit.runtime.Reknit;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Measures successful calls whose policy has a setting, and rejections in an overload, beside the peers. */
public final class CallPaths {
    private static final int SUCCESSES = 100_000;
    private static final int REJECTIONS = 3_000;
    private static final int FRAMES = 100;

    private CallPaths() {}

    /**
     * Prints a table.
     *
     * @param arguments the number of rounds
     */
    public static void main(String[] arguments) {
        int rounds = Integer.parseInt(arguments[0]);
        System.out.println("| ns for a call / bytes | Reknit | Resilience4j | Failsafe | SmallRye |");
        System.out.println("|---|--:|--:|--:|--:|");
        successes(new Turns(rounds, SUCCESSES, "found"));
        rejections(new Turns(rounds, REJECTIONS, Rejections.REJECTED), FRAMES);
        System.exit(0); // SmallRye's threads would keep the process alive.
    }

    private static void successes(Turns turns) {
        Work work = Work.steady();
        List<Supplier<String>> stacks = calls(
                new StackSites.Reknit(work),
                new StackSites.Resilience4j(work),
                new StackSites.Failsafe(work),
                new StackSites.SmallRye(work));
        List<Supplier<String>> retries = calls(
                new RetrySites.Reknit(work),
                new RetrySites.Resilience4j(work),
                new RetrySites.Failsafe(work),
                new RetrySites.SmallRye(work));
        System.out.println(turns.compare("retry, breaker and bulkhead", stacks));
        Reknit.configuration().set("Retry/budget", "shared");
        System.out.println(turns.compare("the same with `Retry/budget`", stacks));
        Reknit.configuration().remove("Retry/budget");
        Reknit.configuration().set("Retry/callTimeout", "5s");
        System.out.println(turns.compare("the same with `Retry/callTimeout`", stacks));
        System.out.println(turns.compare("retry with `Retry/callTimeout`", retries));
        Reknit.configuration().remove("Retry/callTimeout");
    }

    private static List<Supplier<String>> calls(Site... sites) {
        return Stream.of(sites)
                .<Supplier<String>>map(each -> () -> each.get("key"))
                .toList();
    }

    private static void rejections(Turns turns, int frames) {
        if (frames > 0) {
            rejections(turns, frames - 1);
            return;
        }
        System.out.println(turns.compare("rejected by a breaker", Rejections.byBreaker()));
        System.out.println(turns.compare("the same behind a retry", Rejections.byBreakerBehindRetry()));
        System.out.println(turns.compare("rejected by a bulkhead", Rejections.byBulkhead()));
        System.out.println(turns.compare("rejected by a rate limit", Rejections.byRateLimit()));
    }
}
