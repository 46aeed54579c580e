package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.SECOND;
import static dev.reknit.runtime.Guard.policy;

import dev.reknit.benchmarks.incident.KeyedServer.NoSuchKey;
import dev.reknit.benchmarks.incident.Situation.Batch;
import dev.reknit.benchmarks.incident.Situation.Handlers;
import dev.reknit.benchmarks.incident.Situation.Key;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Guard;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** One guard in one situation, in virtual time. With the same seed, all guards get the same calls. */
final class Application {
    private static final long TIMEOUT_NANOS = 5 * SECOND;
    private static final int THREADS = 200;
    private static final int UNRELATED_RATE = 20;

    private final Situation situation;
    private final EventLoop loop = new EventLoop(false);
    private final SplittableRandom random;
    private final SplittableRandom keys;
    private final KeyedServer server;

    /** The guards, from the application's to that of the service next to the server. */
    private final List<Caller> chain = new ArrayList<>();

    private int calls;
    private int good;
    private int answered;
    private int unrelated;
    private int served;
    private int busyThreads;

    /** Creates the guard of one service. */
    interface Guards {
        /** The level counts the services before this one. */
        Caller create(Client client, Situation situation, int level);
    }

    /**
     * The figures of a run.
     *
     * @param answered the percentage answered of the calls whose keys have an answer
     * @param load the server's requests for 100 calls
     * @param unrelated the percentage of the application's other requests that found a free thread; NaN for a batch
     * @param seconds how long a batch took; NaN for request handlers
     */
    record Result(double answered, double load, double unrelated, double seconds) {}

    private Application(Situation situation, long seed) {
        this.situation = situation;
        random = new SplittableRandom(seed);
        keys = random.split();
        server = new KeyedServer(situation.health(), loop, random.split());
    }

    /** A tuned peer is set for the application with the same knowledge as {@link #asInTheGuide}. */
    static Guards guards(Contender contender) {
        return (client, situation, level) -> contender.isTunedPeer() && situation.load() instanceof Handlers
                ? inAHandler(contender, client, level)
                : contender.caller(client, Tuning.BATCH);
    }

    /** Gives a peer the timeouts of the guide's form. The libraries' own time limiters do not run in virtual time. */
    private static Caller inAHandler(Contender peer, Client client, int level) {
        long timeoutNanos = timeoutMillis(client, level) * EventLoop.MILLISECOND;
        Caller guard =
                peer.caller(new Client(client.name(), client.server(), timeoutNanos, client.loop()), Tuning.HANDLER);
        return request -> {
            CompletableFuture<String> call = new CompletableFuture<>();
            client.loop().schedule(2 * timeoutNanos, () -> call.completeExceptionally(new TimeoutException()));
            var unused = guard.call(() ->
                            call.isDone() ? CompletableFuture.failedFuture(new TimeoutException()) : request.send())
                    .handle((value, failure) ->
                            failure == null ? call.complete(value) : call.completeExceptionally(failure));
            return call;
        };
    }

    /** The whole call of a service takes at most four fifths of its caller's timeout. */
    private static long timeoutMillis(Client client, int level) {
        return (long) (client.timeoutMillis() * Math.pow(0.4, level));
    }

    /** Returns {@code @Resilient} in the form that its guide shows for a request handler, a chain or a batch. */
    static Caller asInTheGuide(Client client, Situation situation, int level) {
        long timeout = timeoutMillis(client, level);
        boolean batch = situation.load() instanceof Batch;
        return Contender.reknit(
                client,
                policy(Resilient.class)
                        .with(Resilient::timeout, timeout)
                        .with(Resilient::callTimeout, batch ? 120_000 : 2 * timeout)
                        .with(Resilient::awaitRecovery, batch)
                        .with(Resilient::answers, NoSuchKey.class),
                Guard.idempotent(true));
    }

    static Result run(Situation situation, Guards guards, long seed) {
        return new Application(situation, seed).run(guards);
    }

    private Result run(Guards guards) {
        Environment.Binding binding = new Environment(loop, loop, random.split()).bind();
        try (binding) {
            int depth = situation.load() instanceof Handlers handlers ? handlers.depth() : 1;
            for (int level = 0; level < depth; level++) {
                Client client = new Client("service" + level, () -> server.send(Key.GOOD, 0), TIMEOUT_NANOS, loop);
                chain.add(guards.create(client, situation, level));
            }
            if (situation.load() instanceof Handlers handlers) {
                long end = handlers.seconds() * SECOND;
                arrive(handlers.rate(), end, this::handle);
                arrive(UNRELATED_RATE, end, this::handleUnrelated);
                loop.schedule(end, () -> {});
                loop.runUntil(() -> loop.nanoTime() >= end && busyThreads == 0);
            } else if (situation.load() instanceof Batch batch) {
                for (busyThreads = 0; busyThreads < batch.workers(); busyThreads++) {
                    loop.schedule(0, () -> work(batch));
                }
                loop.runUntil(() -> busyThreads == 0);
            }
        }
        return new Result(
                100.0 * answered / good,
                100.0 * server.requests() / calls,
                100.0 * served / unrelated,
                situation.load() instanceof Batch ? (double) loop.nanoTime() / SECOND : Double.NaN);
    }

    private void arrive(int rate, long endNanos, Runnable request) {
        loop.schedule((long) (random.nextExponential() * SECOND / rate), () -> {
            if (loop.nanoTime() < endNanos) {
                request.run();
                arrive(rate, endNanos, request);
            }
        });
    }

    /** A request that finds no free thread is lost. */
    private void handle() {
        Key key = nextKey();
        if (busyThreads < THREADS) {
            busyThreads++;
            call(key, () -> busyThreads--);
        }
    }

    private void handleUnrelated() {
        unrelated++;
        served += busyThreads < THREADS ? 1 : 0;
    }

    private void work(Batch batch) {
        if (calls < batch.items()) {
            call(nextKey(), () -> loop.schedule(0, () -> work(batch)));
        } else {
            busyThreads--;
        }
    }

    private Key nextKey() {
        Situation.Keys special = situation.keys();
        boolean inRow = calls >= 100 && calls < 100 + special.inARow();
        Key key = inRow || keys.nextDouble() < special.share() ? special.kind() : Key.GOOD;
        calls++;
        good += key.canBeAnswered() ? 1 : 0;
        return key;
    }

    private void call(Key key, Runnable then) {
        var unused = call(key, loop.nanoTime(), 0).whenComplete((value, failure) -> {
            answered += failure == null ? 1 : 0;
            then.run();
        });
    }

    private CompletableFuture<String> call(Key key, long startNanos, int level) {
        return chain.get(level)
                .call(() ->
                        level + 1 == chain.size() ? server.send(key, startNanos) : request(key, startNanos, level + 1));
    }

    /** Sends a request to a service, which continues if its caller gives up, and responds to any failure with a 500. */
    private CompletableFuture<String> request(Key key, long startNanos, int level) {
        CompletableFuture<String> response = new CompletableFuture<>();
        loop.schedule(EventLoop.MILLISECOND, () -> {
            var unused = call(key, startNanos, level)
                    .handle((value, failure) -> failure == null
                            ? response.complete(value)
                            : response.completeExceptionally(new IOException("500")));
        });
        return response;
    }
}
