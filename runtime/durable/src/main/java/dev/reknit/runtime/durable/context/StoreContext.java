package dev.reknit.runtime.durable.context;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.format.CheckpointIndex;
import dev.reknit.runtime.durable.format.StoreIndex;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.metrics.StoreMeters;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An open store as its objects see it: the storage, its index, the checkpoint writer, and reporting. Thread-safe. */
public final class StoreContext {
    private final String name;
    private final StoreIndex contents;
    private final Store store;
    private final Environment environment;
    private final CheckpointWriter writer;
    private final Monitoring monitoring;
    private final boolean ofOneObject;
    private final FailureHistory failureHistory;
    private final Map<ObjectContext, Object> pins = new ConcurrentHashMap<>();

    /** Whether {@link #failed} has reported a checkpoint since the store itself failed. */
    private final AtomicBoolean failureReported = new AtomicBoolean();

    private volatile List<StoreExtension> extensions = List.of();

    /**
     * Whether the JVM is exiting. True from the start for a store that is opened during the exit, since no shutdown
     * hook would save its objects later.
     */
    private volatile boolean exiting = ExitHook.isExiting();

    /** The value of {@link System#nanoTime} until which a stop waits for running calls; null unless one is waiting. */
    private volatile @Nullable Long stopDeadline;

    private volatile boolean draining;
    private volatile boolean closed;

    /**
     * The meters and one-time reports of a configured store. All objects of a shared store use the same instance.
     *
     * @param subjects the keys of the one-time reports that were made
     * @param reflected see {@link StoreContext#reflected}
     */
    public record Monitoring(StoreMeters meters, Set<Object> subjects, Map<Class<?>, String> reflected) {
        public Monitoring(StoreMeters meters) {
            this(meters, ConcurrentHashMap.newKeySet(), new ConcurrentHashMap<>());
        }
    }

    public StoreContext(
            String name,
            Store store,
            Environment environment,
            CheckpointWriter writer,
            Monitoring monitoring,
            boolean ofOneObject) {
        this.name = name;
        this.store = store;
        this.contents = new StoreIndex(store);
        this.environment = environment;
        this.writer = writer;
        this.monitoring = monitoring;
        this.ofOneObject = ofOneObject;
        this.failureHistory = new FailureHistory(environment.clock());
    }

    public Store storage() {
        return store;
    }

    public Environment environment() {
        return environment;
    }

    /** Returns the index of all stored objects: in files, in packs and in the journal. */
    public StoreIndex contents() {
        return contents;
    }

    /** Returns the index of the journal alone. */
    public LogIndex index() {
        return contents.log();
    }

    public CheckpointIndex checkpointIndex() {
        return contents.files();
    }

    public CheckpointWriter writer() {
        return writer;
    }

    public StoreMeters meters() {
        return monitoring.meters();
    }

    public FailureHistory failureHistory() {
        return failureHistory;
    }

    /** Returns whether this context serves one object of a shared store, where each object has its own journal. */
    public boolean isOfOneObject() {
        return ofOneObject;
    }

    /** Returns whether the store has a state under an identity, or under one of its former names. */
    public boolean hasAnythingOf(Identity identity) {
        return contents.has(identity) || !contents.resolver().aliases(identity).isEmpty();
    }

    /** Returns the objects that may have unsaved changes, each with a reference that keeps it reachable. */
    public Map<ObjectContext, Object> pins() {
        return pins;
    }

    // ---- state

    /** Returns whether the JVM is exiting, so that every change has to be saved at once. */
    public boolean isEnding() {
        return exiting;
    }

    public void markEnding() {
        exiting = true;
    }

    public void setStopDeadline(@Nullable Long nanos) {
        stopDeadline = nanos;
    }

    public boolean isPastStopDeadline() {
        Long deadline = stopDeadline;
        return deadline != null && System.nanoTime() - deadline >= 0;
    }

    /** Returns whether a close has begun, and waits for the checkpoint writer. Stays true afterwards. */
    public boolean isDraining() {
        return draining;
    }

    public boolean isStopping() {
        return draining || exiting;
    }

    public void markDraining() {
        draining = true;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Returns a clause for the exceptions of a closed store. */
    public String whyClosed() {
        return "store " + name + " was closed, for example by Reknit.shutdown()";
    }

    /** Throws if the store is closed, or is writing its last checkpoints. */
    public void checkOpen(Object subject) {
        if (closed) {
            throw new StoreException(subject + " is not available: " + whyClosed() + ". Try again.", null);
        }
    }

    public void markClosed() {
        closed = true;
    }

    // ---- reporting

    /** Publishes an event about this store, with one value for each field of the code. */
    public void report(StoreCode code, @Nullable Object... values) {
        environment.publish(code.at(store, values));
    }

    /** As {@link #report}, but only for the first event about a subject. */
    public void reportOnce(Object subject, StoreCode code, @Nullable Object... values) {
        if (isFirst(subject)) {
            report(code, values);
        }
    }

    /** Reports the damaged blocks that were skipped, once for each pack. */
    public void reportDamagedPacks() {
        contents.forEachDamagedPack((pack, damage) -> reportOnce(pack, StoreCode.PACK_BLOCK_DAMAGED, this, damage));
    }

    /** Records a subject of a one-time report, and returns whether this is its first occurrence. */
    public boolean isFirst(Object subject) {
        return monitoring.subjects().add(subject);
    }

    /** Reports a failed checkpoint. After the store has failed, only the first is reported. */
    public void failed(ObjectContext object, Throwable failure) {
        try {
            if (store.failure() == null || !failureReported.getAndSet(true)) {
                environment.publish(new CheckpointEvent.Failed(object.toString(), name, failure));
            }
        } catch (VirtualMachineError unreported) {
            // The caller may be a call that has committed, and must return.
        }
    }

    /** Reports a change of a closed object, once for each store. */
    public void reportLateChange(ObjectContext object) {
        reportOnce("late changes", StoreCode.CHANGE_AFTER_CLOSE, object, object.whyNotReady());
    }

    /**
     * Returns a map from each durable class whose state was written by reflection to the name of the first class that
     * was written to.
     */
    public Map<Class<?>, String> reflected() {
        return monitoring.reflected();
    }

    // ---- extensions

    /** Adds an extension. Extensions are notified in the order in which they were added. */
    public synchronized void extend(StoreExtension extension) {
        extensions = Stream.concat(extensions.stream(), Stream.of(extension)).toList();
    }

    public List<StoreExtension> extensions() {
        return extensions;
    }

    /** Returns the extension that is an instance of the given class, or null. */
    public <T> @Nullable T extension(Class<T> kind) {
        return extensions.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether small objects may stay in the journal, because compaction bounds its size. */
    public boolean isJournalBounded() {
        for (StoreExtension each : extensions) {
            if (each.boundsJournal()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString() {
        return name;
    }
}
