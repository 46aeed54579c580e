package dev.reknit.runtime.redundancy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** An instance whose outcomes a test controls, even after it was called. */
final class Responder implements Mirror {
    private final String name;
    private final Semaphore calls = new Semaphore(0);
    final Semaphore interrupts = new Semaphore(0);
    volatile int called;

    /** The outcome of the next calls. */
    volatile Supplier<CompletableFuture<String>> answers;

    Responder(String name) {
        this.name = name;
        answering(name);
    }

    Responder answering(String answer) {
        answers = () -> CompletableFuture.completedFuture(answer);
        return this;
    }

    Responder failing(Throwable failure) {
        answers = () -> CompletableFuture.failedFuture(failure);
        return this;
    }

    /** Answers when the result is completed. */
    CompletableFuture<String> pending() {
        CompletableFuture<String> pending = new CompletableFuture<>();
        answers = () -> pending;
        return pending;
    }

    /** Waits for the next call. */
    void awaitCall() throws InterruptedException {
        if (!calls.tryAcquire(10, TimeUnit.SECONDS)) {
            throw new AssertionError(name + " was not called");
        }
    }

    private synchronized CompletableFuture<String> call() {
        called++;
        CompletableFuture<String> answer = answers.get();
        calls.release();
        return answer;
    }

    @Override
    public String fetch(String what) {
        try {
            return call().get();
        } catch (ExecutionException failed) {
            throw Responder.<RuntimeException>sneaky(failed.getCause());
        } catch (InterruptedException stop) {
            interrupts.release();
            throw Responder.<RuntimeException>sneaky(stop);
        }
    }

    @Override
    public CompletableFuture<String> future(String what) {
        return call();
    }

    @Override
    public CompletionStage<String> later(String what) {
        return call();
    }

    @SuppressWarnings("unchecked")
    private static <T extends Throwable> T sneaky(Throwable failure) throws T {
        throw (T) failure;
    }

    @Override
    public String toString() {
        return name;
    }
}
