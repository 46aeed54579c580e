package dev.reknit.runtime.durable.lifecycle;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the stack depth when the recovery of one object constructs another that it refers to, and so on along a chain.
 * Beyond a certain depth, an object is recovered only after the enclosing constructors have returned. Each thread that
 * is in such a recovery has one instance.
 */
public final class NestedRecoveries {
    private static final int MAX_DEPTH = 32;
    private static final ThreadLocal<@Nullable NestedRecoveries> THREADS = new ThreadLocal<>();

    private final Deque<Runnable> postponed = new ArrayDeque<>();
    private int depth = 1;

    private NestedRecoveries() {}

    /** Returns whether this thread is constructing an object for the recovery of another. */
    public static boolean isActive() {
        return THREADS.get() != null;
    }

    /** Constructs an object that another refers to. */
    public static Object within(Supplier<Object> construction) {
        NestedRecoveries enclosing = THREADS.get();
        if (enclosing != null) {
            enclosing.depth++;
            try {
                return construction.get();
            } finally {
                enclosing.depth--;
            }
        }
        NestedRecoveries outermost = new NestedRecoveries();
        THREADS.set(outermost);
        try {
            Object constructed = construction.get();
            for (Runnable next = outermost.postponed.poll(); next != null; next = outermost.postponed.poll()) {
                next.run();
            }
            return constructed;
        } finally {
            THREADS.remove();
        }
    }

    /** Recovers an object that was just constructed, now or later. */
    static void recover(DurableObject durable, Object self) {
        NestedRecoveries enclosing = THREADS.get();
        if (enclosing == null || enclosing.depth <= MAX_DEPTH) {
            durable.recover(self);
        } else {
            durable.context().rejectCallsUntilRecovered();
            enclosing.postponed.add(() -> durable.recover(self));
        }
    }
}
