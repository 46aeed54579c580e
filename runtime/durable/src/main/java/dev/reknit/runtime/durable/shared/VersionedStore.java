package dev.reknit.runtime.durable.shared;

import dev.reknit.OutcomeUnknownException;
import dev.reknit.runtime.atomic.AtomicUnit;
import dev.reknit.runtime.atomic.OuterTransaction;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.SharedStore;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A shared store whose database arbitrates between processes. No process owns an object between calls: each process has
 * an {@link Image} of it, a call locks the object's row, and a read compares the row's version with that of the image.
 * Either fetches only the bytes that the image lacks.
 *
 * <p>An <i>image</i> here is an in-memory copy of the object's files. A read calls {@link #read}. A call that may write
 * calls {@link #begin}, and then these methods of the {@link Transaction}:
 *
 * <ol>
 *   <li>{@code lock} returns each object's {@link Version}. Unless the image has it, the caller advances the image, or
 *       opens a new one.
 *   <li>{@code add} registers the image, to which the call then writes.
 *   <li>If the transaction is the store's own, {@code commit} stores the writes. If the rows are locked in the
 *       application's ({@code outer}) transaction, {@code willWrite} announces the writes, {@code write} sends them,
 *       and {@code committed} reports that the outer transaction has committed. If that commit gets no answer,
 *       {@code hasCommitted} asks for its outcome.
 *   <li>{@code close} follows in either case. It does not unlock the rows of the application's transaction.
 * </ol>
 *
 * <p>To deliver an outbox message, a process reserves it by {@link #claim}, and records the result by
 * {@link Transaction#attempted}. Such a {@link Claim} is unrelated to the claim of an identity.
 *
 * <p>All methods throw a {@link StoreException} if the database stays unavailable, or if another process has
 * constructed the object with {@code new} and still owns it. Thread-safe, except for {@link Transaction}.
 */
public interface VersionedStore extends SharedStore {
    /**
     * An object, with the facts about its class that the store needs.
     *
     * @param member the object's name and key
     * @param formerNames the former names of the class; a state under one of them moves to the current name
     */
    record Subject(Member member, List<String> formerNames, boolean hasOutbox) {}

    /**
     * Returns the latest committed version of an object, without a lock.
     *
     * @param known the image of this process; its files are not read again if it is current
     * @param running the transaction of this thread, whose connection may be used
     */
    Version read(Subject object, @Nullable Image known, @Nullable Transaction running);

    /** Returns one saved object of each class, at a cost that does not depend on the number of objects. */
    List<Member> samples();

    /** Opens a copy of an object's files in memory, whichever process owns it. Returns null if they are too large. */
    @Nullable
    Store peek(Member object);

    /**
     * Creates a transaction, which opens its connection when it first locks a row. If the given object transaction has a
     * database transaction, the new transaction joins it.
     */
    Transaction begin(@Nullable AtomicUnit unit);

    /** Returns how long a call that is not atomic waits for an object. */
    long timeoutNanos();

    /**
     * Reserves the next message of an outbox for this process.
     *
     * @param awaitedFailures the number of failures whose backoff the caller has waited for, or -1
     * @return null if no message is due, or another process is delivering
     */
    @Nullable
    Claim claim(Member object, String outbox, int awaitedFailures);

    /**
     * The right to deliver the next message of an outbox. It ends with the lease of the process.
     *
     * @param token changes with each recorded attempt, so it identifies the message
     * @param failures the failed attempts of that message, in all processes
     */
    record Claim(String outbox, long token, int failures) {}

    /** A committed state of an object, as one SQL statement has read it. */
    interface Version {
        /** Returns whether an image has this state, or one that was committed after the statement began. */
        boolean isIn(Image image);

        /**
         * Returns whether this version can be read safely: either {@link #open} and a recovery need no further SQL
         * statement, or the row is locked.
         */
        boolean isReadable();

        /** Opens the files of this state. */
        Image open();

        /**
         * Moves an image to this version, if they differ only by journal records. If this method throws, the image
         * must be discarded.
         *
         * @param reader receives those records
         * @return false if the image is unchanged
         */
        boolean advance(Image image, RecordReader reader);

        /** Returns whether the last commit had the given {@linkplain Image#describe hash of field types}. */
        boolean hasDeclarations(int declarations);
    }

    /** The files of an object at one version. Writes stay in memory until a {@link Transaction} commits them. */
    interface Image {
        Store store();

        /** Notes that the object is recovered, and which of its outboxes have messages. */
        void recovered(Set<String> outboxes);

        /**
         * Describes the object for the next commit.
         *
         * @param outboxes those that have messages
         * @param declarations a hash of the field types of its classes
         */
        void describe(Set<String> outboxes, int declarations);

        /** Returns a number that rises with each write. */
        long writes();

        /** Marks this image as matching no version, because it has writes that may never be committed. */
        void discard();

        boolean isDiscarded();

        /** Returns false if the commits of an earlier image were removed with the object, or are known to be lost. */
        boolean follows(Image earlier);
    }

    /** One SQL transaction, with the row locks of an outermost call. For one thread. */
    interface Transaction extends AutoCloseable {
        /**
         * Locks the row of an object, and creates the row if there is none.
         *
         * @param limitNanos how long to wait for other calls
         * @throws dev.reknit.LockTimeoutException after that time
         * @throws dev.reknit.CheckpointDeadlockException if the database has found a deadlock
         */
        Version lock(Subject object, @Nullable Image known, long limitNanos);

        /**
         * Locks the rows of several objects by one statement, in the given order, so that {@link #lock} needs no
         * statement for them. Returns false if that is not possible. Throws as {@link #lock} does.
         */
        boolean reserve(List<Subject> objects, List<Image> known, long limitNanos);

        /** Adds the image of a locked version, whose writes this transaction commits. */
        void add(Version locked, Image image);

        /** Forgets an image whose row lock has ended with a savepoint of the {@link #outer} transaction. */
        void drop(Image image);

        /** Makes the commit delete all rows of an object that was {@linkplain #add added}, and that has writes. */
        void remove(Image image);

        /** Returns the application's transaction if the rows are locked in that transaction; otherwise null. */
        @Nullable
        OuterTransaction outer();

        /**
         * Announces that the {@link #outer} transaction is about to write, so that its commit determines the outcome of
         * the transaction.
         */
        void willWrite();

        /**
         * Writes the images in the {@link #outer} transaction. They are discarded unless {@link #committed} follows.
         */
        void write();

        /**
         * Finds out whether the {@link #outer} transaction has committed the writes, after its commit got no answer.
         * Uses another connection, and waits until that transaction has ended.
         *
         * @throws StoreException if the outcome remains unknown
         */
        boolean hasCommitted();

        /** Notes that the {@link #outer} transaction has committed. */
        void committed();

        /**
         * Commits the writes of all images, and unlocks the rows. Not for an {@link #outer} transaction. If it fails,
         * the images with writes are discarded.
         *
         * @throws CommitUnknownException if it may have committed
         */
        void commit();

        /**
         * Records a delivery attempt with the commit, unless another process has recorded one since the claim.
         *
         * @param failures the failure count of the next message; 0 if the claimed message has left the queue
         * @param delayNanos the backoff; 0 keeps the claim for the next message
         * @return false if the claim is out of date
         */
        boolean attempted(Image image, Claim claim, int failures, long delayNanos);

        /** Makes the commit update the list of an object's outboxes that wait for delivery. */
        void relistOutboxes(Image image);

        /** Unlocks the rows, unless they belong to an {@link #outer} transaction. Does not throw. */
        @Override
        void close();
    }

    /**
     * Thrown when a commit receives no answer. The cause is an {@link OutcomeUnknownException}, so that no policy
     * repeats the call.
     */
    final class CommitUnknownException extends StoreException {
        private static final long serialVersionUID = 1;

        public CommitUnknownException(String message, Exception failure) {
            super(message, new OutcomeUnknownException("Checkpointed", "The commit got no answer", failure));
        }
    }
}
