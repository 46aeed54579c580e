package dev.reknit.kotlin;

import kotlin.coroutines.intrinsics.IntrinsicsKt;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of tasks of one call that run on the stack of the caller's coroutine. If one of them ends the call, the
 * caller continues without waiting in its dispatcher's queue. Confined to its thread.
 */
final class Turn {

    private static final ThreadLocal<@Nullable Turn> CURRENT = new ThreadLocal<>();

    private final Caller owner;
    private @Nullable Runnable next;
    private @Nullable Object result = IntrinsicsKt.getCOROUTINE_SUSPENDED();

    private Turn(Caller owner) {
        this.owner = owner;
    }

    /** Runs a task and those that follow it. Returns the result of the call, or Kotlin's marker for a suspension. */
    static @Nullable Object run(Caller owner, Runnable first) {
        Turn outer = CURRENT.get();
        Turn turn = new Turn(owner);
        CURRENT.set(turn);
        try {
            for (Runnable task = first; task != null; task = turn.next) {
                turn.next = null;
                task.run();
            }
            return turn.result;
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Returns the turn of a call that this thread is in; null if it is in none, or in that of a nested call. */
    static @Nullable Turn current(Caller owner) {
        Turn turn = CURRENT.get();
        return turn != null && turn.owner == owner ? turn : null;
    }

    /** Lets a task follow the running one. Returns false if another already does. */
    boolean offer(Runnable task) {
        boolean isFree = next == null;
        next = isFree ? task : next;
        return isFree;
    }

    void endWith(@Nullable Object value) {
        result = value;
    }
}
