package dev.reknit.runtime.redundancy;

import dev.reknit.Idempotent;
import dev.reknit.Redundant;
import dev.reknit.Strategy;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.testkit.VirtualTime;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A pool whose instances fail, hang, slow down and return wrong results by a seeded plan, in virtual time, with
 * overlapping calls. One instance is always healthy, or the majority if they vote. The invariants are checked at each
 * call of an instance, and at the caller's deadline.
 */
final class PoolSimulation implements Runnable {
    private static final int CALLS = 60;
    private static final long TIMEOUT_MILLIS = 100;

    /** The interface of the instances; the correct answer is seven times the question. */
    interface Node {
        CompletableFuture<Integer> ask(int question);
    }

    private enum Mood {
        WELL,
        FAILS,
        HANGS,
        DAWDLES,
        LIES
    }

    private final Random random;
    private final String place;
    private final VirtualTime time = VirtualTime.manual();
    private final List<Node> nodes = new ArrayList<>();
    private final Map<String, Long> ejectedUntil = new HashMap<>();
    private final Map<Integer, Set<String>> asked = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final Strategy strategy;

    @Redundant(from = "nodes", accept = "isRight", timeout = 100, ejectAfter = 2, ejectionTime = 500)
    @Idempotent
    private Node failover;

    @Redundant(
            from = "nodes",
            strategy = Strategy.ROUND_ROBIN,
            accept = "isRight",
            timeout = 100,
            ejectAfter = 2,
            ejectionTime = 500)
    @Idempotent
    private Node roundRobin;

    @Redundant(
            from = "nodes",
            strategy = Strategy.LEAST_LOADED,
            accept = "isRight",
            timeout = 100,
            ejectAfter = 1,
            ejectionTime = 500)
    @Idempotent
    private Node leastLoaded;

    @Redundant(
            from = "nodes",
            strategy = Strategy.FASTEST,
            accept = "isRight",
            timeout = 100,
            delay = 20,
            ejectAfter = 2,
            ejectionTime = 500)
    @Idempotent
    private Node fastest;

    @Redundant(from = "nodes", strategy = Strategy.VOTE, timeout = 100, ejectAfter = 2, ejectionTime = 500)
    private Node vote;

    PoolSimulation(long seed) {
        random = new Random(seed);
        strategy = Strategy.values()[random.nextInt(Strategy.values().length)];
        place = "seed " + seed + ", " + strategy;
        int size = 2 + random.nextInt(4);
        int well = strategy == Strategy.VOTE ? size / 2 + 1 : 1;
        int first = random.nextInt(size);
        for (int i = 0; i < size; i++) {
            nodes.add(new Member("n" + i, Math.floorMod(i - first, size) < well));
        }
    }

    /** Runs the plans of a few seeds, which suffice to detect the seeded defects. */
    PoolSimulation() {
        this(0);
    }

    static void run(long from, int seeds) {
        for (long seed = from; seed < from + seeds; seed++) {
            new PoolSimulation(seed).play();
        }
    }

    @Override
    public void run() {
        run(0, 300);
    }

    private boolean isRight(int answer) {
        return answer % 7 == 0;
    }

    private Node pool() {
        String field = switch (strategy) {
            case FAILOVER -> "failover";
            case ROUND_ROBIN -> "roundRobin";
            case LEAST_LOADED -> "leastLoaded";
            case FASTEST -> "fastest";
            case VOTE -> "vote";
        };
        return (Node) RedundantField.create(MethodHandles.lookup(), field).instance(this);
    }

    private void play() {
        Environment environment = new Environment(time, time, random);
        environment.add(this::note);
        try (Environment.Binding bound = environment.bind()) {
            Node pool = pool();
            for (int question = 1; question <= CALLS; question++) {
                ask(pool, question);
                time.advance(Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(300) : random.nextInt(10)));
            }
            time.advance(Duration.ofMillis(TIMEOUT_MILLIS * (nodes.size() + 2)));
        }
        if (!violations.isEmpty()) {
            throw new AssertionError(place + ": " + violations);
        }
    }

    private void ask(Node pool, int question) {
        asked.put(question, new HashSet<>());
        int[] results = {0};
        CompletableFuture<Integer> result = pool.ask(question);
        result.whenComplete((answer, failure) -> {
            results[0]++;
            if (failure != null || answer != 7 * question) {
                violations.add("question " + question + " got " + answer + " and " + failure);
            }
        });
        long steps = strategy == Strategy.VOTE ? 2 : nodes.size();
        time.schedule(TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS * steps) + 1, () -> {
            if (results[0] != 1) {
                violations.add("question " + question + " has " + results[0] + " results after " + steps + " steps");
            }
        });
    }

    private void note(Event event) {
        if (event instanceof Event.InstanceEjected ejected) {
            ejectedUntil.put(ejected.instance(), time.now().toNanos() + ejected.ejectionNanos());
        } else if (event instanceof Event.InstanceReturned returned) {
            ejectedUntil.remove(returned.instance());
        }
    }

    private final class Member implements Node {
        private final String name;
        private final boolean alwaysWell;
        private Mood mood = Mood.WELL;
        private long moodEnds;

        Member(String name, boolean alwaysWell) {
            this.name = name;
            this.alwaysWell = alwaysWell;
        }

        @Override
        public CompletableFuture<Integer> ask(int question) {
            checkMayBeAsked(question);
            CompletableFuture<Integer> answer = new CompletableFuture<>();
            switch (mood()) {
                case WELL -> later(random.nextInt(10), () -> answer.complete(7 * question));
                case DAWDLES -> later(random.nextInt(2 * (int) TIMEOUT_MILLIS), () -> answer.complete(7 * question));
                case LIES -> later(random.nextInt(10), () -> answer.complete(7 * question + 1));
                case FAILS -> {
                    if (random.nextBoolean()) {
                        throw new IllegalStateException(name + " is down");
                    }
                    later(random.nextInt(10), () -> answer.completeExceptionally(new IllegalStateException(name)));
                }
                case HANGS -> {}
            }
            return answer;
        }

        private void later(int millis, Runnable then) {
            if (millis == 0) {
                then.run();
            } else {
                time.schedule(TimeUnit.MILLISECONDS.toNanos(millis), then);
            }
        }

        private Mood mood() {
            long now = time.now().toMillis();
            if (!alwaysWell && now >= moodEnds) {
                mood = Mood.values()[random.nextInt(Mood.values().length)];
                moodEnds = now + random.nextInt(1_000);
            }
            return mood;
        }

        /** An ejected instance receives a call only after that call has tried all other instances. */
        private void checkMayBeAsked(int question) {
            Set<String> others = asked.get(question);
            Long until = ejectedUntil.get(name);
            if (until != null && time.now().toNanos() < until) {
                for (Node each : nodes) {
                    if (each != this
                            && !others.contains(each.toString())
                            && !ejectedUntil.containsKey(each.toString())) {
                        violations.add(name + " was asked while it was ejected, and " + each + " was not");
                    }
                }
            }
            if (!others.add(name)) {
                violations.add(name + " was asked twice");
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
