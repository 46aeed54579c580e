package com.acme;

import dev.reknit.Retry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Methods that call one another, under one annotation of their class. */
@Retry(jitter = 0)
public class Chains {
    /** The number of executions of the innermost method. */
    public volatile int runs;

    /** A failure that is the same object each time. */
    private static final IllegalStateException SHARED = new IllegalStateException("down");

    public void place() {
        check();
    }

    public void check() {
        load();
    }

    public void load() {
        runs++;
        throw new IllegalStateException("down");
    }

    public void wrapping() {
        try {
            load();
        } catch (IllegalStateException failure) {
            throw new IllegalArgumentException("not loaded", failure);
        }
    }

    public void shared() {
        throwShared();
    }

    public void throwShared() {
        runs++;
        throw SHARED;
    }

    public void recursive() {
        down(4);
    }

    public void down(int levels) {
        if (levels == 0) {
            runs++;
            throw new IllegalStateException("down");
        }
        down(levels - 1);
    }

    /** Throws a different exception than the inner call. */
    public void other() {
        try {
            load();
        } catch (IllegalStateException failure) {
            throw new IllegalArgumentException("something else");
        }
    }

    public CompletionStage<String> placeLater() {
        return checkLater().thenApply(each -> each);
    }

    public CompletionStage<String> checkLater() {
        return loadLater().thenApply(each -> each);
    }

    public CompletionStage<String> loadLater() {
        runs++;
        return CompletableFuture.failedFuture(new IllegalStateException("down"));
    }

    public CompletionStage<String> elsewhere() {
        return loadElsewhere().thenApplyAsync(each -> each);
    }

    /** The inner call gives up on another thread before this one returns. */
    public CompletionStage<String> overtaken() {
        return afterItsEnd(loadElsewhere());
    }

    public CompletionStage<String> overtakenAndMapped() {
        return afterItsEnd(loadElsewhere().thenApply(each -> each).thenApplyAsync(each -> each));
    }

    public CompletionStage<String> loadElsewhere() {
        runs++;
        return CompletableFuture.supplyAsync(() -> {
            throw new IllegalStateException("down");
        });
    }

    private static CompletionStage<String> afterItsEnd(CompletionStage<String> stage) {
        var unused = stage.toCompletableFuture().exceptionally(failure -> "").join();
        return stage;
    }

    public CompletionStage<String> sharedLater() {
        runs++;
        return CompletableFuture.failedFuture(SHARED);
    }

    /** Blocks on a stage, like code that needs its result. */
    public String joined() {
        return loadElsewhere().toCompletableFuture().join();
    }
}
