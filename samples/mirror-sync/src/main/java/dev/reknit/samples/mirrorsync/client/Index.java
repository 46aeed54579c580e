package dev.reknit.samples.mirrorsync.client;

import dev.reknit.Backoff;
import dev.reknit.Checkpointed;
import dev.reknit.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files copied so far. Batches are added atomically: if a file is missing, Reknit rolls the index back and retries
 * the batch.
 */
public final class Index {
    private final TreeMap<String, Entry> done = new TreeMap<>();
    private long bytes;
    private int batches;

    /** Copies one file. */
    @FunctionalInterface
    interface Copier {
        /** Copies the file, and returns whether it is now in the target folder. */
        boolean copy(Entry entry) throws IOException;
    }

    /**
     * Copies the files of a batch and adds them to the index.
     *
     * @throws IncompleteBatchException if some are missing after the last attempt; the index is
     *     as before
     */
    @Retry(
            maxRetries = 5,
            delay = 100,
            jitter = 50,
            backoff = Backoff.EXPONENTIAL,
            retryOn = IncompleteBatchException.class)
    @Checkpointed
    void complete(List<Entry> batch, Copier copier) throws IOException {
        batches++;
        List<String> missing = new ArrayList<>();
        for (Entry each : batch) {
            if (copier.copy(each)) {
                done.put(each.path(), each);
                bytes += each.size();
            } else {
                missing.add(each.path());
            }
        }
        if (!missing.isEmpty()) {
            throw new IncompleteBatchException(missing);
        }
    }

    /** The paths of the files that are copied; unmodifiable. */
    public Set<String> paths() {
        return Set.copyOf(done.keySet());
    }

    /** How many bytes the copied files have together. */
    public long bytes() {
        return bytes;
    }

    /** How many batches are complete. */
    public int batches() {
        return batches;
    }
}
