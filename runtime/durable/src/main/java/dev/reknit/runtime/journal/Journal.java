package dev.reknit.runtime.journal;

import dev.reknit.StateCaptureException;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.journal.commands.Arguments;
import dev.reknit.runtime.journal.commands.CommandCall;
import dev.reknit.runtime.journal.commands.CurrentCall;
import dev.reknit.runtime.journal.commands.Done;
import dev.reknit.runtime.journal.commands.Entry;
import dev.reknit.runtime.journal.commands.RecordedInputs;
import dev.reknit.runtime.journal.commands.Replay;
import dev.reknit.runtime.journal.commands.UuidSecret;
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
 * Command logging for one durable object, on top of its {@link ObjectLog}. Its fields belong to whoever holds the object's lock, so that calls are
 * written in the order in which they are made.
 *
 * <p>The <i>hash</i> stands for what the calls did: of each it mixes in what the undo log had of its changes, what it wrote, and its outcome. Each entry
 * bears the hash of all before it, so that running them again tells whether they did the same.
 *
 * @hidden Internal; not part of the API.
 */
public final class Journal {
    private final ObjectLog log;

    private final LogIndex index;
    private final String name;
    private final @Nullable String key;
    private final JournaledMethods methods;

    /** Null until the first command: an object that logs effects needs none of it. */
    private @Nullable CommandBuffers buffers;

    /** The classes that arguments may have; null until the object is recovered. */
    private @Nullable StateTypes argumentTypes;

    private long calls;

    /** The last record that {@linkplain #belongsToCall belongs to a call}. Read by callers without the lock; a later one only has them wait longer. */
    private volatile long behindCall;

    /** The last call that was within no other scope, to be used again. */
    private @Nullable CommandCall outermost;

    /** How many classes the log knows by the last declaration; -1 if there has to be one before the next entry. */
    private int declared = -1;

    /** As the last declaration has it; null until a call has asked where it is. */
    private @Nullable Region region;

    /** Whether the next call on this thread is one that is run again; and what became of it. */
    private boolean replaying;

    private boolean takenBack;

    /** The objects of the state that it is given. */
    private Collection<Object> replayedParts = List.of();

    /** Whether the entry that is run again is of {@link RecordType#CALL}, which has another hash. */
    private boolean ofFirstVersion;

    /** The objects that all commands reuse, so that a call allocates nothing. */
    private final class CommandBuffers {
        private final Arguments arguments = new Arguments();
        private final Identities identities = new Identities();
        private final Done done = new Done();
        private final long seed = ThreadLocalRandom.current().nextLong();
        private final RecordedInputs inputs = new RecordedInputs(seed);
        private final RecordWriter writeCall = to -> arguments.writeTo(to, null, identities);
        private final LongConsumer noteCall = Journal.this::noteCall;
    }

    /**
     * Creates a journal that refuses calls until it is {@link #open opened}.
     *
     * @param store null if it is never opened, since its calls are {@link OrderedCalls}
     * @param name what objects of the class are called in the store
     * @param key what tells the object from the others of its name; null if it is the only one
     */
    public Journal(@Nullable Store store, LogIndex index, String name, @Nullable String key, JournaledMethods methods) {
        this.log = new ObjectLog(store, index, name, key);
        this.index = index;
        this.name = name;
        this.key = key;
        this.methods = methods;
    }

    /** Returns the records of the object, whichever way it logs its calls. */
    public ObjectLog log() {
        return log;
    }

    // ---- for the object's keeper

    /** Its number in the log; 0 if it was never declared. */
    public long number() {
        return log.number();
    }

    /** The position of its last record; 0 if it has none. */
    public long last() {
        return log.last();
    }

    /** The caller of the last call is to wait for the records behind its entry, too. */
    public void belongsToCall() {
        behindCall = last();
    }

    /** The hash of what the calls did. */
    public long hash() {
        return log.hash();
    }

    /** How many calls were written since it was created. */
    public long calls() {
        return calls;
    }

