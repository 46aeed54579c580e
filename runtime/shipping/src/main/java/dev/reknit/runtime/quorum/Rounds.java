package dev.reknit.runtime.quorum;

import dev.reknit.runtime.time.Clock;
import dev.reknit.runtime.time.Scheduler;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Broadcasts requests to members, and retries failed operations.
 *
 * @param timeoutNanos the timeout of an operation, including its retries
 */
record Rounds(Network network, Clock clock, Scheduler scheduler, RandomGenerator random, long timeoutNanos) {
    /** The ratio of the operation's timeout to the longest pause before the first retry. */
    private static final int PAUSES_IN_MAX_WAIT = 1000;

    private static final int MAX_DOUBLINGS = 5;

    /**
     * Sends a request to all places. Completes when the replies suffice, all places have replied, or half of the
     * operation timeout has passed.
     *
     * @return a reply for each place, {@link Reply#SILENCE} where none came
     */
    CompletableFuture<Map<String, Reply>> ask(
            Collection<String> places, Request request, Predicate<Collection<Reply>> isEnough) {
        CompletableFuture<Map<String, Reply>> result = new CompletableFuture<>();
        Map<String, Reply> replies = new LinkedHashMap<>();
        places.forEach(each -> replies.put(each, Reply.SILENCE));
        Runnable end = () -> result.complete(copy(replies));
        Scheduler.Cancellable timeout = scheduler.schedule(timeoutNanos / 2, end);
        for (String place : places) {
            network.send(place, request, reply -> {
                synchronized (replies) {
                    boolean isNew = !result.isDone() && replies.replace(place, Reply.SILENCE, reply);
                    if (!isNew || replies.containsValue(Reply.SILENCE) && !isEnough.test(replies.values())) {
                        return;
                    }
                }
                timeout.cancel();
                end.run();
            });
        }
        return result;
    }

    CompletableFuture<Map<String, Reply>> askAll(Collection<String> places, Request request) {
        return ask(places, request, replies -> false);
    }

    private static Map<String, Reply> copy(Map<String, Reply> replies) {
        synchronized (replies) {
            return new LinkedHashMap<>(replies);
        }
    }

    /** A transient failure of one attempt; a retry may succeed. */
    static final class Setback extends CompletionException {
        private static final long serialVersionUID = 1;

        Setback(String why) {
            super(why);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    /**
     * Retries after each {@link Setback} until the timeout. Random backoff keeps competing proposers from livelocking.
     */
    <T> CompletableFuture<T> persist(Supplier<CompletableFuture<T>> attempt) {
        return persist(clock.nanoTime(), attempt);
    }

    /** Like {@link #persist(Supplier)}, with a timeout that counts from the given reading of the clock. */
    <T> CompletableFuture<T> persist(long began, Supplier<CompletableFuture<T>> attempt) {
        CompletableFuture<T> result = new CompletableFuture<>();
        persist(attempt, began, 0, result);
        return result;
    }

    private <T> void persist(
            Supplier<CompletableFuture<T>> attempt, long began, int retries, CompletableFuture<T> result) {
        var _ = attempt.get().whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else if (!(failure instanceof Setback)) {
                result.completeExceptionally(failure);
            } else if (isOverdue(began)) {
                result.completeExceptionally(new QuorumException(String.valueOf(failure.getMessage())));
            } else {
                long pause = random.nextLong((timeoutNanos / PAUSES_IN_MAX_WAIT) << Math.min(retries, MAX_DOUBLINGS));
                var unusedHandle = scheduler.schedule(pause, () -> persist(attempt, began, retries + 1, result));
            }
        });
    }

    boolean isOverdue(long began) {
        return clock.nanoTime() - began >= timeoutNanos;
    }

    /** Describes the problem of each member that cannot vote. */
    static String troubles(Map<String, Reply> replies) {
        return replies.entrySet().stream()
                .filter(each -> !each.getValue().trouble().isEmpty())
                .map(each -> each.getKey() + ": " + each.getValue().trouble())
                .collect(Collectors.joining(". "));
    }
}
