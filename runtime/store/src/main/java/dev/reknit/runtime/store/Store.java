package dev.reknit.runtime.store;

import dev.reknit.Durability;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The storage of durable objects: a journal (write-ahead log) of opaque records, and snapshots that supersede its older
 * part. An implementation must pass the contract tests of {@code reknit-testkit}. The built-in one is
 * {@link FolderStore}.
 *
 * <p><b>Journal.</b> Positions start at 1 and increase, possibly with gaps. After a crash, the journal is a prefix of
 * the appended records that includes every acknowledged one.
 *
 * <p><b>Snapshots.</b> A snapshot is written atomically, and covers the journal up to its position. The store's user
 * decides when to delete snapshots and prune the journal.
 *
 * <p><b>Failure.</b> If a journal write fails, the store fails and rejects further writes, because the state on disk is
 * unknown. It stays readable, and has all acknowledged records when it is reopened. A failed snapshot does not fail the
 * store.
 *
 * <p>Thread-safe. Waits are uninterruptible, and preserve the interrupt flag. {@code toString} returns the location,
 * for messages.
 *
 * @apiNote SPI, for authors of extensions.
 */
public interface Store extends AutoCloseable {
    /**
     * Appends a record to the journal, and unless it is {@link Durability#ASYNC}, waits until it is durable.
     *
     * @param type of the record, for the reader, 1 to 254
     * @param data writes the record's data; what it throws reaches the caller, and nothing is appended
     * @return the record's position
     * @throws IllegalArgumentException if the type is out of range or the data is longer than {@link #maxRecordBytes};
     *     nothing is appended
     * @throws StoreFailedException if the store has failed; a record that was already appended may or may not be
     *     durable
     * @throws StoreException if the store is closed
     */
    long append(int type, RecordWriter data, Durability durability);

    /** Waits until a record is durable, like {@link #awaitDurable(long, Durability)} with {@link Durability#SYNC}. */
    default void awaitDurable(long position) {
        awaitDurable(position, Durability.SYNC);
    }

    /**
     * Waits until a record is durable.
     *
     * @param position one that {@link #append} has returned; 0 is always durable
     * @param durability the urgency of the fsync, as for {@link #append}; {@link Durability#ASYNC} waits for the next
     *     regular one
     * @throws IllegalArgumentException if nothing has been appended there
     * @throws StoreFailedException if the store fails first
     */
    void awaitDurable(long position, Durability durability);

    /**
     * Starts a deferred fsync early, for a caller that will call {@link #awaitDurable} later. Never blocks or fails.
     */
    default void hasten(long position) {}

    /**
     * Returns the bytes that make the log durable up to a position, for a caller that commits them to {@link #files}
     * itself. Returns null if the caller has to use {@link #awaitDurable} instead. A wrapper that adds its own
     * durability guarantees must not forward this method.
     *
     * @hidden Internal; not part of the API.
     */
    default @Nullable LogTail tail(long position) {
        return null;
    }

    /** Returns the position up to which all records are durable; 0 if there is none. */
    long durable();

    /** Returns the first position that can be read, provided that the journal has a record. */
    long first();

    /** Returns the maximum size of a record's data, in bytes. */
    int maxRecordBytes();

    /**
     * Reads the journal records that are durable at the time of the call.
     *
     * @param from the first position, {@link #first} or later
     * @throws IllegalArgumentException if the record has been pruned
     * @throws StoreCorruptException if a record is not there any more, or has been altered
     * @throws StoreException if it cannot be read
     */
    void read(long from, RecordReader reader);

    /**
     * Writes a snapshot, once the journal is durable up to its position. One is written at a time.
     *
     * @param position the last journal record that it covers; 0 for none
     * @return the durable snapshot
     * @throws StoreFailedException if the store has failed, because the snapshot could cover records that the journal
     *     lacks
     * @throws StoreException if it cannot be written; the journal and the other snapshots are intact
     */
    Snapshot writeSnapshot(long position, SnapshotWriter writer);

    /**
     * Lists the snapshots, oldest first, without checking them for damage.
     *
     * @throws StoreException if they cannot be listed
     */
    List<Snapshot> snapshots();

    /**
     * Reads the first record of a snapshot, at a cost that does not depend on its size.
     *
     * @param reader is given that record, if there is one
     * @throws StoreCorruptException if it is damaged
     * @throws StoreException if it cannot be read, or has been deleted
     */
    void readHead(Snapshot snapshot, RecordReader reader);

    /**
     * Reads the records of a snapshot.
     *
     * @param reader receives the records; the position of each is its number in the snapshot, starting at 1
     * @throws StoreCorruptException if the snapshot is damaged; thrown after the records before the damage have been
     *     read
     * @throws StoreException if the snapshot cannot be read, or has been deleted
     */
    void readSnapshot(Snapshot snapshot, RecordReader reader);

    /**
     * Deletes a snapshot; does nothing if it has already been deleted. The snapshot may reappear after a crash, unless
     * the log was {@linkplain #prune pruned} after the deletion.
     *
     * @throws StoreException if the snapshot cannot be deleted
     */
    void deleteSnapshot(Snapshot snapshot);

    /**
     * Deletes journal records before a position, oldest first. Records that are expensive to delete may remain.
     *
     * @throws StoreException if they cannot be deleted; the journal stays usable
     */
    void prune(long before);

    /**
     * Erases selected durable records from all files, oldest first and durably. Their positions become gaps. Earlier
     * deletions of snapshots become durable too.
     *
     * @param eraser is asked about each record
     * @throws StoreException if it cannot be done, or the store has no way to do it; some may be erased by then
     */
    default void erase(RecordEraser eraser) {
        throw new StoreException("The store in " + this + " cannot erase records of its journal.", null);
    }

    /** Returns the names of files with unknown content, such as those that a repair has quarantined. */
    default List<String> unreadable() {
        return List.of();
    }

    /** Returns the store's files, which a backup reads while the store is in use; null if it has none. */
    default @Nullable Folder files() {
        return null;
    }

    /**
     * Returns the access to single records that compaction needs; null if the store offers none.
     *
     * @hidden Internal; not part of the API.
     */
    default @Nullable DirectAccess directAccess() {
        return null;
    }

    /**
     * Returns whether the journal is archived elsewhere. It must then contain every change, because snapshots may be
     * written and pruned between two copies.
     */
    default boolean isArchived() {
        return false;
    }

    /** Returns why the store has failed; null if it works, or was closed. */
    @Nullable
    StoreFailedException failure();

    /**
     * Returns why the store's server has been unavailable for longer than its timeout, or null. The store resumes by
     * itself. Until then, waiting for a record throws a {@link StoreException}, but the record stays queued, and {@link
     * Durability#ASYNC} records are still accepted so that running calls can record their outcome.
     */
    default @Nullable String outage() {
        return null;
    }

    /**
     * Rejects a new call during an {@linkplain #outage outage}, before it changes anything.
     *
     * @throws StoreException if there is one
     */
    default void checkAvailable() {
        String outage = outage();
        if (outage != null) {
            throw new StoreException(
                    "The store in " + this + " is unavailable: " + outage + ". It resumes by itself; try again later.",
                    null);
        }
    }

    /** Returns whether this is a read-only standby, whose objects run no background work. */
    default boolean isStandby() {
        return false;
    }

    /**
     * Signals that the application is shutting down and its last checkpoints are written. The store stays open, because
     * calls may continue until the process exits.
     */
    default void end() {}

    /** Makes the appended records durable, and closes the store. Does nothing if it is closed or has failed. */
    @Override
    void close();
}
