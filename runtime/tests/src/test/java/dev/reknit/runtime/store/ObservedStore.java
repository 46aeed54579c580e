package dev.reknit.runtime.store;

import dev.reknit.Durability;
import dev.reknit.runtime.encoding.stored.RecordSink;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.LoggedPart;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.testkit.crash.SimulatedDisk;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** A store on a simulated disk that counts the bytes of encoded objects, and delays or rejects single writes. */
public final class ObservedStore extends ForwardingStore {
    private static final LogSettings LOG = LogSettings.DEFAULTS.withSegmentBytes(16 << 10);

    private final boolean archived;
    private final AtomicBoolean rejectsDecision = new AtomicBoolean();
    private final AtomicReference<Runnable> beforeSnapshot = new AtomicReference<>(() -> {});

    /** Opens it; if it is archived, each checkpoint file is copied to the log. */
    public ObservedStore(SimulatedDisk disk, boolean archived) {
        super(OneByOne.open(disk.open(), FolderStoreSettings.DEFAULTS.withLog(LOG)));
        this.archived = archived;
    }

    /** Fails the next atomic call after its changes are encoded. */
    public void rejectNextDecision() {
        rejectsDecision.set(true);
    }

    /** Blocks the next snapshot until the test decides whether it fails; the result completes when it is blocked. */
    public CompletableFuture<?> holdNextSnapshot(CompletableFuture<Boolean> fails) {
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        beforeSnapshot.set(() -> {
            reached.complete(true);
            if (fails.join()) {
                throw new StoreException("the disk is full", null);
            }
        });
        return reached;
    }

    /** Returns the bytes of objects that an action writes to the log and to files, without headers and classes. */
    public long objectBytesOf(Runnable action) {
        long from = durable() + 1;
        List<Snapshot> before = List.copyOf(snapshots());
        action.run();
        AtomicLong bytes = new AtomicLong();
        RecordReader count =
                (position, type, data) -> bytes.addAndGet(type >= RecordSink.OBJECTS ? data.remaining() : 0);
        read(Math.max(from, first()), (position, type, data) -> {
            if (type == RecordType.COMMIT) {
                CommitRecord.read(data)
                        .sections()
                        .forEach(each -> each.forEach(
                                (kind, chunk, length) -> count.read(position, kind, ByteBuffer.wrap(chunk))));
            } else if (type == RecordType.CHECKPOINT) {
                count.read(position, LoggedPart.read(data).type(), data);
            }
        });
        snapshots().stream().filter(each -> !before.contains(each)).forEach(each -> readSnapshot(each, count));
        return bytes.get();
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        if (type == RecordType.COMMIT && rejectsDecision.getAndSet(false)) {
            throw new StoreException("the decision is rejected", null);
        }
        return super.append(type, data, durability);
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        beforeSnapshot.getAndSet(() -> {}).run();
        return super.writeSnapshot(position, writer);
    }

    @Override
    public boolean isArchived() {
        return archived;
    }
}
