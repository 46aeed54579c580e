import dev.reknit.RateLimit;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * Prints the percentage of calls that a waiting rate limit gets answered, for seeded loads in virtual time. To compare
 * releases, run it with the runtime and the testkit of each: {@code java -cp JARS RateLimitLoads.java FIRST_SEED COUNT}.
 */
public class RateLimitLoads {
    private static final int CALLS = 600;
    private static final long MILLI = 1_000_000;

    /** Times are in milliseconds. Without workers, calls arrive at the given percentage of the limit. */
    record Load(int permits, int windowSeconds, long timeout, long callTimeout, long maxWait, long latency,
            int spreadPercent, int lostPerMille, int workers, int ratePercent) {
        static Load of(Random random) {
            int permits = pick(random, 5, 10, 20);
            int timeout = pick(random, 500, 1_000, 2_000, 5_000);
            return new Load(permits, pick(random, 1, 1, 2, 4), timeout, timeout * pick(random, 1, 2, 2, 4),
                    pick(random, 1_000, 3_000, 30_000, 30_000), timeout * pick(random, 2, 5, 15, 40) / 100,
                    pick(random, 0, 20, 90), pick(random, 0, 2, 10, 50),
                    permits * pick(random, 0, 0, 0, 1, 2, 3, 4, 8), pick(random, 90, 110, 125, 200));
        }
    }

    private final VirtualTime time = VirtualTime.manual();
    private final Random random;
    private final Load load;
    private int begun;
    private int answered;

    private RateLimitLoads(long seed) {
        random = new Random(seed);
        load = Load.of(random);
    }

    public static void main(String[] arguments) throws Exception {
        long first = Long.parseLong(arguments[0]);
        for (long seed = first; seed < first + Long.parseLong(arguments[1]); seed++) {
            RateLimitLoads run = new RateLimitLoads(seed);
            double percent = new Environment(run.time, run.time, new Random(seed)).call(run::percentAnswered);
            System.out.printf("%d %.1f %s%n", seed, percent, run.load);
        }
    }

    private double percentAnswered() {
        Guard guard = Guard.of("load",
                Guard.policy(Resilient.class)
                        .with(Resilient::timeout, load.timeout)
                        .with(Resilient::callTimeout, load.callTimeout),
                Guard.idempotent(true),
                Guard.policy(RateLimit.class)
                        .with(RateLimit::value, load.permits)
                        .with(RateLimit::window, load.windowSeconds)
                        .with(RateLimit::maxWait, load.maxWait));
        long gap = load.workers > 0 ? 0 : load.windowSeconds * 100_000 * MILLI / load.permits / load.ratePercent;
        for (int i = 0; i < (load.workers > 0 ? load.workers : CALLS); i++) {
            time.schedule(i * gap, () -> call(guard));
        }
        time.advance(Duration.ofHours(1));
        return 100.0 * answered / CALLS;
    }

    private void call(Guard guard) {
        if (begun++ < CALLS) {
            guard.stage(this::request).whenComplete((answer, failure) -> {
                answered += failure == null ? 1 : 0;
                if (load.workers > 0) {
                    time.schedule(0, () -> call(guard));
                }
            });
        }
    }

    private CompletableFuture<String> request() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        int percent = 100 + random.nextInt(-load.spreadPercent, load.spreadPercent + 1);
        if (random.nextInt(1_000) >= load.lostPerMille) {
            time.schedule(load.latency * MILLI * percent / 100, () -> answer.complete("answer"));
        }
        return answer;
    }

    private static int pick(Random random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
