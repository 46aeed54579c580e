package dev.reknit.workflow.internal.execution;

import dev.reknit.runtime.CapturedContext;
import dev.reknit.runtime.time.Simulation;
import dev.reknit.workflow.internal.store.CallingThread;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs the items of a {@link MapCall} on virtual threads, with the context of the body's thread. */
final class ItemThreads {
    private ItemThreads() {}

    /**
     * Returns when all threads have ended, even after an interrupt.
     *
     * @param next executes an item, and returns false if there is none
     * @param stop receives an interrupt of a direct caller, or an error of the engine
     */
    static void run(Execution execution, int count, BooleanSupplier next, Consumer<Throwable> stop) {
        RunOwner engine = execution.engine;
        CapturedContext context =
                CapturedContext.of(engine.environment(), execution.workflow.method.getDeclaringClass());
        Simulation simulation = engine.environment().clock().simulation().orElse(null);
        Thread body = Thread.currentThread();
        Semaphore exits = new Semaphore(0);
        Runnable work = () -> {
            try {
                while (Boolean.TRUE.equals(context.run(next::getAsBoolean))) {
                    boolean _ = Thread.interrupted(); // The interrupt of one step does not concern the next.
                }
            } catch (Throwable broken) {
                stop.accept(broken);
            } finally {
                exits.release();
                LockSupport.unpark(body); // Ends a wait in virtual time.
            }
        };
        int started = 0;
        try {
            for (; started < count; started++) {
                Runnable task = engine.tests().inBackground(work);
                Thread.ofVirtual()
                        .name("reknit-workflow-item")
                        .start(simulation == null ? task : simulation.inBackground(task));
            }
        } finally {
            await(execution, exits, started, stop);
        }
    }

    private static void await(Execution execution, Semaphore exits, int count, Consumer<Throwable> stop) {
        BooleanSupplier haveEnded = () -> exits.availablePermits() == count;
        while (true) {
            try {
                boolean _ = execution.engine.tests().await(haveEnded, haveEnded, ItemThreads::awaitSimulated);
                exits.acquire(count);
                return;
            } catch (InterruptedException interrupt) {
                if (!execution.background) {
                    stop.accept(interrupt);
                }
            }
        }
    }

    private static void awaitSimulated(Simulation time, BooleanSupplier isOver) {
        try {
            boolean hasEnded = false;
            while (!hasEnded) {
                hasEnded = time.await(Long.MAX_VALUE, isOver);
            }
        } catch (InterruptedException interrupt) {
            throw CallingThread.<RuntimeException>rethrow(interrupt);
        }
    }
}
