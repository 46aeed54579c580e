package dev.reknit.runtime.journal;

import dev.reknit.Durability;
import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.journal.commands.Journal;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.LoggedPart;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.StoreFailedException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the records of one durable object to the journal of its store, indexes them, and decides whether the object
 * accepts calls. The records refer to the object by an id, its <i>number</i>, which a {@link Declaration} introduces.
 * Guarded by the object's lock, so the records are in the order of the changes.
 *
 * <p>Declarations are repeated, for two reasons. After a checkpoint file, the earlier journal may be pruned, so
 * {@link #declared} writes the identity again. After any saved state, also one in the journal, a replay skips the
 * earlier records, so the next command must declare its methods and classes again. {@link Journal} learns that from
 * {@link #takeNeedsMethodDeclaration}.
 *
 * <p>A record may become durable before it is indexed, and pruning on another thread would then overlook it. So each
 * append runs between {@link #beginAppend} and {@link #endAppend}, and pruning stops before {@link #unsettledFrom}.
 * A redo record may cover several objects, so its writer appends it itself, and calls these two methods and
 * {@link #committed} for each object.
 *
 * @hidden Internal; not part of the API.
 */
public final class ObjectLog {
    private static final byte[] NO_CLASSES = new ClassTable().describe(0);

    /** The store that holds the journal; null if a cluster logs the calls instead. */
    private final @Nullable Store store;

    private final int maxRecordBytes;
    private final LogIndex index;
    private final String name;
    private final @Nullable String key;

    /** A position before that of the record that is being appended; 0 if there is none. Read by any thread. */
    private final AtomicLong appendingFrom = new AtomicLong();

    /** The object's id in the journal; 0 until it is declared. */
    private long number;
    /** The index of the object's records; null while it has none. */
    private @Nullable LoggedObject indexed;
    /** The hash of the calls that were logged as commands, which {@link Journal} updates. */
    private long hash;

    /** Whether this process has declared the object since its last checkpoint file. */
    private boolean isDeclared;

    /**
     * Whether a replay of the next command could lack the declaration of its methods and classes. That is so after each
     * kind of saved state ({@link #cut}, {@link #checkpoint}, {@link #committed}), and after {@link #declareIdentity},
     * whose declaration has no methods.
     */
    private boolean needsMethodDeclaration;

    /** Why calls are rejected; null if they are accepted. */
    private volatile @Nullable String closedReason = "it is being constructed";

    /** Whether the store has failed, and is configured to let the object continue in memory. */
    private boolean inMemoryOnly;

    public ObjectLog(@Nullable Store store, LogIndex index, String name, @Nullable String key) {
        this.store = store;
        this.maxRecordBytes = store == null ? 0 : store.maxRecordBytes();
        this.index = index;
        this.name = name;
        this.key = key;
    }

    // ---- accepting and rejecting calls

    /** Continues from a recovered state; {@code records} is null if the store has no log record of the object. */
    public void resume(long knownNumber, @Nullable LoggedObject records, long knownHash) {
        number = knownNumber != 0 ? knownNumber : index.numberOf(name, key);
        indexed = records;
        hash = knownHash;
    }

    public void open() {
        closedReason = null;
    }

    /** Rejects new journaled calls from now on. A call that is already running continues. */
    public void close(String why) {
        closedReason = why;
    }

    public boolean isClosed() {
        return closedReason != null;
    }

    /**
     * Checks that calls are accepted.
     *
     * @throws IllegalStateException with the reason, if they are not
     */
    public void checkOpen(JournaledMethod method) {
        String why = closedReason;
        if (why != null) {
            throw new IllegalStateException(method + " on " + this + " cannot be called: " + why);
        }
    }

    /**
     * Rejects a call before its body runs if the store has failed and rejects records. A failed store may instead
     * discard records, so this method appends a declaration to find out which of the two it does.
     */
    public void checkWritable(JournaledMethod method) {
        try {
            store().checkAvailable();
        } catch (StoreException outage) {
            throw notMade(method, outage);
        }
        if (!inMemoryOnly && store().failure() != null) {
            try {
                declareIdentity();
            } catch (StoreException unwritten) {
                throw notMade(method, unwritten);
            }
            inMemoryOnly = true; // The failed store has accepted the declaration, so it discards records.
        }
    }

    /** Returns the exception for a call that had no effect, because its record could not be appended. */
    public StoreException notMade(JournaledMethod method, StoreException why) {
        return withContext(method + " on " + this + " had no effect, since it cannot be written to the journal: ", why);
    }

    /** Returns an exception of the same kind, with the given text prepended to its message. */
    public static StoreException withContext(String what, StoreException why) {
        return why instanceof StoreFailedException
                ? new StoreFailedException(what + why.getMessage(), why)
                : new StoreException(what + why.getMessage(), why);
    }

    // ---- declarations

    /** Appends a declaration of the object if one is needed, and returns the object's number. */
    public long declared() {
        if (!isDeclared) {
            declareIdentity();
        }
        return number;
    }

    private void declareIdentity() {
        declare(
                new Declaration(
                        number,
                        /* isAnew= */ true,
                        name,
                        key,
                        List.of(),
                        /* localeDefaults= */ null,
                        /* restoresTransients= */ false),
                NO_CLASSES);
        needsMethodDeclaration = true;
    }

    public void declare(Declaration declaration, byte[] classes) {
        long _ = append(
                RecordType.DECLARATION,
                to -> {
                    declaration.write(to);
                    to.put(classes);
                },
                position -> {
                    number = declaration.objectAt(position);
                    indexed = index.declared(position, declaration);
                });
        isDeclared = true;
    }

    /** Notes a checkpoint file. The journal before it may be pruned, so the next record needs a new declaration. */
    public void cut() {
        needsMethodDeclaration = true;
        isDeclared = false;
    }

    /** Returns whether the next command must declare its methods and classes again, and clears the flag. */
    public boolean takeNeedsMethodDeclaration() {
        boolean was = needsMethodDeclaration;
        needsMethodDeclaration = false;
        return was;
    }

    // ---- appending and indexing

    /**
     * Appends a checkpoint of the object, which must be {@link #declared}, and returns the position of its last part.
     * The next command declares its methods and classes again.
     *
     * @param types the types of the checkpoint's records
     * @param records their data, which is split where it exceeds the journal's maximum
     * @param ofTransaction whether the checkpoint counts only if a transaction commits
     * @throws StoreException if it cannot be appended
     */
    public long checkpoint(List<Integer> types, List<byte[]> records, boolean ofTransaction) {
        int maxChunkBytes = maxRecordBytes - LoggedPart.BYTES;
        long last = 0;
        for (int i = 0; i < records.size(); i++) {
            byte[] record = records.get(i);
            int from = 0;
            do {
                int at = from;
                int length = Math.min(maxChunkBytes, record.length - at);
                boolean isFirst = i == 0 && at == 0;
                boolean isLast = i == records.size() - 1 && at + length == record.length;
                boolean continuesRecord = at > 0;
                LoggedPart part = new LoggedPart(number, isFirst, isLast, continuesRecord, ofTransaction, types.get(i));
                last = append(
                        RecordType.CHECKPOINT,
                        to -> {
                            part.write(to);
                            to.put(record, at, length);
                        },
                        position -> logged().checkpointed(position, part));
                from += length;
            } while (from < record.length);
        }
        needsMethodDeclaration = true;
        return last;
    }

    /** Appends a record that cancels the call or logged checkpoint at {@code target}, and returns its position. */
    public long abort(long target) {
        return append(
                RecordType.ABORT, to -> writeAbort(to, target), position -> index.aborted(logged(), position, target));
    }

    private void writeAbort(ByteBuffer to, long target) {
        to.putLong(number);
        to.putLong(target);
    }

    /** Appends a record and indexes it, without waiting until it is durable. Returns its position. */
    public long append(int type, RecordWriter record, LongConsumer addToIndex) {
        beginAppend();
        try {
            long position = store().append(type, record, Durability.ASYNC);
            addToIndex.accept(position);
            return position;
        } finally {
            endAppend();
        }
    }

    /** Prevents the next records from being pruned until they have been indexed and {@link #endAppend} is called. */
    public void beginAppend() {
        appendingFrom.setRelease(store().durable() + 1);
    }

    /**
     * Enters a {@link CommitRecord} into the index.
     *
     * @param spilledAt the end of the earlier records with the changes; 0 if this record has them
     * @param base the position of the state that the changes apply to; 0 if they are the whole state
     * @param isOfCall whether a journaled call has made the changes
     * @param objects the number of objects that the record covers
     */
    public void committed(long position, long spilledAt, long base, boolean isOfCall, int objects) {
        logged().committed(position, spilledAt, base, isOfCall, objects);
        needsMethodDeclaration = true;
    }

    /** Ends the protection from pruning that {@link #beginAppend} started. */
    public void endAppend() {
        appendingFrom.setRelease(0);
    }

    /**
     * Returns the position from which the index may lack records of the object; 0 if the index contains all of the
     * object's durable records.
     */
    public long unsettledFrom() {
        return appendingFrom.getAcquire();
    }

    /**
     * Notes that no checkpoint file older than the given position remains, so that the index can drop older records.
     */
    public void forgetBefore(long position) {
        if (indexed != null) {
            indexed.forgetBefore(position);
            indexed.discardUpTo(store().first() - 1);
        }
    }

    // ---- waiting

    /**
     * Waits until the record of a call is as durable as its method requires.
     *
     * @throws StoreException if the store fails first; the outcome is unknown then
     */
    public void awaitCall(long position, JournaledMethod method) {
        try {
            await(position, method.durability());
        } catch (StoreException notDurable) {
            throw withContext(
                    method + " on " + this + " was executed, but it is not known whether it is durable: ", notDurable);
        }
    }

    /**
     * Waits until a record is as durable as requested.
     *
     * @throws StoreException if the store fails first
     */
    public void await(long position, Durability durability) {
        if (durability != Durability.ASYNC) {
            store().awaitDurable(position, durability);
        }
    }

    // ---- accessors

    /** Returns the object's number in the journal; 0 if it was never declared. */
    public long number() {
        return number;
    }

    /** Returns the position of the object's last record; 0 if the object has no record. */
    public long last() {
        return indexed == null ? 0 : indexed.last();
    }

    /** Returns the hash of the calls that were logged as commands. Each saved state carries it. */
    public long hash() {
        return hash;
    }

    public void hash(long now) {
        hash = now;
    }

    /** Returns the maximum length of a record's data. */
    public int maxRecordBytes() {
        return maxRecordBytes;
    }

    public LoggedObject logged() {
        return Objects.requireNonNull(indexed);
    }

    public Store store() {
        return Objects.requireNonNull(store);
    }

    /** Names the object for messages: {@code OrderBook "main"}. */
    @Override
    public String toString() {
        return key == null ? name : name + " \"" + key + "\"";
    }
}
