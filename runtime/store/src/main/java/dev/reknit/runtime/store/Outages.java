package dev.reknit.runtime.store;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Lets the writer of a log wait out an outage of any length: that of a remote folder, or a lack of disk space, file
 * descriptors or heap. Thread-safe.
 */
final class Outages {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The number of polls between two attempts on a local disk, each of which may write a whole segment. */
    private static final int POLLS_PER_ATTEMPT = 4;

    /** Created before the heap can be full. */
    private final String noHeap = new OutOfMemoryError("the heap is full").toString();

    private final Folder folder;

    /** The task to run during an outage. Null while the log opens or closes, when an outage is an error. */
    private volatile @Nullable Runnable whileWaiting;

    private volatile @Nullable String local;

    /** Creates the outages of a folder, at first without waiting. */
    Outages(Folder folder) {
        this.folder = folder;
    }

    /** Waits out outages from now on, and runs a task repeatedly during each. */
    void startWaiting(Runnable task) {
        whileWaiting = task;
    }

    void stopWaiting() {
        whileWaiting = null;
    }

    /** Returns the cause of the current outage; null if there is none. */
    @Nullable
    String current() {
        return folder instanceof RemoteFolder remote ? remote.outage() : local;
    }

    /**
     * Waits after an operation has failed for lack of a resource. Returns false if it is not to be repeated. Otherwise the caller repeats it,
     * and then calls {@link #end}. Needs no heap.
     */
    boolean await(Throwable failure) {
        try {
            if (folder instanceof DiskFolder disk && disk.waitsOutOutages()) {
                if (failure instanceof IOException) {
                    disk.checkStillOurs();
                }
                local = failure instanceof IOException ? IoErrorAdvice.on(failure) : noHeap;
            } else if (!(failure instanceof RemoteFolder.UnavailableException)) {
                return false;
            }
            return pause();
        } catch (IOException lostLock) {
            return false;
        } catch (OutOfMemoryError full) {
            LockSupport.parkNanos(POLL_NANOS);
            return whileWaiting != null;
        }
    }

    private boolean pause() {
        for (int polls = 1; ; polls++) {
            Runnable task = whileWaiting;
            if (task == null) {
                return false;
            }
            task.run();
            LockSupport.parkNanos(POLL_NANOS);
            if (folder instanceof RemoteFolder remote ? remote.outage() == null : polls == POLLS_PER_ATTEMPT) {
                return true;
            }
        }
    }

    /** Notes that an operation has succeeded. */
    void end() {
        if (local != null) {
            local = null;
        }
    }

    /** Runs an operation on a remote folder until it succeeds, or fails for another cause than an outage. */
    <T> T outlast(IoThread.Task<T> operation) throws IOException {
        while (true) {
            try {
                return operation.run();
            } catch (RemoteFolder.UnavailableException e) {
                if (!await(e)) {
                    throw e;
                }
            }
        }
    }
}
