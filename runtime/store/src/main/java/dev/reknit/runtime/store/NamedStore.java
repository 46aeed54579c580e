package dev.reknit.runtime.store;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.StoreEvent;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.store.lifecycle.SoleWriter;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The store that applications open by name. It applies the {@link OnFailure} policy, checks fencing tokens, and retains
 * the part of the journal that a backup still needs. A fencing token is a record that rejects the writes of a lock's
 * former holder; {@link FencingTokens} adds these records and hides them from readers.
 */
final class NamedStore extends ForwardingStore implements SoleWriter.Wrapper {
    /** The value from which positions are assigned to records that are not saved. It is above every real position. */
    private static final long UNSAVED = 1L << 62;

    private final String name;
    private final OnFailure onFailure;
    private final Environment environment;
    private final FencingTokens tokens;
    private final AtomicBoolean reported = new AtomicBoolean();

    /** The number of records dropped since the store failed, if objects continue in memory. */
    private final AtomicLong droppedRecords = new AtomicLong();

    /** The position from which the journal is retained; {@link Long#MAX_VALUE} until {@link #keepFrom}. */
    private volatile long keptFrom = Long.MAX_VALUE;

    /** The oldest segment that recovery needs, as this process has last recorded it with {@link RecoveryStart}. */
    private volatile long recoveryStart;

    NamedStore(String name, Store store, OnFailure onFailure, Environment environment) {
        super(store);
        this.name = name;
        this.onFailure = onFailure;
        this.environment = environment;
        this.tokens = new FencingTokens(store, environment);
        if (onFailure == OnFailure.MEMORY && store.files() instanceof RemoteFolder remote) {
            remote.failOnOutage();
        } else if (onFailure == OnFailure.FAIL && store.files() instanceof DiskFolder disk) {
            disk.waitOutOutages();
        }
    }

    @Override
    public Store innermost() {
        Store inner = store;
        while (inner instanceof ForwardingStore wrapper) {
            inner = wrapper.store;
        }
        return inner;
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        if (!isInMemory()) {
            try {
                return Lease.isAnyHeld() ? tokens.append(type, data, durability) : store.append(type, data, durability);
            } catch (StoreFailedException e) {
                applyFailurePolicy(e);
            }
        }
        return UNSAVED + droppedRecords.incrementAndGet();
    }

    /** Applies the failure policy if the store had already failed when it was opened. */
    void reportIfFailed() {
        StoreFailedException failure = store.failure();
        if (failure != null) {
            applyFailurePolicy(failure);
        }
    }

    private boolean isInMemory() {
        return onFailure == OnFailure.MEMORY && store.failure() != null;
    }

    /** Reports a failure once, and rethrows it unless objects continue in memory. */
    private void applyFailurePolicy(StoreFailedException failure) {
        boolean inMemory = onFailure == OnFailure.MEMORY;
        if (!store.isStandby() && !reported.getAndSet(true)) {
            environment.publish(new StoreEvent.Ended(name, store.toString(), inMemory, failure));
        }
        if (!inMemory) {
            throw failure;
        }
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        if (!isInMemory()) {
            try {
                store.awaitDurable(position, durability);
            } catch (StoreFailedException e) {
                applyFailurePolicy(e);
            }
        }
    }

    @Override
    public @Nullable LogTail tail(long position) {
        return store.tail(position);
    }

    @Override
    public void read(long from, RecordReader reader) {
        tokens.read(from, reader);
    }

    @Override
    public @Nullable DirectAccess directAccess() {
        return store.directAccess();
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        StoreFailedException failure = store.failure();
        // A snapshot must not cover records that a failed store has never made durable.
        if (failure != null && position > store.durable()) {
            throw new StoreFailedException("" + failure.getMessage(), failure);
        }
        return store.writeSnapshot(position, writer);
    }

    @Override
    public void prune(long before) {
        tokens.carry(before); // The fencing tokens must outlast their records.
        store.prune(Math.min(before, keptFrom));
        if (store.directAccess() instanceof FolderAccess access && store.files() instanceof DiskFolder folder) {
            recordStart(folder, access.segmentOf(before));
        }
    }

    /** Notes the oldest segment that recovery needs, if older ones are retained. */
    private void recordStart(Folder folder, long segment) {
        if (segment > store.first() && segment != recoveryStart) {
            try {
                RecoveryStart.record(folder, segment);
                recoveryStart = segment;
            } catch (IOException e) {
                throw StoreException.on("Cannot prune the journal in " + folder, e);
            }
        }
    }

    /** Retains the journal from a position on, regardless of requests to prune it. */
    void keepFrom(long position) {
        keptFrom = position;
    }

    @Override
    public boolean isArchived() {
        return keptFrom != Long.MAX_VALUE;
    }

    @Override
    public void erase(RecordEraser eraser) {
        // The eraser does not see the fencing tokens; null keeps a record.
        store.erase((position, type, data) ->
                FencingTokens.isToken(type, data) ? null : eraser.remains(position, type, data));
    }
}
