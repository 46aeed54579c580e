package dev.reknit.runtime.journal.commands;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.ObjectLog;
import dev.reknit.runtime.journal.RecordSource;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.journal.ReplayListener;
import dev.reknit.runtime.journal.ReplayResult;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.JournaledMethods;
import dev.reknit.runtime.journal.records.LocaleDefaults;
import dev.reknit.runtime.journal.records.RecordType;
import dev.reknit.runtime.state.Digest;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.RecordWriter;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreException;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Logs the calls on one durable object as {@linkplain dev.reknit.runtime.durable commands}, which recovery runs again,
 * to its {@link ObjectLog}. Guarded by the object's lock, so calls are written in the order in which they run.
 *
 * <p>The <i>hash</i> summarizes the effects of all calls so far: for each, the old values in the undo log, the values
 * that it wrote, and its result. The record of a command is its <i>entry</i>. Each has the hash of the calls before it,
 * so a replay detects when it diverges.
 *
 * <p>Every durable object has an instance. Recovery calls {@code resume}, and the object accepts calls between
 * {@link #open} and {@link #close}. The methods for checkpoints only delegate to the {@link ObjectLog}. A
 * {@link CommandCall} represents one running call, and keeps here whatever outlives that call. For a new command, it
 * calls:
 *
 * <ol>
 *   <li>{@link #enter}, which chooses the call's time and randomness.
 *   <li>{@link #arguments} and {@link #prepare}, which encode the arguments before the body can change them.
 *   <li>{@link #lastDigest} after the body has returned, to store the call's digest: the hashes of its effects.
 *   <li>{@link #append}, which writes the entry, and {@link #keepDone}, which advances the hash by that digest.
 *   <li>{@link #awaitCall}, after it has released the lock.
 *   <li>{@link #abort}, if an enclosing call is rolled back later.
 * </ol>
 *
 * <p>A replay invokes the same woven method, which has no parameter to mark it as one. So the two sides communicate
 * through the fields of this class:
 *
 * <ol>
 *   <li>{@link Replay} or {@link OrderedCalls} calls {@link #replayNext}, and invokes the method.
 *   <li>The {@link CommandCall} consumes the flag by {@link #takeReplaying}, and calls {@link #reachReplayed}. It
 *       computes the digest, but appends nothing. It reports a rollback by {@link #rolledBack}.
 *   <li>The invoker calls {@link #takeReplaying} too: if the flag is still set, the body was never reached.
 *       {@link Replay} then compares {@link #lastDigest} with the entry, unless the call {@link #wasRolledBack}.
 * </ol>
 *
 * @hidden Internal; not part of the API.
 */
public final class Journal {
    /** The value of {@link #declaredClassCount} if a self-contained declaration must precede the next entry. */
    private static final int UNDECLARED = -1;

    private final ObjectLog objectLog;
    private final LogIndex index;
    private final String name;
    private final @Nullable String key;
    private final JournaledMethods methods;

    /**
     * The reusable buffers for commands. Null until the first command, since an object that logs effects needs no
     * buffers.
     */
    private @Nullable CommandBuffers buffers;

    /** The classes that arguments may have; null until the object is recovered. */
    private @Nullable StateTypes argumentTypes;

    /** The number of commands that this instance has appended. It also varies the random seed of each call. */
    private long calls;

    /**
     * The position of the last record that {@linkplain #belongsToCall belongs to a call}. Callers read it without the
     * lock; a later value only makes them wait longer.
     */
    private volatile long lastRecordOfCall;

    /** The last call that was not nested in another scope, kept for reuse. */
    private @Nullable CommandCall outermost;

    /** The number of argument classes that the journal has declared, or {@link #UNDECLARED}. */
    private int declaredClassCount = UNDECLARED;

    /** The time zone and locales of the last declaration; null until a call has read them. */
    private @Nullable LocaleDefaults localeDefaults;

    // The state of the call that is being replayed. replayNext initializes all four fields.

    /** Whether the next call on this thread is a replay. */
    private boolean replaying;

    /** Whether the replayed call was rolled back. */
    private boolean isReplayRolledBack;

    /** The arguments of the replayed call that are parts of the state. */
    private Collection<Object> replayedParts = List.of();

    /**
     * Whether the replayed entry is in the format of older stores, whose hash is computed differently. That format
     * wrote an entry when a call began ({@link RecordType#CALL}); now it is written once the call has
     * {@linkplain RecordType#RETURNED returned}.
     */
    private boolean replaysFirstFormat;

    /** The objects that all commands reuse, so that a call allocates nothing. */
    private final class CommandBuffers {
        private final Arguments arguments = new Arguments();

        /** Finds the arguments that are parts of the state. An entry has their numbers instead of their contents. */
        private final Identities identities = new Identities();

        private final CallDigest digest = new CallDigest();
        private final long seed = ThreadLocalRandom.current().nextLong();
        private final RecordedInputs inputs = new RecordedInputs(seed);
        private final RecordWriter writeCall = to -> arguments.writeTo(to, /* secret= */ null, identities);
        private final LongConsumer noteCall = Journal.this::noteCall;
    }

    /**
     * Creates a journal that rejects calls until it is {@link #open opened}.
     *
     * @param store null if it is never opened, since its calls are {@link OrderedCalls}
     * @param name the name of the object's class in the store
     * @param key the object's key; null if it is the only one of its name
     */
    public Journal(@Nullable Store store, LogIndex index, String name, @Nullable String key, JournaledMethods methods) {
        objectLog = new ObjectLog(store, index, name, key);
        this.index = index;
        this.name = name;
        this.key = key;
        this.methods = methods;
    }

    // ---- recovery, opening and closing

    /**
     * Continues from a recovered state, and replays the calls after it.
     *
     * @param number the object's number in the checkpoint or the journal; 0 if neither has it
     * @param after the position of the checkpoint; 0 for none
     * @param hash the hash in the checkpoint; 0 for none
     * @param types the classes that arguments may have
     * @param objects finds a part of the state by its number; null if there is none
     * @throws ReplayException if a call cannot be replayed; the object is as the previous call left it
     * @throws StoreException if the journal cannot be read
     */
    public ReplayResult resume(
            Object self,
            RecordSource records,
            long number,
            long after,
            long hash,
            StateTypes types,
            LongFunction<@Nullable Object> objects,
            ReplayListener listener) {
        argumentTypes = types;
        if (buffers != null) {
            buffers.arguments.allow(types);
        }
        LoggedObject logged = records.logged();
        objectLog.resume(number, logged, hash);
        if (logged == null) {
            return ReplayResult.NONE;
        }
        if (logged.last() > after && store().failure() == null) {
            // An earlier object with this name in this process may have appended records that are not yet written.
            store().awaitDurable(logged.last());
        }
        ReplayResult result = logged.last() > after
                ? new Replay(this, self, logged, after, types, objects, listener).run(records)
                : ReplayResult.NONE;
        index.recovered(logged);
        return result;
    }

    /**
     * Replays past calls on a past state of the object. The journal is not changed, so a full checkpoint has to follow.
     *
     * @param records passes on the declarations, calls and abort records after that state; it is called more than once
     * @param hashThen the hash in the checkpoint of that state
     * @throws ReplayException if a call cannot be replayed
     */
    public void replay(
            Object self,
            Consumer<RecordReader> records,
            long hashThen,
            StateTypes types,
            LongFunction<@Nullable Object> objects,
            ReplayListener listener) {
        LogIndex past = new LogIndex();
        records.accept(past);
        long hashNow = hash();
        hash(hashThen);
        try {
            for (LoggedObject each : past.all()) {
                records.accept(new Replay(this, self, each, /* checkpointPosition= */ 0, types, objects, listener));
            }
        } finally {
            hash(hashNow);
            replaysFirstFormat = false;
        }
    }

    /** Accepts calls from now on. */
    public void open() {
        replaysFirstFormat = false;
        objectLog.open();
    }

    /** Rejects new calls from now on. A call that is already running continues. */
    public void close(String why) {
        objectLog.close(why);
    }

    /** Returns whether new calls are rejected. Replayed ones never are. */
    boolean isClosed() {
        return objectLog.isClosed();
    }

    // ---- checkpoints

    /** Notes a checkpoint file. The journal before it may be pruned, so the object must be declared again. */
    public void cut() {
        objectLog.cut();
    }

    /**
     * Ensures that the journal has a {@link Declaration}, the record with the object's identity, and returns the
     * object's number.
     */
    public long declared() {
        return objectLog.declared();
    }

    /** Appends a checkpoint, and returns its last position; see {@link ObjectLog#checkpoint}. */
    public long checkpoint(List<Integer> types, List<byte[]> records, boolean ofTransaction) {
        return objectLog.checkpoint(types, records, ofTransaction);
    }

    /** Lets the index drop older records, since no checkpoint file before the position remains. */
    public void forgetBefore(long position) {
        objectLog.forgetBefore(position);
    }

    // ---- new commands, in the order of their steps

    /**
     * Begins a call.
     *
     * @return its time and randomness; null if it is within another call on this object, or is replayed
     * @throws IllegalStateException if the journal rejects calls
     */
    public @Nullable RecordedInputs enter(CurrentCall current, JournaledMethod method) {
        Journal enclosing = current.journal();
        if (enclosing == this) { // Also true of a replay, whose invoker has entered this journal for the thread.
            return null;
        }

        if (!current.isOnStandby(this)) { // A standby replica appends nothing, so its journal need not be open.
            objectLog.checkOpen(method);
        }
        // In a call that several replicas execute, derive the inputs from that call's, so that all get the same.
        RecordedInputs repeated = current.repetitionInputs();
        return repeated == null ? buffers().inputs.renew(Digest.mix(buffers().seed, calls)) : repeated.next();
    }

    /**
     * Returns the time and randomness of the running call. Does not apply to a call that is replayed or executed by
     * replicas.
     */
    public RecordedInputs inputs() {
        return buffers().inputs;
    }

    /** Returns the call object that is kept for reuse; null if there is none. */
    public @Nullable CommandCall outermost() {
        return outermost;
    }

    /** Keeps a call object for reuse. */
    public void outermost(CommandCall call) {
        outermost = call;
    }

    /** Returns the writer for the arguments of the next entry. */
    public StateWriter arguments(JournaledMethod method) {
        return buffers().arguments.begin(method);
    }

    /**
     * Finishes encoding the arguments, and does all other work that can be done before the body runs, so that little
     * can fail afterwards.
     *
     * @throws dev.reknit.StateCaptureException if an argument cannot be saved
     * @throws StoreException if the store has failed
     */
    public void prepare(JournaledMethod method, JournalOwner owner, UndoLog log) {
        CommandBuffers reused = buffers();
        reused.identities.begin(owner, log);
        reused.arguments.end(reused.identities);
        int length = Entry.BYTES + RecordType.SECRET_BYTES + reused.identities.length() + reused.arguments.length();
        if (length > objectLog.maxRecordBytes()) {
            throw new StateCaptureException(
                    "The arguments of " + method + " on " + this + " take " + length
                            + " bytes in the journal; allowed: up to " + objectLog.maxRecordBytes()
                            + ". Enlarge the segments (reknit.store.<name>.segmentBytes), or pass them in several"
                            + " calls",
                    null);
        }
        objectLog.checkWritable(method);
        // An entry refers to its method and classes by index, so a declaration must have introduced all of them.
        int declaredClasses = refreshDeclaredClassCount();
        if (declaredClasses != reused.arguments.classes()) {
            try {
                declare();
            } catch (StoreException unwritten) {
                throw objectLog.notMade(method, unwritten);
            }
        }
    }

    /** Returns the objects reachable from the arguments of the prepared call, except the parts of the state. */
    public List<Object> given() {
        CommandBuffers reused = buffers();
        return reused.identities.without(reused.arguments.objects());
    }

    /** Returns the digest of the call that returned last. */
    public CallDigest lastDigest() {
        return buffers().digest;
    }

    /**
     * Appends the entry of the prepared call, after it has returned and {@linkplain #lastDigest its digest} was
     * computed.
     *
     * @throws StoreException if the entry was not appended; the caller rolls the call back
     */
    public long append(JournaledMethod method, RecordedInputs callInputs) {
        CommandBuffers reused = buffers();
        try {
            LocaleDefaults usedLocaleDefaults = callInputs.localeDefaultsIfAsked();
            // A replay takes the time zone and locales from the last declaration.
            if (usedLocaleDefaults != null && !usedLocaleDefaults.equals(localeDefaults)) {
                localeDefaults = usedLocaleDefaults;
                declare();
            }
            Entry.write(
                    reused.arguments.entry(),
                    number(),
                    method.number(),
                    callInputs,
                    hash(),
                    reused.digest.after(),
                    reused.digest.collections());
            UuidSecret secret = callInputs.secretIfUsed();
            RecordWriter record =
                    secret == null ? reused.writeCall : to -> reused.arguments.writeTo(to, secret, reused.identities);
            return objectLog.append(RecordType.RETURNED, record, reused.noteCall);
        } catch (StoreException unwritten) {
            throw objectLog.notMade(method, unwritten);
        }
    }

    /** Counts an appended entry, and adds its position to the index. */
    private void noteCall(long position) {
        calls++;
        objectLog.logged().called(position);
    }

    /** Adds the last call to the hash. */
    public void keepDone() {
        hash(buffers().digest.after());
    }

    /**
     * Assigns all records so far to the last call, so that {@link #awaitCall} waits for them too. Called after the
     * effects of a command were logged behind its entry, because its replay might differ.
     */
    public void belongsToCall() {
        lastRecordOfCall = last();
    }

    /**
     * Waits until the entry of a call is as durable as its method requires.
     *
     * @throws StoreException if the store fails first
     */
    public void awaitCall(long position, JournaledMethod method) {
        objectLog.awaitCall(Math.max(position, lastRecordOfCall), method);
    }

    /** Appends a record that cancels the one at a position, and returns its own position. */
    public long abort(long target) {
        return objectLog.abort(target);
    }

    /**
     * Appends a declaration with the methods, the locale defaults, and the argument classes that are not yet declared.
     */
    private void declare() {
        CommandBuffers reused = buffers();
        int known = refreshDeclaredClassCount();
        objectLog.declare(
                Declaration.of(number(), /* isAnew= */ known == UNDECLARED, name, key, methods, localeDefaults),
                reused.arguments.describe(Math.max(known, 0)));
        declaredClassCount = reused.arguments.classes();
    }

    /**
     * Returns the number of declared classes. First resets it if a state was saved since the last declaration,
     * because a replay starts after that state and would miss the declaration.
     */
    private int refreshDeclaredClassCount() {
        if (objectLog.takeNeedsMethodDeclaration()) {
            declaredClassCount = UNDECLARED;
        }
        return declaredClassCount;
    }

    private CommandBuffers buffers() {
        CommandBuffers known = buffers;
        if (known == null) {
            known = new CommandBuffers();
            if (argumentTypes != null) {
                known.arguments.allow(argumentTypes);
            }
            buffers = known;
        }
        return known;
    }

    // ---- replayed commands, in the order of their steps

    /** Makes the next call the replay of an entry. {@code parts} are its arguments that belong to the state. */
    public void replayNext(Entry entry, Collection<Object> parts) {
        replaying = true;
        replayedParts = parts;
        replaysFirstFormat = !entry.returned(); // Tests the type of the record, not the outcome of the call.
        isReplayRolledBack = false;
    }

    /** Returns whether the call that is beginning is a replay, and clears the flag. */
    public boolean takeReplaying() {
        boolean wasReplaying = replaying;
        replaying = false;
        return wasReplaying;
    }

    /**
     * Lets the undo log copy those arguments of the replayed call that are parts of the state, as {@link Identities}
     * did for the original call.
     */
    public void reachReplayed(UndoLog log) {
        for (Object each : replayedParts) {
            UndoLog.copyReadElement(each, log);
        }
        replayedParts = List.of();
    }

    /** Returns whether the running call is hashed as in the first format of the journal. */
    public boolean isOfFirstVersion() {
        return replaysFirstFormat;
    }

    /** Notes that the replayed call was rolled back. */
    public void rolledBack() {
        isReplayRolledBack = true;
    }

    /** Returns whether the replayed call was rolled back. */
    public boolean wasRolledBack() {
        return isReplayRolledBack;
    }

    /** Returns whether the application has shut down cleanly after a position. */
    public boolean hasEndedWellAfter(long position) {
        return index.hasEndedWellAfter(position);
    }

    // ---- accessors

    /** Returns the records of the object, whichever way it logs its calls. */
    public ObjectLog log() {
        return objectLog;
    }

    /** Returns the object's number, which is its id in the journal; 0 if it was never declared. */
    public long number() {
        return objectLog.number();
    }

    /** Returns the position of the object's last record; 0 if there is none. */
    public long last() {
        return objectLog.last();
    }

    /** Returns how many calls this instance has appended. */
    public long calls() {
        return calls;
    }

    /** Returns the hash of the calls so far. */
    public long hash() {
        return objectLog.hash();
    }

    /** Sets the hash of the calls so far. */
    public void hash(long now) {
        objectLog.hash(now);
    }

    Store store() {
        return objectLog.store();
    }

    public JournaledMethods methods() {
        return methods;
    }

    /** Names the object for messages: {@code OrderBook "main"}. */
    @Override
    public String toString() {
        return objectLog.toString();
    }
}
