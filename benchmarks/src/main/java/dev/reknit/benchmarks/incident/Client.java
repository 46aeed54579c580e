package dev.reknit.benchmarks.incident;

import dev.reknit.runtime.time.Scheduler.Cancellable;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;

/** One client process, whose requests end with a {@link SocketTimeoutException} if the server takes too long. */
record Client(String name, Endpoint server, long timeoutNanos, EventLoop loop) implements Endpoint {
    @Override
    public CompletableFuture<String> send() {
        return send(server);
    }

    CompletableFuture<String> send(Endpoint request) {
        CompletableFuture<String> response = request.send();
        Cancellable timer =
                loop.schedule(timeoutNanos, () -> response.completeExceptionally(new SocketTimeoutException()));
        var unused = response.whenComplete((value, failure) -> timer.cancel());
        return response;
    }

    long timeoutMillis() {
        return timeoutNanos / EventLoop.MILLISECOND;
    }
}
