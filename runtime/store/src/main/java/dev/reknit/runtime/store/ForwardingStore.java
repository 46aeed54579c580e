package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A store that delegates every method that a subclass does not override.
 *
 * @apiNote SPI, for authors of extensions.
 */
public abstract class ForwardingStore implements Store {
    /** The delegate. */
    protected final Store store;

    /** Wraps a store, which is closed with this one. */
    protected ForwardingStore(Store store) {
        this.store = store;
    }

    @Override
    public long append(int type, RecordWriter data, Durability durability) {
        return store.append(type, data, durability);
    }

    @Override
    public void awaitDurable(long position, Durability durability) {
        store.awaitDurable(position, durability);
    }

    @Override
    public void hasten(long position) {
        store.hasten(position);
    }

    @Override
    public long durable() {
        return store.durable();
    }

    @Override
    public long first() {
        return store.first();
    }

    @Override
    public int maxRecordBytes() {
        return store.maxRecordBytes();
    }

    @Override
    public void read(long from, RecordReader reader) {
        store.read(from, reader);
    }

    @Override
    public Snapshot writeSnapshot(long position, SnapshotWriter writer) {
        return store.writeSnapshot(position, writer);
    }

    @Override
    public List<Snapshot> snapshots() {
        return store.snapshots();
    }

    @Override
    public void readHead(Snapshot snapshot, RecordReader reader) {
        store.readHead(snapshot, reader);
    }

    @Override
    public void readSnapshot(Snapshot snapshot, RecordReader reader) {
        store.readSnapshot(snapshot, reader);
    }

    @Override
    public void deleteSnapshot(Snapshot snapshot) {
        store.deleteSnapshot(snapshot);
    }

    @Override
    public void prune(long before) {
        store.prune(before);
    }

    @Override
    public void erase(RecordEraser eraser) {
        store.erase(eraser);
    }

    @Override
    public List<String> unreadable() {
        return store.unreadable();
    }

    @Override
    public @Nullable Folder files() {
        return store.files();
    }

    /**
     * Returns the delegate's direct access, or null if a subclass overrides {@link #read}, since direct access would
     * bypass that override.
     *
     * @hidden Internal; not part of the API.
     */
    @Override
    public @Nullable DirectAccess directAccess() {
        try {
            Class<?> reader =
                    getClass().getMethod("read", long.class, RecordReader.class).getDeclaringClass();
            return reader == ForwardingStore.class ? store.directAccess() : null;
        } catch (NoSuchMethodException renamed) {
            return null;
        }
    }

    @Override
    public @Nullable String outage() {
        return store.outage();
    }

    @Override
    public @Nullable StoreFailedException failure() {
        return store.failure();
    }

    @Override
    public boolean isArchived() {
        return store.isArchived();
    }

    @Override
    public boolean isStandby() {
        return store.isStandby();
    }

    @Override
    public void end() {
        store.end();
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