    /**
     * Takes over that the state is that of a checkpoint, or of an object that has none, and runs the calls after it again.
     *
     * @param number of the object as the checkpoint has it, and the log if there is anything of it; 0 for none
     * @param after the position of the checkpoint; 0 for none
     * @param hash as the checkpoint has it; 0 for none
     * @param types the classes that arguments may be of
     * @param objects finds an object of the state by its number; null if that is not there
     * @throws ReplayException if a call cannot be run again; the object is as the one before left it
     * @throws StoreException if the log cannot be read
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
        LoggedObject there = records.logged();
        log.resume(number, there, hash);
        if (there == null) {
            return ReplayResult.NONE;
        }
        if (there.last() > after && store().failure() == null) {
            store().awaitDurable(there.last()); // Another object with this name may have lived in this process.
        }
        ReplayResult result = there.last() > after
                ? new Replay(this, self, there, after, types, objects, listener).run(records)
                : ReplayResult.NONE;
        index.recovered(there);
        return result;
    }

    /**
     * The same, with the records of the log alone.
     *
     * @deprecated misses the records in packs; pass a {@link RecordSource}
     */
    @Deprecated
    public ReplayResult resume(
            Object self,
            long number,
            long after,
            long hash,
            StateTypes types,
            LongFunction<@Nullable Object> objects,
            ReplayListener listener) {
        LoggedObject there = index.find(number);
        RecordSource inLog = new RecordSource() {
            @Override
            public @Nullable LoggedObject logged() {
                return there;
            }

            @Override
            public void read(long position, RecordReader reader) {
                if (there != null && there.last() > position) {
                    index.read(store(), there, there.firstAfter(position), reader);
                }
            }
        };
        return resume(self, inLog, number, after, hash, types, objects, listener);
    }

    /**
     * Runs calls of the object's past again, on the state that they met. The journal stays as it is, so a whole checkpoint has to follow.
     *
     * @param records gives the declarations, calls and marks that follow that state, each time it is asked
     * @param hashThen as the checkpoint of that state has it
     * @throws ReplayException if a call cannot be run again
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
                records.accept(new Replay(this, self, each, 0, types, objects, listener));
            }
        } finally {
            hash(hashNow);
            ofFirstVersion = false;
        }
    }

    /** Lets calls be written from now on. */
    public void open() {
        ofFirstVersion = false;
        log.open();
    }

    /** Refuses calls from now on; one that is under way goes on. */
    public void close(String why) {
        log.close(why);
    }

    /** Whether calls are refused; those that are run again are not. */
    boolean isClosed() {
        return log.isClosed();
    }

    /** A checkpoint is taken: what comes after it has to be understood without what comes before. */
    public void cut() {
        log.cut();
    }

    /** Its number in the log, where it is declared if it was not yet. */
    public long declared() {
        return log.declared();
    }

    /**
     * Appends a checkpoint of the object, which was {@link #declared}, and cuts.
     *
     * @param types of its records
     * @param records what is in each; cut where a record of the log cannot be so long
     * @param ofUnit whether it counts only if an atomic unit is kept
     * @return its position
     * @throws StoreException if it cannot be written
     */
    public long checkpoint(List<Integer> types, List<byte[]> records, boolean ofUnit) {
        return log.checkpoint(types, records, ofUnit);
    }

    /** A position from which on there may be records of it that the index does not have yet; 0 if there are none up to what the store knows to be safe. */
    public long unsettledFrom() {
        return log.unsettledFrom();
    }

    /** No checkpoint is left from before a position. */
    public void forgetBefore(long position) {
        log.forgetBefore(position);
    }

    // ---- for calls

    /**
     * A call begins.
     *
     * @return the moment of it; null if it is a part of another
     * @throws IllegalStateException if it may not be made here or now
     */
    public @Nullable RecordedInputs enter(CurrentCall current, JournaledMethod method) {
        Journal around = current.journal();
        if (around == this) {
            return null;
        }

        if (!current.isFollowedBy(this)) {
            log.checkOpen(method);
        }
        RecordedInputs shared = current.shared();
        return shared == null ? buffers().inputs.renew(Digest.mix(buffers().seed, calls)) : shared.next();
    }

    /** Of the call that goes on, unless it is made again or by replicas. */
    public RecordedInputs inputs() {
        return buffers().inputs;
    }

    public @Nullable CommandCall outermost() {
        return outermost;
    }

    public void outermost(CommandCall call) {
        outermost = call;
    }

    /** Whether the call that begins is one that is run again; asked once for each. */
    public boolean takeReplaying() {
        boolean is = replaying;
        replaying = false;
        return is;
    }

    /** Gives that call the objects of the state among its arguments, as {@link Identities} did at first. */
    public void reachReplayed(UndoLog log) {
        for (Object each : replayedParts) {
            UndoLog.reachElement(each, log);
        }
        replayedParts = List.of();
    }

    public void replayNext(Entry entry, Collection<Object> parts) {
        replaying = true;
        replayedParts = parts;
        ofFirstVersion = !entry.returned();
        takenBack = false;
    }

