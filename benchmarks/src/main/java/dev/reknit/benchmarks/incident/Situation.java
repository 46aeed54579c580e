package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import java.util.ArrayList;
import java.util.List;

/** An application around a remote call: who calls, what the calls ask for, and how the server is doing. */
record Situation(String name, Load load, Keys keys, Health health) {
    sealed interface Load {}

    /**
     * Requests that arrive at random. Each needs one of the application's threads until its call ends.
     *
     * @param rate requests a second that make the call
     * @param depth the number of guarded calls between the application and the server
     */
    record Handlers(int rate, int depth, int seconds) implements Load {}

    /** Workers that take one item after another, and skip those that fail. */
    record Batch(int workers, int items) implements Load {}

    /** What the server does with every request for a key. */
    enum Key {
        /** Answers it. */
        GOOD,
        /** Answers it after four seconds, which is within the timeout. */
        LONG,
        /** Fails during the first half second of a call, as if the data were still on its way. */
        LATE,
        /** Answers "not found", for which the application throws its own exception. */
        MISSING,
        /** Fails, as it does in an outage. */
        BROKEN,
        /** Never answers. */
        HUNG,
        /** Asks for a retry in 30 seconds. */
        THROTTLED;

        boolean canBeAnswered() {
            return this == GOOD || this == LONG || this == LATE;
        }
    }

    /**
     * The keys that are not {@link Key#GOOD}.
     *
     * @param share their share of the calls
     * @param inARow how many of them follow each other after the first hundred calls
     */
    record Keys(Key kind, double share, int inARow) {
        static final Keys GOOD = new Keys(Key.GOOD, 0, 0);
    }

    /**
     * The state of the server, whatever the key.
     *
     * @param failing the share of requests that fail by chance
     * @param workers how many requests it serves at a time
     * @param outageNanos how long it is down, from the first second on
     * @param quota the requests that it accepts in a minute
     */
    record Health(double failing, int workers, long outageNanos, int quota) {
        static final int AMPLE = Integer.MAX_VALUE;
        static final Health FINE = new Health(0, AMPLE, 0, AMPLE);
    }

    static List<Situation> handlers() {
        Handlers direct = new Handlers(100, 1, 120);
        Handlers chain = new Handlers(100, 3, 120);
        Health halfBusy = new Health(0, 10, 0, Health.AMPLE);
        Health flaky = new Health(0.1, Health.AMPLE, 0, Health.AMPLE);
        return List.of(
                of("70 % of the lookups throw", direct, Key.MISSING, 0.7, Health.FINE),
                of("80 % of the lookups throw", direct, Key.MISSING, 0.8, Health.FINE),
                of("97 % of the lookups throw", direct, Key.MISSING, 0.97, Health.FINE),
                of("5 % of the keys fail", direct, Key.BROKEN, 0.05, Health.FINE),
                of("half of the keys fail for half a second", direct, Key.LATE, 0.5, Health.FINE),
                of("one class for 40 % bad keys and 10 % chance failures", direct, Key.BROKEN, 0.4, flaky),
                of("three services, 5 % of the keys fail", chain, Key.BROKEN, 0.05, Health.FINE),
                of("three services, 5 % of the keys fail, half-busy server", chain, Key.BROKEN, 0.05, halfBusy),
                of("three services, 10 % chance failures", chain, Key.GOOD, 0, flaky),
                of("10 % of the keys hang", direct, Key.HUNG, 0.1, Health.FINE),
                of("25 % of the keys hang", direct, Key.HUNG, 0.25, Health.FINE),
                of("25 % of the keys take four seconds", direct, Key.LONG, 0.25, Health.FINE),
                of("10 % of the keys get Retry-After: 30", direct, Key.THROTTLED, 0.1, Health.FINE));
    }

    static List<Situation> batches() {
        List<Situation> all = new ArrayList<>();
        for (int workers : new int[] {1, 8, 32, 200}) {
            Batch batch = new Batch(workers, Math.max(5_000, 100 * workers));
            String name = workers + (workers == 1 ? " worker, " : " workers, ");
            for (int seconds : new int[] {2, 30}) {
                Health down = new Health(0, Health.AMPLE, seconds * SECOND, Health.AMPLE);
                all.add(new Situation(name + "down for " + seconds + " s", batch, Keys.GOOD, down));
            }
            all.add(new Situation(name + "1,000 a minute", batch, Keys.GOOD, new Health(0, Health.AMPLE, 0, 1_000)));
            all.add(new Situation(name + "40 items in a row throw", batch, new Keys(Key.MISSING, 0, 40), Health.FINE));
            all.add(of(name + "1 % of the items fail", batch, Key.BROKEN, 0.01, Health.FINE));
            all.add(of(name + "half of the items fail for half a second", batch, Key.LATE, 0.5, Health.FINE));
        }
        return all;
    }

    static Situation of(String name, Load load, Key kind, double share, Health health) {
        return new Situation(name, load, new Keys(kind, share, 0), health);
    }
}
