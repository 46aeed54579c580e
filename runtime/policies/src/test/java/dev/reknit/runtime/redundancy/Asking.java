package dev.reknit.runtime.redundancy;

import java.util.concurrent.CompletableFuture;

/** The two ways in which a call is made. */
enum Asking {
    /** The caller blocks, on its own thread. */
    BLOCKING {
        @Override
        CompletableFuture<String> ask(Mirror pool, String what) {
            CompletableFuture<String> result = new CompletableFuture<>();
            Thread caller = new Thread(() -> {
                try {
                    result.complete(pool.fetch(what));
                } catch (Throwable failure) {
                    result.completeExceptionally(failure);
                }
            });
            caller.setDaemon(true);
            caller.start();
            return result;
        }
    },

    /** The caller gets a stage. */
    ASYNCHRONOUS {
        @Override
        CompletableFuture<String> ask(Mirror pool, String what) {
            return pool.future(what);
        }
    };

    abstract CompletableFuture<String> ask(Mirror pool, String what);
}
