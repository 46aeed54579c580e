package dev.reknit.runtime.store.lifecycle;

import dev.reknit.runtime.Environment;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Decides whether the stores of an environment are closing. A store is <i>open</i> while {@code Stores} lists it,
 * <i>closing</i> while {@link #checkNotClosing} rejects its name, and <i>closed</i> otherwise. A closing store keeps
 * its writer, but gets no new one, and its name cannot be opened again. Thread-safe.
 */
public final class StoreClosings {
    private static final Object ALL = new Object();

    /** The closes in progress, by the name of the store or by {@link #ALL}. */
    private final Map<Object, Closing> running = new ConcurrentHashMap<>();

    /** The task that saves and closes the objects of each ordinary store that has a writer. */
    private final Map<String, Runnable> writers = new ConcurrentHashMap<>();

    /** The task that stops the workflows of each ordinary store that has some. */
    private final Map<String, Runnable> engines = new ConcurrentHashMap<>();

    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
    private volatile boolean areAllClosing;
    private volatile BooleanSupplier isAwaited = () -> false;

    private volatile Runnable earlySave = () -> {};

    private record Closing(Thread thread, CompletableFuture<Boolean> ended) {}

    public static StoreClosings of(Environment environment) {
        return environment.part(StoreClosings.class, _ -> new StoreClosings());
    }

    /** Registers the task that closes the writer of a store, before that is opened. Throws if the store is closing. */
    public void addWriter(String name, Runnable closeWriter) {
        writers.put(name, closeWriter); // First, so that a close which begins after the check finds the task.
        checkNotClosing(name);
    }

    /** Registers the task that lets the workflow steps of a store end, before its writer is closed. */
    public void addEngine(String name, Runnable closeEngine) {
        engines.put(name, closeEngine);
    }

    /** Sets the test of whether a close may wait for the current thread, which then must not wait for that close. */
    public void setAwaited(BooleanSupplier test) {
        isAwaited = test;
    }

    /** Sets the task that begins to save the idle objects, before a stop waits for workflow steps. */
    public void setEarlySave(Runnable task) {
        earlySave = task;
    }

    public void saveEarly() {
        earlySave.run();
    }

    /** Returns the mutable list of the tasks that run once all stores are closing. */
    public List<Runnable> tasks() {
        return tasks;
    }

    /** Closes one store, or waits for the thread that is closing it. Passes on the tasks that come first. */
    public void closeOne(String name, Consumer<List<Runnable>> close) {
        runOrAwait(
                name,
                () -> close.accept(Stream.of(engines.get(name), writers.get(name))
                        .filter(Objects::nonNull)
                        .toList()));
    }

    /** Closes all stores, or waits for the thread that is doing so. They are still open during {@code drain}. */
    public void closeAll(Runnable drain, Runnable close) {
        runOrAwait(ALL, () -> {
            drain.run();
            areAllClosing = true;
            try {
                close.run();
            } finally {
                areAllClosing = false;
            }
        });
    }

    private void runOrAwait(Object subject, Runnable close) {
        Closing own = new Closing(Thread.currentThread(), new CompletableFuture<>());
        Closing other = running.putIfAbsent(subject, own);
        if (other == null) {
            try {
                close.run();
            } finally {
                running.remove(subject);
                own.ended.complete(true);
            }
        } else if (other.thread != own.thread && !isAwaited.getAsBoolean()) {
            other.ended.join();
        }
    }

    public void checkNotClosing(String name) {
        if (areAllClosing || running.containsKey(name)) {
            throw new IllegalStateException(
                    "Store " + name + " is being closed, for example by Reknit.shutdown(). Try again afterwards.");
        }
    }
}
