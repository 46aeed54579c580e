package dev.reknit.stops;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Calls that wait for a dependency which answers only when this object is closed. */
final class HangingCalls implements AutoCloseable {
    private final CompletableFuture<Boolean> answer = new CompletableFuture<>();
    private final List<CompletableFuture<Void>> calls = new ArrayList<>();

    /** Starts a call on a new thread, and returns its outcome once it runs the task that it is given. */
    CompletableFuture<Void> start(Consumer<Runnable> call) {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        CompletableFuture<Void> running = Application.start(() -> call.accept(() -> {
            entered.complete(true);
            answer.join();
        }));
        calls.add(running);
        CompletableFuture.anyOf(entered, running).join();
        return running;
    }

    /** Lets the calls end, and waits until they have returned or thrown. */
    @Override
    public void close() {
        answer.complete(true);
        calls.forEach(each -> each.exceptionally(rejected -> null).join());
    }
}
