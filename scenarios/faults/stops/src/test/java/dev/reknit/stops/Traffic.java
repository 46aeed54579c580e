package dev.reknit.stops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.durable.Checkpoints;
import dev.reknit.workflow.Workflows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Workers that use more objects than the cache holds, and continue after rejections. */
final class Traffic implements AutoCloseable {
    static final String SMALL_CACHE = "cacheBytes=200000";

    private static final int WORKERS = 8;
    private static final int KEYS = 100;
    /** Only these first keys are removed, so that the others show every loss. */
    private static final int REMOVED_KEYS = 10;

    private static final int CALLS_PER_STEP = 40;

    enum Kind {
        ADD,
        NOTE,
        TRANSFER,
        REMOVE,
        WORKFLOW
    }

    final Teller teller = new Teller();
    private final Ledger ledger = new Ledger();
    private final Queue<String> runs = new ConcurrentLinkedQueue<>();
    private final List<CompletableFuture<Void>> workers = new ArrayList<>();
    private final Semaphore successes = new Semaphore(0);
    /** Limits the backlog, since starting a run is much faster than executing it. */
    private final Semaphore starts = new Semaphore(0);

    private volatile boolean isStopped;

    void start(Random seeds, Set<Kind> kinds) {
        List<Kind> choices = List.copyOf(kinds);
        for (int i = 0; i < WORKERS; i++) {
            Random random = new Random(seeds.nextLong());
            workers.add(Application.start(() -> {
                while (!isStopped) {
                    if (call(choices.get(random.nextInt(choices.size())), random)) {
                        successes.release();
                    } else {
                        awaitSuccesses(1, 2); // Leaves the processors to the close.
                    }
                }
            }));
        }
    }

    private boolean call(Kind kind, Random random) {
        int number = random.nextInt(KEYS);
        String key = "a" + number;
        String other = "a" + (number + 1 + random.nextInt(KEYS - 1)) % KEYS;
        String removed = "a" + number % REMOVED_KEYS;
        return switch (kind) {
            case ADD -> ledger.write(line -> Account.get(key).add(line), key);
            case NOTE -> ledger.write(line -> Notebook.get("n" + number).add(line), "n" + number);
            case TRANSFER ->
                ledger.write(line -> Teller.transfer(Account.get(key), Account.get(other), line), key, other);
            case REMOVE -> ledger.remove(removed, () -> Checkpoints.remove(Account.class, removed));
            case WORKFLOW -> starts.tryAcquire() && order("w" + key, "w" + other);
        };
    }

    private boolean order(String from, String to) {
        return ledger.write(
                line -> {
                    runs.add(line);
                    var unused = Workflows.start(() -> teller.order(line, from, to));
                },
                from,
                to);
    }

    /** Lets the workers start some more workflows. */
    void allowStarts() {
        starts.release(WORKERS);
    }

    void release(Random random) {
        Checkpoints.release(Account.get("a" + random.nextInt(KEYS)));
    }

    void delete(Random random) {
        String key = "a" + random.nextInt(REMOVED_KEYS);
        ledger.remove(key, () -> Checkpoints.delete(Account.class, key));
    }

    /** Runs a task while a call on a changed object is held open, which a close has to wait for. */
    void besideHeldCall(Runnable task) {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Thread> stopping = new CompletableFuture<>();
        Runnable hold = () -> {
            entered.complete(true);
            while (stopping.join().getState() == Thread.State.RUNNABLE) {
                awaitSuccesses(CALLS_PER_STEP, 1);
            }
            widenWindow();
        };
        CompletableFuture<Void> held = Application.start(() -> {
            ledger.write(line -> Notebook.get("n").add(line), "n");
            ledger.write(line -> Notebook.get("n").addAfter(hold, line), "n");
        });
        CompletableFuture.anyOf(entered, held).join();
        stopping.complete(Thread.currentThread());
        task.run();
        held.join();
    }

    /** Lets the workers make some calls, unless they are rejected or wait for this thread. */
    void widenWindow() {
        if (!isStopped) {
            successes.drainPermits();
            awaitSuccesses(CALLS_PER_STEP, 30);
        }
    }

    void awaitProgress() {
        successes.drainPermits();
        assertThat(awaitSuccesses(CALLS_PER_STEP, 60_000))
                .as("calls succeed again")
                .isTrue();
    }

    private boolean awaitSuccesses(int count, long millis) {
        try {
            return successes.tryAcquire(count, millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Completes the started workflows, and compares the store with the ledger. */
    void assertStored() {
        if (!runs.isEmpty()) {
            try (Workflows.Serving serving = Workflows.serve(teller)) {
                runs.forEach(line -> Workflows.find("order", line).ifPresent(run -> run.await(Duration.ofMinutes(1))));
            }
        }
        assertThat(ledger.violations(key -> key.startsWith("n")
                        ? Notebook.get(key).lines()
                        : Account.get(key).lines()))
                .isEmpty();
    }

    @Override
    public void close() {
        isStopped = true;
        workers.forEach(CompletableFuture::join);
    }
}
