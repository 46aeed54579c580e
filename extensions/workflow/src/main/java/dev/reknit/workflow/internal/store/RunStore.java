package dev.reknit.workflow.internal.store;

import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.internal.TransactionFailures;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.workflow.Delivery;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.FencedException;
import dev.reknit.workflow.internal.StoredRecord;
import dev.reknit.workflow.internal.StoredRun;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the runs of one store, and decides who owns them. Thread-safe.
 *
 * <p>A process <i>claims</i> a run to become its owner, which raises the run's <i>epoch</i>, a fencing token. The
 * <i>count of claims</i> restarts at each record or release, so a high count shows owners that made no progress. A run
 * is <i>active</i> unless it is blocked or has ended. It is <i>due</i> from the time {@code StoredRun.due}: an active
 * run may then be claimed, and an ended one purged.
 *
 * <p>Writes are durable on return. {@link #begin}, {@link #replace}, {@link #record} and {@link Inbox#send} instead
 * join the thread's atomic call or transaction, if there is one. An owner's write throws {@link FencedException} unless
 * id and epoch still match.
 *
 * <p>A run is inserted by {@link #begin}. Each execution then has a {@code claim}, any number of {@code record} calls,
 * and a {@link #release}; a run that is inserted as RUNNING needs no first claim. {@link #purge} finally deletes it.
 * A <i>name</i> is that of a workflow without its version. A <i>topic</i> is what the API calls the name of a message.
 *
 * @hidden Internal; not part of the API.
 */
public interface RunStore extends AutoCloseable {
    /** Begins the name of the record that starts a child. */
    String CHILD_START = "child ";

    /** Returns whether a failure stems from a damaged file, so that it recurs until the store is repaired. */
    static boolean isDamage(Throwable failure) {
        return FailureMatcher.isCausedBy(failure, StoreCorruptException.class);
    }

    /** Returns the store's time in epoch milliseconds, without a round trip. */
    long now();

    /** Puts the time of this instance ahead by the given milliseconds, for a test. */
    default void putAhead(LongSupplier millis) {}

    /** Inserts a run, which this process owns if it is RUNNING. If name and key exist, returns that run instead. */
    StoredRun begin(StoredRun run, StoredRecord start);

    /**
     * Like {@link #begin}, but first deletes the ended run that has the key, unless that run has changed. If it was
     * due, reports its unread messages, as {@link #purge} does.
     */
    default StoredRun replace(StoredRun ended, StoredRun run, StoredRecord start) {
        delete(ended);
        return begin(run, start);
    }

    /** Returns the messages of the runs. */
    Inbox inbox();

    /** Returns the operator's view of the runs. */
    Index index();

    /** Checks, before a step runs, that the step's record can commit with the atomic call of this thread. */
    default void checkJoinable() {}

    /**
     * Appends a record, sets the state and resets the count of claims.
     *
     * @return whether cancellation was requested
     */
    boolean record(StoredRun run, StoredRecord record, RunState state);

    /**
     * Like the other {@code record} method, and sets the {@code StoredRun.reason}. Both stores override this. The
     * default drops the reason; it applies only to an older {@code reknit-jdbc} that lacks this method.
     */
    default boolean record(StoredRun run, StoredRecord record, RunState state, String reason) {
        return record(run, record, state);
    }

    /** Like {@link #record} with the state RUNNING, but appends nothing if the history has the record's index. */
    Insertion recordIfFree(StoredRun run, StoredRecord record, String reason);

    /** The result of {@link #recordIfFree}. */
    enum Insertion {
        INSERTED,
        /** The record was appended, and cancellation of the run is requested. */
        INSERTED_INTO_CANCELLED,
        INDEX_TAKEN;

        public static Insertion into(boolean isCancelled) {
            return isCancelled ? INSERTED_INTO_CANCELLED : INSERTED;
        }
    }

    /**
     * Sets a prefix that each further claim adds to the {@code StoredRun.reason} of its run. The prefix lists the
     * patches in this process's code; see {@code PatchMarks}.
     *
     * @param workflow a value of {@link StoredRun#workflow}
     */
    default void markClaims(String workflow, String mark) {}

    /**
     * Gives up ownership to wait, block or end, resets the count of claims, and appends a last record if there is one.
     * A run that becomes WAITING is due at once if its cancellation was requested.
     */
    void release(StoredRun run, RunState state, long due, String reason, @Nullable StoredRecord last);

    /**
     * Commits several writes of this store together, or none if they throw. They may run on another thread, or twice.
     */
    void together(Runnable writes);

    /**
     * Keeps only the first records of an owned run, and sets its version. Also retires some of its messages, of which
     * only the ids then remain, to reject duplicates for the run's retention time. Only for use in {@link #together}.
     */
    void truncate(StoredRun run, int version, int records, Set<UUID> retired);

    /**
     * Claims active, due runs that have no live owner; claims nothing while the store is paused. Raises their epoch and
     * their count of claims, and turns WAITING into RUNNING.
     *
     * @param workflows values of {@link StoredRun#workflow}
     * @param oneSuspect whether one of the runs may be {@linkplain StoredRun#isSuspect suspect}; if false, no suspect
     *     run is claimed
     */
    List<StoredRun> claim(Set<String> workflows, int limit, boolean oneSuspect);

    /** Like the other {@code claim}, for the runs of one tenant, or those without one if the tenant is empty. */
    List<StoredRun> claim(Set<String> workflows, String tenant, int limit, boolean oneSuspect);

    /**
     * Returns tenants that have runs to claim, in their cyclic order after the given one, without reading all those
     * runs. The empty tenant stands for the runs without one.
     */
    List<String> dueTenants(Set<String> workflows, String after, int limit);

    /** Returns the result of {@link #dueTenants}, given tenants that include it. */
    static List<String> inCyclicOrder(Stream<String> tenants, String after, int limit) {
        return tenants.distinct()
                .sorted(Comparator.comparing((String each) -> each.compareTo(after) <= 0)
                        .thenComparing(Comparator.naturalOrder()))
                .limit(limit)
                .toList();
    }

    /** Like {@link #find}, but needs no second connection in a transaction of the application. */
    default @Nullable StoredRun findInTransaction(String name, String key) {
        return find(name, key);
    }

    /**
     * Claims the given run if it is active, due and without a live owner, and the store is not paused; otherwise
     * returns null.
     */
    @Nullable
    StoredRun claim(String name, String key);

    /**
     * Returns the earliest time after now at which a run becomes due; {@link Long#MAX_VALUE} if there is none. Only
     * virtual time asks for it.
     *
     * @param workflows values of {@link StoredRun#workflow}
     */
    default long nextDue(Set<String> workflows) {
        return Long.MAX_VALUE;
    }

    /**
     * Makes the unfinished runs due that would become so between now and a later time, after the clock was set back.
     * They keep their order. That ends no wait early, since a replay waits again for the time in its records.
     *
     * @param millis by which the clock was set back
     */
    void bringForward(long dueBy, long millis);

    /** Returns the active runs that this process owns. Also repairs any list of due runs that it keeps in memory. */
    List<StoredRun> owned();

    /** Returns whether other processes may execute the runs too. */
    default boolean isShared() {
        return false;
    }

    /** Returns a run; null if there is none. */
    @Nullable
    StoredRun find(String name, String key);

    /** Returns the first record of a run, as the transaction of this thread sees it; null if there is none. */
    @Nullable
    StoredRecord start(StoredRun run);

    /** Returns the records with the run's id, by index. */
    List<StoredRecord> history(StoredRun run);

    /** Like {@link #history}, but reads in the transaction of this thread, and may omit the payloads. */
    default List<StoredRecord> outline(StoredRun run) {
        return index().records(run);
    }

    /** Returns runs sorted by name and key, after the given pair; two empty strings select the first page. */
    List<StoredRun> list(@Nullable String name, @Nullable RunState state, String afterName, String afterKey, int limit);

    /** Counts the runs. */
    List<Count> counts();

    /** Requests cancellation, and makes a WAITING run due. Returns false if the run has ended or is gone. */
    boolean cancel(StoredRun run);

    /**
     * Changes a run for an operator: raises the epoch, clears owner and claims, and keeps only the first records.
     *
     * @param records how many to keep; {@link Integer#MAX_VALUE} for all
     * @return false, without a change, unless id, epoch and state are as expected
     */
    boolean reset(StoredRun expected, RunState state, long due, String reason, int records);

    /** Appends an operator's record. Only for use in {@link #together}, after a {@link #reset} of that run. */
    void append(StoredRun run, StoredRecord record);

    /** Returns whether this store has thrown an exception, or one of its causes, because it was unavailable. */
    default boolean isOutage(Throwable failure) {
        return false;
    }

    /** Returns whether a data source of the application is known to lead to the database of this store. */
    default boolean isReachedBy(TransactionFailures.Source source) {
        return false;
    }

    /** Deletes an ended run with its records and messages. Returns false if it has not ended or is gone. */
    boolean delete(StoredRun run);

    /** Moves some ended runs out of the heap, and returns whether it has. Not for use in a transaction. */
    default boolean archive() {
        return false;
    }

    /**
     * Deletes some ended runs that are due, each atomically with its records, and returns their number. Reports their
     * unread messages.
     */
    int purge(int limit);

    /**
     * Returns the failed and cancelled runs among the first {@code limit} ended runs that expire by a time. May omit
     * those that have started no child.
     */
    default List<StoredRun> expiringParents(long dueBy, int limit) {
        return List.of();
    }

    /**
     * Durably pauses or allows claims by all processes. Allowing claims also releases the unfinished runs that have
     * waited for an operator since the store was restored.
     */
    void setPaused(boolean paused);

    /**
     * Returns whether claims are paused, either for all runs or for the unfinished runs that were restored from a
     * backup.
     */
    boolean isPaused();

    /** Gives up all runs that this process still owns. */
    @Override
    void close();

    /** The number of runs of one workflow version in one state, and the earliest of their due times. */
    record Count(String name, int version, RunState state, long runs, long oldestDue) {}

    /** The name and key that successive runs share. */
    record Address(String name, String key) {
        /** Returns the address of a queued message, given its stored name. */
        public static Address ofQueue(String name, String key) {
            return new Address(name.substring(0, name.length() - Message.QUEUED.length()), key);
        }
    }

    /**
     * The messages for each name and key. Receiving does not change the inbox: a message counts as received once it is
     * recorded in the history of its run. Messages are deleted with their run.
     *
     * <p>The exception is the <i>queue</i> of a name and key, which has the unread messages of {@code sendOrStart}, and
     * outlives the runs. A queued message is <i>spent</i> from its start of a run until that run receives another
     * queued message. A spent message starts no run.
     */
    interface Inbox {
        /** Stores a message unless its id exists. */
        Delivery send(Message message);

        /**
         * Returns the first message of a topic that was sent no later than the given time, skipping the messages with
         * the given ids; null if there is none.
         */
        @Nullable
        Message next(StoredRun run, String topic, long sentBy, Set<UUID> received);

        /** Opens the feed for an execution of an owned run. Only an older {@code reknit-jdbc} returns null. */
        default @Nullable Feed open(StoredRun run) {
            return null;
        }

        /** Returns the messages for a name and key, received or not, oldest first and with empty payloads. */
        default List<Message> list(String name, String key) {
            return List.of();
        }

        /** Returns the stored names and keys that may have unread messages of the application. */
        List<Address> addresses();

        /** Reads a listed message with its payload; null if it is gone. */
        @Nullable
        Message read(Message listed);

        /**
         * Deletes a listed message, while no run of its key can be started or claimed.
         *
         * @param holder the run that has the key; null for none
         * @return false, without a change, if the message is gone, or the run's id, epoch or state is not as expected
         */
        boolean discard(Address to, Message listed, @Nullable StoredRun holder);

        /** Marks as due each run whose awaited message has arrived. Returns whether any run may have become due. */
        boolean wakeReceivers();

        /** Deletes and reports some expired messages whose key has no run, and returns how many it has examined. */
        int purge(int limit);

        /** Like {@link #send}, for a message whose name ends with {@link Message#QUEUED}. */
        Delivery enqueue(Message message);

        /** Returns the first queued message of a topic that was sent no later than a time; null if there is none. */
        default @Nullable Message firstQueued(Address to, String topic, long sentBy) {
            return null;
        }

        /** Returns the first queued message that is not spent; null if there is none. */
        default @Nullable Message firstUnspent(Address to) {
            return null;
        }

        /** Sets whether a queued message is spent. Returns false if that changes nothing, or it has been received. */
        default boolean setSpent(Address to, UUID message, boolean spent) {
            return false;
        }

        /** Removes a message from its queue. Its id rejects duplicates until the given time. */
        default void dequeue(Message queued, long expires) {}

        /** Makes a run due if it still waits for the same topic. */
        default void wake(StoredRun waiting) {}

        /** Returns the queues that have unspent messages. May omit those whose run waits for something else. */
        default List<Address> queues() {
            return List.of();
        }

        /** Returns the queues in which this instance has noticed new messages since the previous call. */
        default List<Address> takeArrivals() {
            return List.of();
        }
    }

    /** Reports the messages of a run to one execution, at a cost that does not grow with the earlier messages. */
    interface Feed extends AutoCloseable {
        /**
         * Returns the messages that have committed since the previous call, oldest first and with empty payloads. The
         * first call returns all messages. A message may be returned again.
         */
        List<Message> poll();

        /** Reads a message with its payload; null if it has been deleted. */
        @Nullable
        Message read(UUID id);

        /** Begins a wait for a topic, in which the run may be released. Call it before the wait's first read. */
        default void beginWait(String topic) {}

        /** Ends a wait in which the run was not released. */
        default void endWait() {}

        @Override
        void close();
    }

    /**
     * A message for the run with a name and key.
     *
     * @param id a hash of name, key, topic and the sender's id
     * @param expires when it is deleted if the key has no run
     */
    record Message(UUID id, String name, String key, String topic, long sent, long expires, byte[] payload) {
        /** The topic of a child's outcome, and of a retired message. An application cannot use it. */
        public static final String INTERNAL = "";

        /**
         * The suffix of the workflow's name in a message that {@link RunStore#truncate} has retired. No run has such a
         * name, so the message expires.
         */
        public static final String RETIRED = "\t";

        /** The suffix of the workflow's name in a queued message, which no release therefore deletes with a run. */
        public static final String QUEUED = "\tqueue";

        /** The expiry of a queued message that may start a run. Neither this time nor {@link #SPENT} ever comes. */
        public static final long UNSPENT = Long.MAX_VALUE - 1;

        /** The expiry of a spent message. */
        public static final long SPENT = Long.MAX_VALUE - 2;

        public boolean isInternal() {
            return topic.equals(INTERNAL);
        }
    }

    /** Receives the runs and messages of a store that is being copied. A run has no owner afterwards. */
    interface Sink {
        void add(StoredRun run, List<StoredRecord> history);

        /** Adds a message. The messages for one name and key arrive together, oldest first. */
        void add(Message message);

        /** Ends the copy, and sets whether the store's runs are paused. */
        void finish(boolean paused);
    }

    /** Reads runs for an operator. A payload whose encryption key is missing is empty. */
    interface Index {
        /** Returns the first runs that match, in the order of the query. */
        List<Row> search(RunReader.Query query, int limit);

        /** Returns one run; null if there is none. */
        @Nullable
        Row find(String name, String key);

        /** Returns the records of a run, by index. */
        List<StoredRecord> records(StoredRun run);

        /** Replaces the slow steps of this process. They need not be durable. */
        void publish(Set<SlowStep> steps);
    }

    /**
     * A run with its latest record.
     *
     * @param owner the live process that executes it; otherwise empty
     */
    record Row(
            StoredRun run,
            @Nullable StoredRecord last,
            String owner,
            @Nullable SlowStep step) {}

    /** A step that has been executing for a second or more, in an epoch of its run. */
    record SlowStep(UUID run, long epoch, String name, long since) {}

    /**
     * Remembers the exceptions with which one store has reported an outage. They are known by identity, because a step
     * may get the same class of exception from another store, or as the outcome of another run. Thread-safe.
     */
    final class Outages {
        private final Map<Throwable, Boolean> thrown = Collections.synchronizedMap(new WeakHashMap<>());

        /** Remembers an exception of the store if it reports an outage, and returns it. */
        public <T extends Throwable> T note(T failure) {
            if (CommitFailures.isOutage(failure)) {
                UndoLog paused = UndoLog.pause(); // The entry must outlast the rollback that the exception causes.
                try {
                    thrown.put(failure, true);
                } finally {
                    UndoLog.resume(paused);
                }
            }
            return failure;
        }

        /** Implements {@link RunStore#isOutage}. */
        public boolean haveCaused(Throwable failure) {
            return !thrown.isEmpty() && CommitFailures.origins(failure).anyMatch(thrown::containsKey);
        }
    }
}
