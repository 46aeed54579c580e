package dev.reknit.runtime.internal;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks work that was started under one permit and may continue after the attempt has its outcome, such as the losing
 * attempt of a hedge, or a future that cancellation would not stop. Work ends when its stage completes, or when the
 * stage is garbage collected, because it can then never complete. Thread-safe.
 */
public final class UnfinishedWork {
    private static final ReferenceQueue<Object> COLLECTED = new ReferenceQueue<>();

    /** Keeps the references to the watched stages reachable, because an unreachable reference is never enqueued. */
    private static final Set<Watched> WATCHED = ConcurrentHashMap.newKeySet();

    private final List<Watched> running = new ArrayList<>(0);
    private @Nullable Runnable atEnd;

    /** Creates an instance with no work. */
    public UnfinishedWork() {}

    /** Adds work that ends when a stage completes. */
    public void add(CompletionStage<?> stage) {
        Watched watched = new Watched(stage, this);
        synchronized (this) {
            running.add(watched);
        }
        WATCHED.add(watched);
        stage.whenComplete((value, failure) -> watched.end());
    }

    /**
     * Runs an action once all work has ended, or immediately if all work has already ended. Call this method at most
     * once.
     */
    public void whenEnded(Runnable action) {
        synchronized (this) {
            // A future runs its listeners in any order, so this method may be called for a completed stage before this
            // class's own listener has run.
            running.removeIf(Watched::isDone);
            if (!running.isEmpty()) {
                atEnd = action;
                return;
            }
        }
        action.run();
    }

    /** Ends the work of all stages that were garbage collected before they completed. */
    public static void endCollected() {
        for (Reference<?> each = COLLECTED.poll(); each != null; each = COLLECTED.poll()) {
            ((Watched) each).end();
        }
    }

    private void ended(Watched watched) {
        Runnable action = null;
        synchronized (this) {
            if (running.remove(watched) && running.isEmpty()) {
                action = atEnd;
                atEnd = null;
            }
        }
        if (action != null) {
            action.run();
        }
    }

    private static final class Watched extends WeakReference<Object> {
        private final UnfinishedWork work;

        Watched(Object stage, UnfinishedWork work) {
            super(stage, COLLECTED);
            this.work = work;
        }

        boolean isDone() {
            try {
                return get() instanceof CompletableFuture<?> future && future.isDone();
            } catch (UnsupportedOperationException minimalStage) {
                return false;
            }
        }

        void end() {
            if (WATCHED.remove(this)) {
                work.ended(this);
            }
        }
    }
}