    /** Whether a run of the program ended in good order behind a position. */
    public boolean hasEndedWellAfter(long position) {
        return index.hasEndedWellAfter(position);
    }

    /** Whether the hash of the call is that of the first version of the log. */
    public boolean isOfFirstVersion() {
        return ofFirstVersion;
    }

    /** Whether what the call that was run again had changed was taken back. */
    public boolean wasTakenBack() {
        return takenBack;
    }

    public void takenBack() {
        takenBack = true;
    }

    /** Takes the arguments of the next entry. */
    public StateWriter arguments(JournaledMethod method) {
        return buffers().arguments.begin(method);
    }

    /**
     * The arguments of a call were taken: does what can be done before its body runs, so that little can fail behind it.
     *
     * @throws dev.reknit.StateCaptureException if an argument cannot be saved
     * @throws StoreException if the store has ended
     */
    public void prepare(JournaledMethod method, JournalOwner owner, UndoLog log) {
        CommandBuffers call = buffers();
        call.identities.begin(owner, log);
        call.arguments.end(call.identities);
        int length = Entry.BYTES + RecordType.SECRET_BYTES + call.identities.length() + call.arguments.length();
        if (length > this.log.maxRecordBytes()) {
            throw new StateCaptureException(
                    "The arguments of " + method + " on " + this + " take " + length
                            + " bytes in the journal; allowed: up to " + this.log.maxRecordBytes()
                            + ". Enlarge the segments (reknit.store.<name>.segmentBytes), or pass them in several"
                            + " calls",
                    null);
        }
        this.log.checkWritable(method);
        if (declaredClasses() != call.arguments.classes()) {
            try {
                declare();
            } catch (StoreException unwritten) {
                throw this.log.notMade(method, unwritten);
            }
        }
    }

    /**
     * Appends the entry of a call that was prepared, has returned, and is the {@linkplain #lastDone last that was done}.
     *
     * @throws StoreException if it cannot be written; it is not there then, and the call is to be taken back
     */
    public long append(JournaledMethod method, RecordedInputs moment) {
        CommandBuffers call = buffers();
        try {
            Region asked = moment.regionIfAsked();
            if (asked != null && !asked.equals(region)) {
                region = asked;
                declare();
            }
            Entry.write(
                    call.arguments.entry(),
                    number(),
                    method.number(),
                    moment,
                    hash(),
                    call.done.after(),
                    call.done.collections());
            UuidSecret secret = moment.secretIfUsed();
            RecordWriter record =
                    secret == null ? call.writeCall : to -> call.arguments.writeTo(to, secret, call.identities);
            return log.append(RecordType.RETURNED, record, call.noteCall);
        } catch (StoreException unwritten) {
            throw log.notMade(method, unwritten);
        }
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

    private void noteCall(long position) {
        calls++;
        log.logged().called(position);
    }

    /** The same failure, of which something more is said. */
    public static StoreException told(String what, StoreException why) {
        return ObjectLog.withContext(what, why);
    }

    /**
     * Returns when the entry of a call is as safe as its method wants it.
     *
     * @throws StoreException if that will never be
     */
    public void awaitCall(long position, JournaledMethod method) {
        log.awaitCall(Math.max(position, behindCall), method);
    }

    /** The objects that the call which was prepared last was given, but for those of the state. */
    public List<Object> given() {
        CommandBuffers call = buffers();
        return call.identities.without(call.arguments.objects());
    }

    private void declare() {
        CommandBuffers call = buffers();
        int known = declaredClasses();
        log.declare(
                Declaration.of(number(), known < 0, name, key, methods, region),
                call.arguments.describe(Math.max(known, 0)));
        declared = call.arguments.classes();
    }

    private int declaredClasses() {
        if (log.takeCut()) {
            declared = -1;
        }
        return declared;
    }

    /** Appends the mark that a call did not happen, or that a checkpoint has what did not; the position of the mark. */
    public long abort(long entry) {
        return log.abort(entry);
    }

    public void hash(long now) {
        log.hash(now);
    }

    /** What the last call did is now part of the state. */
    public void keepDone() {
        hash(buffers().done.after());
    }

    /** What the call did that returned last. */
    public Done lastDone() {
        return buffers().done;
    }

    Store store() {
        return log.store();
    }

    public JournaledMethods methods() {
        return methods;
    }

    /** The object, for messages: {@code OrderBook "main"}. */
    @Override
    public String toString() {
        return log.toString();
    }
}
