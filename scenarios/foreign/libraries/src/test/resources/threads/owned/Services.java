package com.acme;

import dev.reknit.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import org.library.Ledger;

/** The classes around and within a declared one. Each is a nest of its own. */
public class Services {}

/** Calls a facade, and has no declaration. */
class Caller {
    private final AtomicLong requests = new AtomicLong();

    void count() {
        requests.incrementAndGet();
    }

    long requests() {
        return requests.get();
    }

    @Checkpointed
    void run(Runnable body) {
        body.run();
    }

    @Atomic
    void atomically(Runnable body) {
        body.run();
    }
}

@OwnsState
class OwningCaller extends Caller {}

/** A checkpointed service that several threads share. */
class Stock {
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final AtomicLong views = new AtomicLong();

    @Checkpointed
    void add(String article) {
        counts.merge(article, 1, Integer::sum);
    }

    void view() {
        views.incrementAndGet();
    }

    @Override
    public String toString() {
        return counts + " " + views.get();
    }
}

/** Its public field makes the object part of its holder's copy. */
class Tally {
    public final AtomicLong views = new AtomicLong();

    @Checkpointed
    void reset() {
        views.set(0);
    }
}

@OwnsState
class Shop {
    public final Ledger ledger = new Ledger();
    public final Tally tally = new Tally();
    private final Stock stock;

    Shop(Stock stock) {
        this.stock = stock;
    }

    @Checkpointed
    void run(Runnable body) {
        body.run();
    }
}

/** Changes a library by the routes that no barrier sees. */
class Books {
    private final Ledger ledger = new Ledger();
    private final int[] cells = new int[2];

    @Checkpointed
    void byThreadLocal(Runnable then) {
        Ledger.CURRENT.set(ledger);
        Ledger.addToCurrent();
        then.run();
    }

    void register() {
        Ledger.Registry.ledger = ledger;
        Ledger.Registry.cells = cells;
    }

    @Checkpointed
    void byStaticField(Runnable then) {
        Ledger.addToRegistered();
        then.run();
    }

    @Checkpointed
    void byCallback(Runnable then) {
        CompletableFuture.completedFuture(0).thenRun(Ledger.ADDING);
        then.run();
    }

    @Checkpointed
    void byAwaitedTask(Runnable then) {
        CompletableFuture.runAsync(Ledger::addToRegistered).join();
        then.run();
    }

    @Checkpointed
    void inCopiedArray(Runnable then) {
        for (int i = 0; i < 100; i++) {
            cells[0]++;
        }
        Ledger.addToRegisteredCell();
        then.run();
    }

    int total() {
        return ledger.size() + cells[0] + cells[1];
    }
}

@OwnsState
class OwnedBooks extends Books {}

@OwnsState
@Checkpointed
class DurableBooks {
    @Key
    private final String key;

    private Ledger ledger = new Ledger();

    DurableBooks(String key) {
        this.key = key;
    }

    @Journaled
    void add(boolean fails) {
        Ledger.CURRENT.set(ledger);
        Ledger.addToCurrent();
        if (fails) {
            throw new IllegalStateException("declined");
        }
    }

    int total() {
        return ledger.size();
    }
}

/** Retries an asynchronous call, whose attempts call the facade on other threads. */
class Uploader {
    @Retry(maxRetries = 2, delay = 0, jitter = 0)
    CompletionStage<Void> upload(Runnable attempt) {
        return CompletableFuture.runAsync(attempt, task -> new Thread(task).start());
    }
}
