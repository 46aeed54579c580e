package dev.reknit.benchmarks.incident;

import static dev.reknit.benchmarks.incident.EventLoop.MILLISECOND;
import static dev.reknit.benchmarks.incident.EventLoop.SECOND;

import dev.reknit.benchmarks.incident.Incident.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A model of a server with workers and a FIFO queue. It finishes the requests that clients have given up. */
final class Server implements Endpoint {
    private final Incident incident;
    private final EventLoop loop;
    private final SplittableRandom random;
    private final Queue<CompletableFuture<String>> queue = new ArrayDeque<>();
    private int idle;
    private int requestsInIncident;

    Server(Incident incident, EventLoop loop, SplittableRandom random) {
        this.incident = incident;
        this.loop = loop;
        this.random = random;
        idle = incident.workers();
    }

    int requestsInIncident() {
        return requestsInIncident;
    }

    @Override
    public CompletableFuture<String> send() {
        CompletableFuture<String> response = new CompletableFuture<>();
        requestsInIncident += incident.isActive(loop.nanoTime()) ? 1 : 0;
        boolean struck = random.nextDouble() < incident.severity();
        if ((suffers(Kind.FAILURES) && struck) || (suffers(Kind.SHEDDING) && queue.size() >= incident.workers())) {
            loop.schedule(MILLISECOND, () -> response.completeExceptionally(new IOException("503")));
        } else if (!(suffers(Kind.HANGS) && struck)) {
            queue.add(response);
            serve();
        }
        return response;
    }

    private void serve() {
        if (idle > 0 && !queue.isEmpty()) {
            idle--;
            CompletableFuture<String> response = queue.remove();
            long pause = suffers(Kind.STALL) ? incident.endNanos() - loop.nanoTime() : 0;
            loop.schedule(pause + (long) (meanServiceNanos() * random.nextDouble(0.5, 1.5)), () -> {
                idle++;
                serve();
                response.complete("200");
            });
        }
    }

    private double meanServiceNanos() {
        if (suffers(Kind.OVERLOAD) || suffers(Kind.SHEDDING)) {
            return incident.severity()
                    * incident.workers()
                    * SECOND
                    / incident.traffic().rate();
        }
        boolean slow = suffers(Kind.SLOWER) || (suffers(Kind.MIXED) && random.nextInt(10) == 0);
        return incident.traffic().serviceNanos() * (slow ? incident.severity() : 1);
    }

    private boolean suffers(Kind kind) {
        return incident.kind() == kind && incident.isActive(loop.nanoTime());
    }
}
