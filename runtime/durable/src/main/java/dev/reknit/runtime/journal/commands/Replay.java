package dev.reknit.runtime.journal.commands;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.CallDecoding;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.RecordSource;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.journal.ReplayListener;
import dev.reknit.runtime.journal.ReplayResult;
import dev.reknit.runtime.journal.records.Declaration;
import dev.reknit.runtime.journal.records.Declaration.DeclaredMethod;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.journal.records.JournaledMethod;
import dev.reknit.runtime.journal.records.LocaleDefaults;
import dev.reknit.runtime.state.TransientLog;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs the logged calls of one object again, in order, without logging them again. Skips those that an abort record has
 * cancelled, and reports those that <i>diverge</i>: their effects have another hash than the original's. A replay can
 * be repeated from the same state with the same result, so a crash during it does no harm.
 *
 * <p>A declaration record supplies the methods and argument classes for the calls after it. Each call, or <i>entry</i>,
 * then takes three steps:
 *
 * <ol>
 *   <li>{@link #checkBefore} compares the {@link Journal}'s running hash with the one that the original started from. A
 *       difference at the first call means that records are missing; a later one is a divergence.
 *   <li>The woven method is invoked with the recorded arguments, time and randomness. {@link Journal#replayNext} tells
 *       its gate to append nothing, and to leave the digest of the call in {@link Journal#lastDigest}.
 *   <li>{@link #compare} checks that digest against the entry.
 * </ol>
 *
 * <p>Older stores have entries of the <i>first format</i>. Such an entry was written before its call ran, so it has no
 * hash of its own effects, and only step 1 of the next entry checks the call.
 *
 * @hidden Internal; not part of the API.
 */
public final class Replay implements RecordReader {
    private final Journal journal;
    private final Object self;
    private final LoggedObject logged;
    private final long checkpointPosition;
    private final ReplayListener listener;
    private final StateTypes types;
    private final LongFunction<@Nullable Object> partsByNumber;
    private CallDecoding decoding;

    /** Maps each method number of the last declaration to the current method that replays its entries. */
    private final List<EntryInvoker> invokers = new ArrayList<>();

    /** The reused buffer for the arguments of an entry. */
    private byte[] bytes = new byte[1024];

    /**
     * Whether a self-contained declaration has been read. The journal has such a declaration between each checkpoint
     * and the next call.
     */
    private boolean isDeclared;

    private long replayedCalls;
    private long divergedCalls;

    /** The methods that have diverged. */
    private final Set<String> divergedMethods = new HashSet<>();

    /** The methods for which a call could be compared only in part. */
    private final Set<JournaledMethod> uncompared = Collections.newSetFromMap(new IdentityHashMap<>(2));

    /** The position of the call that was replayed last; 0 before the first call. */
    private long lastReplayedPosition;

    /** The invoker of the call that was replayed last; null before the first call. */
    private @Nullable EntryInvoker lastInvoker;

    /** The time zone and locales of the original calls; null if they were not recorded. */
    private @Nullable LocaleDefaults localeDefaults;

    /** See {@link Declaration#restoresTransients}. */
    private boolean restoresTransients;

    public Replay(
            Journal journal,
            Object self,
            LoggedObject logged,
            long checkpointPosition,
            StateTypes types,
            LongFunction<@Nullable Object> partsByNumber,
            ReplayListener listener) {
        this.journal = journal;
        this.self = self;
        this.logged = logged;
        this.checkpointPosition = checkpointPosition;
        this.types = types;
        this.partsByNumber = partsByNumber;
        this.decoding = new CallDecoding(types);
        this.listener = listener;
    }

    /**
     * Replays the calls.
     *
     * @throws ReplayException if one cannot be replayed; the object is as the previous call left it
     * @throws StoreException if the journal cannot be read
     */
    public ReplayResult run(RecordSource records) {
        CurrentCall.ofThread().runOutsideOfCall(() -> records.read(checkpointPosition, this));
        return new ReplayResult(replayedCalls, divergedCalls);
    }

    @Override
    public void read(long position, int type, ByteBuffer data) {
        if (position > logged.last()) {
            return;
        }
        JournalRecord record = JournalRecord.read(position, type, data);
        if (record instanceof JournalRecord.Declared declared && declared.object() == logged.number()) {
            applyDeclaration(declared.declaration(), declared.classes());
        } else if (record instanceof JournalRecord.Call call
                && call.object() == logged.number()
                && !logged.isAborted(position)) {
            call(position, Entry.of(call), call.arguments());
        }
    }

    /**
     * Applies a declaration. Its methods replace the methods declared earlier. Its classes either replace the earlier
     * classes, or are added to them.
     */
    private void applyDeclaration(Declaration declaration, byte[] classes) {
        invokers.clear();
        for (DeclaredMethod each : declaration.methods()) {
            invokers.add(EntryInvoker.of(each, journal.methods()));
        }
        localeDefaults = declaration.localeDefaults();
        restoresTransients = declaration.restoresTransients();
        if (declaration.isAnew()) {
            isDeclared = true;
            decoding = new CallDecoding(types);
        }
        decoding.classes(classes);
    }

    /** Replays one entry, or cancels it if it cannot be replayed and the user has allowed that. */
    private void call(long position, Entry entry, ByteBuffer data) {
        checkBefore(position, entry);
        EntryInvoker invoker = invoker(position, entry);
        // The numbers of the arguments that are parts of the state.
        Map<Integer, Long> numbers = isFirstFormat(entry) ? Map.of() : Identities.read(data);
        try {
            Map<Integer, Object> parts = Identities.find(numbers, partsByNumber, position, invoker);
            invoke(
                    position,
                    entry,
                    method(position, invoker),
                    decodeArguments(position, invoker, parts, data),
                    parts.values());
        } catch (ReplayException impossible) {
            if (!listener.isGivenUp(position)) { // Only the user may allow an entry to be discarded.
                throw impossible;
            }
            Throwable cause = impossible.getCause();
            listener.givenUp(position, invoker.called(), cause == null ? impossible : cause);
            journal.abort(position);
            return;
        }
        lastReplayedPosition = position;
        lastInvoker = invoker;
        listener.progress(++replayedCalls);
    }

    private static boolean isFirstFormat(Entry entry) {
        return !entry.returned(); // The call had not returned yet when the entry was written.
    }

    /** Checks that the replay so far has produced the state that the original call started from. */
    private void checkBefore(long position, Entry entry) {
        boolean hashMatches = entry.before() == journal.hash();
        if (!hashMatches
                && isDeclared
                && logged.hasAbortedBetween(Math.max(checkpointPosition, lastReplayedPosition), position)) {
            // The original call ran after a call that was later rolled back by an enclosing call on another object.
            journal.hash(entry.before());
            hashMatches = true;
        }
        boolean isFirstCall = lastReplayedPosition == 0;
        if (isFirstCall && (!isDeclared || !hashMatches)) {
            throw new ReplayException(
                    position,
                    "the first call after the checkpoint",
                    "earlier calls are missing from the journal. Restore the damaged or missing files from a copy",
                    null);
        }
        if (!hashMatches) { // The previous call has left another state than its original did.
            reportDivergence(
                    lastReplayedPosition, lastInvoker == null ? "nothing" : lastInvoker.called(), entry.before());
        }
    }

    /** Reports a divergence, and continues with the original's hash, so that later calls can still be compared. */
    private void reportDivergence(long position, String method, long hash) {
        journal.hash(hash);
        divergedCalls++;
        if (divergedMethods.add(method)) {
            listener.diverged(position, method);
        }
    }

    private EntryInvoker invoker(long position, Entry entry) {
        if (entry.method() >= invokers.size()) {
            throw new ReplayException(
                    position, "method " + entry.method(), "the journal has no earlier declaration of its method", null);
        }
        return invokers.get(entry.method());
    }

    /** Returns the method that replays an entry; throws {@link ReplayException} if the class has none that fits. */
    public static JournaledMethod method(long position, EntryInvoker invoker) {
        JournaledMethod method = invoker.method();
        if (method == null) {
            throw new ReplayException(
                    position,
                    invoker.entry(),
                    "no @Journaled method of the class has this name and version. Add one, which may be"
                            + " private, to replay the old entries",
                    null);
        }
        if (!invoker.lost().isEmpty()) {
            throw new ReplayException(
                    position,
                    invoker.entry(),
                    method + " has no parameter " + String.join(", ", invoker.lost())
                            + ", which the entry has, and another number of parameters. Give the method the next"
                            + " version, @Journaled(version = " + (method.version() + 1)
                            + "), and keep the former method to replay the old entries; it may be private",
                    null);
        }
        return method;
    }

    private @Nullable Object[] decodeArguments(
            long position, EntryInvoker invoker, Map<Integer, Object> parts, ByteBuffer data) {
        int length = data.remaining();
        if (bytes.length < length) {
            bytes = new byte[length * 2];
        }
        data.get(bytes, 0, length);
        try {
            // Map the stored parameters to those that the method has today, and adapt them to its generic types.
            @Nullable Object[] values = decoding.arguments(bytes, 0, length, invoker.stored(), invoker.today(), parts);
            listener.argumentsRead(decoding.loader());
            invoker.generic().convert(values, parts.values());
            return values;
        } catch (StateReadException unreadable) {
            throw new ReplayException(
                    position, invoker.entry(), "its arguments cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    private void invoke(
            long position, Entry entry, JournaledMethod method, @Nullable Object[] values, Collection<Object> parts) {
        CurrentCall current = CurrentCall.ofThread();
        current.enter(journal, entry.inputs(localeDefaults));
        journal.replayNext(entry, parts);
        Throwable thrown = null;
        boolean keptTransients = TransientLog.keep(!restoresTransients);
        try {
            Object _ = method.invoker().invoke(self, values);
        } catch (Throwable failure) {
            thrown = failure;
        } finally {
            var _ = TransientLog.keep(keptTransients);
            current.leave();
        }
        boolean missedGate = journal.takeReplaying(); // The gate clears the flag that replayNext has set.
        if (missedGate) {
            throw new ReplayException(
                    position, method.toString(), "it did not run: the call was intercepted before its body", thrown);
        }
        if (thrown != null) {
            throw failureOfCall(position, entry, method, thrown);
        }
        if (!journal.wasRolledBack()) { // A call that was rolled back leaves nothing to compare.
            compare(position, entry, method);
        }
    }

    /** Compares a replayed call with its entry, and reports a divergence or an incomplete comparison. */
    private void compare(long position, Entry entry, JournaledMethod method) {
        CallDigest digest = journal.lastDigest();
        if (!digest.isAs(entry)) {
            reportDivergence(position, method.toString(), entry.after());
            return;
        }
        if (!isFirstFormat(entry)) {
            journal.hash(entry.after());
        }
        // A method that the runtime has added to the class is deterministic, and needs no warning.
        boolean mayHaveDivergedUnseen = !digest.isComparedWhole(entry) && !method.added();
        if (mayHaveDivergedUnseen && uncompared.add(method)) { // Reports each method once.
            listener.uncompared(position, method.toString());
        }
    }

    /**
     * Creates the exception for a replayed call that threw. For an entry of the first format, later records show that
     * the original call returned, since a failure would have left an abort record.
     */
    private ReplayException failureOfCall(long position, Entry entry, JournaledMethod method, Throwable failure) {
        boolean originalReturned =
                !isFirstFormat(entry) || position < logged.last() || journal.hasEndedWellAfter(position);
        String found = "it throws " + failure
                + (originalReturned
                        ? ", unlike the original call. "
                        : ". Whether the original call did so is not known: it is the last call in a"
                                + " journal of an earlier version. ");
        return new ReplayException(
                position,
                method.toString(),
                found + "Nothing in the store was changed. Fix the cause and restart: every input of the method"
                        + " besides its arguments and the object's state must be unchanged. If it needs a field"
                        + " that is injected after the constructor, use @Checkpointed(recover = Recover.MANUAL)"
                        + " and call Checkpoints.recover(object) when it is set. If the method has changed, keep"
                        + " the former one for its old entries, and give the new one the next version,"
                        + " @Journaled(version = " + (method.version() + 1) + "). "
                        + (originalReturned ? "To discard this call permanently" : "If it threw, or may be lost")
                        + ", start with reknit.store.<name>.skipEntries = " + position,
                failure);
    }
}
