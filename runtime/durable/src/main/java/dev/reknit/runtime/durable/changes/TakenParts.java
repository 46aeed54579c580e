package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.state.HeldLocks;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;

/**
 * Whose parts a thread has taken in its hands that bear no mark, so that nothing else tells whose they are: all since its atomic unit began, and the last few
 * before. Holds neither them nor their states.
 */
public final class TakenParts {
    private static final int MOST_OUTSIDE = 16;
    private static final ThreadLocal<Deque<Taken>> THREADS = ThreadLocal.withInitial(ArrayDeque::new);

    private TakenParts() {}

    private record Taken(WeakReference<Object> part, WeakReference<UnsavedState> from) {}

    /** This thread has taken one out of a state whose lock it does not hold, or is about to give up. */
    static void add(Object part, UnsavedState from) {
        Deque<Taken> all = THREADS.get();
        Taken last = all.peekLast();
        if (last != null && last.part.refersTo(part)) {
            return;
        }
        while (all.size() >= MOST_OUTSIDE && HeldLocks.current() == null) {
            all.remove();
        }
        all.add(new Taken(new WeakReference<>(part), new WeakReference<>(from)));
    }

    public static boolean isEmpty() {
        return THREADS.get().isEmpty();
    }

    /** Gives each that is still there; forgets all, unless that throws. */
    public static void drain(BiConsumer<Object, UnsavedState> to) {
        Deque<Taken> all = THREADS.get();
        for (Taken each : all.toArray(Taken[]::new)) {
            Object part = each.part.get();
            UnsavedState from = each.from.get();
            if (part != null && from != null) {
                to.accept(part, from);
            }
        }
        THREADS.remove();
    }
}
