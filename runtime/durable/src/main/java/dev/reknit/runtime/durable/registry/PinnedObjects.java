package dev.reknit.runtime.durable.registry;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.lifecycle.CachedObject;
import dev.reknit.runtime.internal.Unloading;
import java.lang.ref.WeakReference;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of <i>pinned</i> objects, which the runtime keeps reachable until they are saved, even if the
 * {@link ObjectCache} has evicted them. An object is pinned for some seconds after a change that is not journaled, or
 * after it has handed out an array. Under load, the objects pinned during those seconds would fill the heap. So the
 * threads that pin objects also unpin the oldest objects, which throttles those threads.
 *
 * <p>An evicted object counts with its weight. The size of a change is unknown until it is encoded, so each object with
 * unsaved changes also counts with the growth that recently saved objects have had. Thread-safe.
 */
final class PinnedObjects {
    /** One in this many changed objects is saved at once, as a sample of how much a change makes an object grow. */
    private static final int SAMPLE_INTERVAL = 4;
    /** The heap space for an entry of the queue. */
    private static final int MIN_BYTES = 256;

    /** The object that a thread has pinned last. */
    private static final ThreadLocal<@Nullable Pin> LATEST = Unloading.threadLocal();

    private final long maxBytes;
    /** The oldest first. */
    @GuardedBy("this")
    private final Set<Pin> queue = new LinkedHashSet<>();

    /** The sum of {@code charge} over the queue. Likewise, {@code unsavedCount} counts its unsaved pins. */
    @GuardedBy("this")
    private long knownBytes;

    @GuardedBy("this")
    private int unsavedCount;

    /** The heap space that an unsaved change is assumed to take. */
    @GuardedBy("this")
    private long estimatedGrowthBytes;

    @GuardedBy("this")
    private int changesUntilSample;

    /** The object that the next {@link #trim} saves without unpinning it, to update the estimated growth. */
    @GuardedBy("this")
    private @Nullable Pin sample;

    /** The place of an object in the queue. It does not keep the object reachable. */
    static final class Pin extends WeakReference<ObjectCache.Entry> {
        /**
         * The thread that pinned this object and has pinned no other since. That thread may be about to write to an
         * array that it has obtained.
         */
        private volatile @Nullable Thread user;

        /** The bytes that the object counts for; 0 while it is not in the queue. */
        private volatile long charge;

        private volatile boolean isUnsaved;

        Pin(ObjectCache.Entry entry) {
            super(entry);
        }

        private boolean isInUse() {
            Thread thread = user;
            return thread != null && thread.isAlive();
        }
    }

    PinnedObjects(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Notes that this thread uses an object; returns whether {@link #trim} is due. */
    boolean noteUse(Pin pin, long bytesOutsideCache, boolean isUnsaved) {
        Pin previous = LATEST.get();
        Thread thread = Thread.currentThread();
        if (previous != pin) {
            LATEST.set(pin);
            if (previous != null && previous.user == thread) {
                previous.user = null;
            }
        }
        if (pin.user != thread) {
            pin.user = thread;
        }
        return add(pin, bytesOutsideCache, isUnsaved, previous == pin ? null : previous);
    }

    /** Notes that the cache has evicted a pinned object; returns whether {@link #trim} is due. */
    boolean noteEviction(Pin pin, long bytesOutsideCache, boolean isUnsaved) {
        return add(pin, bytesOutsideCache, isUnsaved, /* previous= */ null);
    }

    /**
     * Updates what an object counts for, and moves it to the end of the queue if that has changed. Returns whether
     * {@link #trim} is due.
     *
     * @param bytesOutsideCache the size of an evicted object; 0 while the cache still accounts for it
     * @param previous the object that this thread has pinned before, which may become the sample
     */
    private boolean add(Pin pin, long bytesOutsideCache, boolean isUnsaved, @Nullable Pin previous) {
        long charge = Math.max(MIN_BYTES, bytesOutsideCache);
        if (pin.charge == charge && pin.isUnsaved == isUnsaved) {
            return false;
        }
        synchronized (this) {
            // If the thread begins to change this object, it has finished with the previous one, which can be saved.
            boolean becomesUnsaved = isUnsaved && !pin.isUnsaved;
            if (becomesUnsaved && previous != null && previous.isUnsaved) {
                considerAsSample(previous);
            }
            remove(pin);
            queue.add(pin);
            pin.charge = charge;
            pin.isUnsaved = isUnsaved;
            knownBytes += charge;
            unsavedCount += isUnsaved ? 1 : 0;
            return sample != null || isFull();
        }
    }

    @GuardedBy("this")
    private void considerAsSample(Pin pin) {
        changesUntilSample--;
        if (changesUntilSample <= 0) {
            changesUntilSample = SAMPLE_INTERVAL;
            sample = pin;
        }
    }

    @GuardedBy("this")
    private void remove(Pin pin) {
        if (queue.remove(pin)) {
            knownBytes -= pin.charge;
            unsavedCount -= pin.isUnsaved ? 1 : 0;
            pin.charge = 0;
            pin.isUnsaved = false;
        }
    }

    @GuardedBy("this")
    private boolean isFull() {
        return knownBytes + unsavedCount * estimatedGrowthBytes > maxBytes;
    }

    /**
     * Saves and unpins the oldest objects until the rest fit within the limit. Must be called outside of calls, since
     * it may wait.
     */
    void trim(Consumer<ObjectCache.Entry> reweigh) {
        Pin sampled = takeSample();
        ObjectCache.Entry entry = sampled == null ? null : sampled.get();
        if (entry != null) {
            save(entry, /* unpins= */ false, reweigh);
        }
        // Process each object at most once: an object that cannot be saved stays pinned, and is queued again.
        for (int left = size(); left > 0; left--) {
            Pin oldest = takeOldestIfFull();
            if (oldest == null) {
                return;
            }
            entry = oldest.get();
            if (entry != null) {
                save(entry, /* unpins= */ true, reweigh);
            }
        }
    }

    private void save(ObjectCache.Entry entry, boolean unpins, Consumer<ObjectCache.Entry> reweigh) {
        CachedObject object = entry.cached();
        if (object.isPinned()) {
            boolean wasUnsaved = object.hasUnsavedChanges();
            long before = ObjectCache.heapBytes(object);
            object.save(unpins);
            if (wasUnsaved) {
                updateGrowthEstimate(ObjectCache.heapBytes(object) - before);
            }
        }
        reweigh.accept(entry);
    }

    /** Raises the estimate at once, but lowers it only gradually. */
    private synchronized void updateGrowthEstimate(long growth) {
        estimatedGrowthBytes = Math.max(growth, estimatedGrowthBytes / 2);
    }

    private synchronized int size() {
        return queue.size();
    }

    private synchronized @Nullable Pin takeSample() {
        Pin taken = sample;
        sample = null;
        return taken;
    }

    private synchronized @Nullable Pin takeOldestIfFull() {
        if (isFull()) {
            for (Pin each : queue) {
                if (!each.isInUse()) {
                    remove(each);
                    return each;
                }
            }
        }
        return null;
    }
}
