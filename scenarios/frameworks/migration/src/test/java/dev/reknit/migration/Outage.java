package dev.reknit.migration;

import dev.reknit.testkit.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A server that goes through random phases, and a client that calls it at random intervals, in virtual time. */
final class Outage implements Callable<String> {
    /** The answers of each phase, as letters of a {@link Script}; {@code y} is a busy result. Capitals are slow. */
    private static final List<String> PHASES =
            List.of(".", ".", "i", "i", "i...", "ii.", "nni", "nn.", "bw.", "yy.", "OOO.", "OI.", "inbwy.OI");

    private static final int CALLS_PER_PHASE = 20;

    private final VirtualTime time;
    private final Random answers;
    private final List<Duration> requests = new CopyOnWriteArrayList<>();
    private volatile String phase = ".";

    private record Answer(char letter, long nanos) {
        String give() throws Exception {
            return letter == 'y' ? "busy" : new Script(String.valueOf(letter)).call();
        }
    }

    private Outage(VirtualTime time, long seed) {
        this.time = time;
        answers = new Random(seed);
    }

    /** Makes calls one after the other. Returns for each the times of its requests, its duration and its outcome. */
    static List<String> play(VirtualTime time, long seed, int calls, Function<Outage, CompletableFuture<?>> call) {
        Random random = new Random(seed);
        Outage server = new Outage(time, random.nextLong());
        List<String> trace = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            if (i % CALLS_PER_PHASE == 0) {
                server.phase = PHASES.get(random.nextInt(PHASES.size()));
            }
            int kind = random.nextInt(20);
            time.advance(Duration.ofMillis(kind == 0 ? 61_000 : random.nextInt(kind < 5 ? 5_000 : 300)));
            Duration start = time.now();
            server.requests.clear();
            String outcome = outcome(time, call.apply(server));
            trace.add(i + ": "
                    + server.requests.stream()
                            .map(each -> each.minus(start).toMillis())
                            .toList()
                    + " " + time.now().minus(start).toMillis() + "ms " + outcome);
        }
        time.advance(Duration.ofMinutes(1));
        return trace;
    }

    /** Advances the time until a call has ended, and returns its result or the name of its exception. */
    static String outcome(VirtualTime time, CompletableFuture<?> call) {
        while (!call.isDone()) {
            if (!time.advanceToNext()) {
                throw new AssertionError("the call waits for nothing");
            }
        }
        return Example.outcome(call);
    }

    /** Answers a blocking request. */
    @Override
    public String call() throws Exception {
        Answer answer = next();
        time.sleep(answer.nanos);
        return answer.give();
    }

    /** Answers an asynchronous request. */
    CompletableFuture<String> later() {
        Answer answer = next();
        CompletableFuture<String> reply = new CompletableFuture<>();
        time.schedule(answer.nanos, () -> {
            try {
                reply.complete(answer.give());
            } catch (Exception failure) {
                reply.completeExceptionally(failure);
            }
        });
        return reply;
    }

    private Answer next() {
        requests.add(time.now());
        char letter = phase.charAt(answers.nextInt(phase.length()));
        int millis = !Character.isUpperCase(letter) ? 3 : answers.nextBoolean() ? 217 : 1409;
        return new Answer(Character.toLowerCase(letter), TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
