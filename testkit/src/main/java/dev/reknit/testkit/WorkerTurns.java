package dev.reknit.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides which thread may move auto-advancing time while attempts run on worker threads. The parties are the workers,
 * their callers, and the threads that want to move the time. When no party runs, the one with the earliest goal gets a
 * turn, in which it runs one task or reaches its goal.
 *
 * <p>Parties wait by parking, which keeps the interrupt flag. A party that a task has interrupted, or whose outcome is
 * complete, therefore counts as running even before it wakes. A party may also block on something unknown, such as a
 * latch or a socket. After some real time, it is skipped until it waits here again. Thread-safe.
 */
final class WorkerTurns {
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The timeout with a party that seems to run, in samples. Unlike real time, these stop while the JVM pauses. */
    private static final int MAX_WAIT = 2_500;

    /** The reason for moving the time. Among equal goals, the earlier constant has its turn first. */
    enum Move {
        SLEEP,
        /** A sleep that is not meant to end. */
        HANG,
        PARK,
        /** The only move that an interrupt does not end. */
        ADVANCE;

        boolean sleeps() {
            return this == SLEEP || this == HANG;
        }
    }

    /** In the order of arrival. This object's monitor guards the list and the fields of its elements. */
    private final List<Party> parties = new ArrayList<>();

    private static final class Party {
        /** The thread of the test for which a worker works, also through other workers; otherwise this party. */
        Party caller = this;

        /** Null for a worker that has not started. */
        @Nullable
        Thread thread;

        /** The number of its unfinished workers. */
        int workers;

        /** Null unless it waits for a turn. */
        @Nullable
        Move move;

        long goal;

        /** Null unless it waits for workers. */
        @Nullable
        CompletableFuture<?> awaited;

        /** Whether it has ever waited for workers, and so is the caller of blocking calls. */
        boolean blocks;

        int timeout = MAX_WAIT;

        boolean waits() {
            return move != null || awaited != null;
        }

        /** Returns whether it hangs after its caller has gone on. Even a blocked caller does not wait for that. */
        boolean hangsAlone() {
            return move == Move.HANG && caller.blocks && !caller.waits();
        }

        boolean runs() {
            if (!waits()) {
                return timeout > 0;
            }
            return (awaited != null && awaited.isDone())
                    || (move != Move.ADVANCE && thread != null && thread.isInterrupted());
        }

        /** Returns the timeout that one sample costs: the more, the likelier the party is blocked. */
        int sample() {
            if (thread == null) {
                return 5;
            }
            return switch (thread.getState()) {
                case RUNNABLE -> thread.isInterrupted() ? 10 : 1;
                case BLOCKED -> 10;
                default -> caller == this || thread.isInterrupted() ? 50 : 250;
            };
        }
    }

    /** Registers a worker of this thread, and returns the task for the worker's thread. */
    Runnable add(Runnable task, CompletableFuture<?> outcome) {
        Party worker = new Party();
        synchronized (this) {
            Party starter = join();
            starter.timeout = MAX_WAIT;
            worker.caller = starter.caller;
            worker.caller.workers++;
            parties.add(worker);
        }
        var _ = outcome.whenComplete((value, failure) -> removeUnlessStarted(worker));
        return () -> {
            synchronized (this) {
                worker.thread = Thread.currentThread();
                worker.timeout = MAX_WAIT;
            }
            try {
                task.run();
            } finally {
                remove(worker);
            }
        };
    }

    private synchronized void removeUnlessStarted(Party worker) {
        if (worker.thread == null) {
            remove(worker);
        }
    }

    private synchronized void remove(Party worker) {
        if (parties.remove(worker)) {
            worker.caller.workers--;
            removeIfIdle(worker.caller);
        }
    }

    /** Waits until an outcome is complete or this thread is interrupted. Returns at once if there are no workers. */
    void await(CompletableFuture<?> outcome) {
        Party own;
        synchronized (this) {
            if (parties.isEmpty()) {
                return;
            }
            own = join();
            own.awaited = outcome;
            own.blocks = true;
            wakeFirst();
        }
        Thread thread = Thread.currentThread();
        var _ = outcome.whenComplete((value, failure) -> LockSupport.unpark(thread));
        while (!outcome.isDone() && !thread.isInterrupted()) {
            LockSupport.park(this);
        }
        resume(own);
    }

    /** Waits until this thread may move the time towards a goal. Returns false if an interrupt ends the move. */
    boolean awaitTurn(long goal, Move move) {
        Party own;
        synchronized (this) {
            if (parties.isEmpty()) {
                return true;
            }
            own = join();
            own.goal = goal;
            own.move = move;
            wakeFirst();
        }
        boolean interrupted = false;
        int samples = 0;
        long sampled = System.nanoTime();
        while (true) {
            interrupted |= move == Move.ADVANCE && Thread.interrupted();
            boolean isFirst;
            synchronized (this) {
                isFirst = first() == own;
                if (isFirst && System.nanoTime() - sampled >= SAMPLE_NANOS) {
                    sampled = System.nanoTime();
                    samples++;
                    parties.stream()
                            .filter(each -> !each.waits() && each.runs())
                            .forEach(each -> each.timeout -= each.sample());
                }
                // A caller that makes calls without end renews its timeout, so the wait has a limit of its own.
                boolean mayMove = isFirst && (samples > MAX_WAIT || !isAnyRunning());
                boolean ends = own.runs();
                if (mayMove || ends) {
                    resume(own);
                    if (interrupted) {
                        Thread.currentThread().interrupt();
                    }
                    return !ends;
                }
            }
            LockSupport.parkNanos(this, isFirst ? SAMPLE_NANOS : Long.MAX_VALUE);
        }
    }

    /** Returns whether a party other than this thread runs. */
    synchronized boolean isAnyRunning() {
        return parties.stream().anyMatch(each -> each.thread != Thread.currentThread() && each.runs());
    }

    /** Returns the earliest end of a sleep; {@link Long#MAX_VALUE} if no party sleeps. */
    synchronized long nextWakeUp() {
        return parties.stream()
                .filter(each -> each.move == Move.SLEEP)
                .mapToLong(each -> each.goal)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Skips the calls that other threads of the test have made, since this thread may want them to time out. */
    synchronized void skipOtherCallers() {
        Party own = find();
        for (Party each : parties) {
            if (own == null || each.caller != own.caller) {
                each.timeout = 0;
            }
        }
    }

    private synchronized void resume(Party own) {
        own.move = null;
        own.awaited = null;
        own.timeout = MAX_WAIT;
        removeIfIdle(own);
    }

    private void removeIfIdle(Party party) {
        if (party.caller == party && party.workers == 0 && !party.waits()) {
            parties.remove(party);
        }
        wakeFirst();
    }

    private void wakeFirst() {
        Party first = first();
        if (first != null && first.thread != Thread.currentThread()) {
            LockSupport.unpark(first.thread);
        }
    }

    /** Returns the party that has the next turn; null if none waits for a turn. */
    private @Nullable Party first() {
        Party first = null;
        for (Move move : Move.values()) {
            for (Party each : parties) {
                if (each.move == move && !each.hangsAlone() && (first == null || each.goal < first.goal)) {
                    first = each;
                }
            }
        }
        return first;
    }

    private Party join() {
        Party own = find();
        if (own == null) {
            own = new Party();
            own.thread = Thread.currentThread();
            parties.add(own);
        }
        return own;
    }

    private @Nullable Party find() {
        for (Party each : parties) {
            if (each.thread == Thread.currentThread()) {
                return each;
            }
        }
        return null;
    }
}
