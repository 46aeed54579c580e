package dev.reknit.runtime.scenario;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Scripts for tests that complete the stages of the attempts themselves. */
public final class Staged {
    private Staged() {}

    /** Returns a script that returns these stages in order, and repeats the last one. */
    @SafeVarargs
    public static Script returning(@Nullable CompletableFuture<Object>... stages) {
        Iterator<@Nullable CompletableFuture<Object>> next = stages.length == 1
                ? List.<CompletableFuture<Object>>of().iterator()
                : List.of(stages).iterator();
        return making(() -> next.hasNext() ? next.next() : stages[stages.length - 1]);
    }

    /** Returns a script that takes its stages from a supplier. */
    public static Script making(Supplier<@Nullable CompletableFuture<Object>> source) {
        // In its default mode, a script passes an attempt's result on unchanged.
        return Script.of(source::get);
    }

    /** Returns a future that listens for its cancellation, as that of a client does, so that cancelling ends its work. */
    public static CompletableFuture<Object> cancellable() {
        CompletableFuture<Object> future = new CompletableFuture<>();
        var unused = future.whenComplete((value, failure) -> {});
        return future;
    }
}
