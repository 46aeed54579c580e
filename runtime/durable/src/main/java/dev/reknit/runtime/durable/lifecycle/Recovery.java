package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.OnDivergence;
import dev.reknit.StateRecoveryException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.commit.CallJournal;
import dev.reknit.runtime.durable.context.DataLoss;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.durable.context.ObjectExtension;
import dev.reknit.runtime.durable.context.StoreContext;
import dev.reknit.runtime.durable.format.EncodedRecords;
import dev.reknit.runtime.durable.format.LoggedCheckpoints;
import dev.reknit.runtime.durable.format.ObjectSource;
import dev.reknit.runtime.durable.format.RecoveryRule;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.pack.PackLeases;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.read.ConstructedObjects;
import dev.reknit.runtime.encoding.read.GraphDecoding;
import dev.reknit.runtime.encoding.read.ObjectLoader;
import dev.reknit.runtime.encoding.read.ReadDifferences;
import dev.reknit.runtime.event.CheckpointEvent;
import dev.reknit.runtime.event.RecoveryEvent;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.ReplayException;
import dev.reknit.runtime.journal.ReplayListener;
import dev.reknit.runtime.journal.ReplayResult;
import dev.reknit.runtime.journal.commands.OrderedCalls;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.runtime.store.Stores;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Restores the stored state of an object: the newest intact checkpoint, then the journal records after it. It changes
 * nothing in the store, except to mark the calls that the user chooses to skip, so it can be interrupted and repeated
 * at any point.
 *
 * <p>A recovery has two halves:
 *
 * <ol>
 *   <li>{@link #loadSavedState} selects the base: a chain of checkpoint files, or an image in a pack. It collects the
 *       base and the later redo records and logged checkpoints in {@link #decoding}, which starts afresh at each whole
 *       state. Only then does {@link #fill} change the object, so a damaged file can be passed over for an older one.
 *       A file from a cluster may also carry the calls that followed its state, which {@code fill} runs at once.
 *   <li>{@code replay} executes the commands after {@link #position}. The journal reports on them through the methods
 *       of {@code ReplayListener}.
 * </ol>
 *
 * <p>{@link #run} performs both for a new or reloaded object. A standby replica calls the halves separately: it can
 * {@link #load} a checkpoint in advance, and at a failover it only replays, provided that it {@link #lacksOnlyCalls}. A
 * lease keeps the packs from being deleted while they are read.
 */
public final class Recovery implements ReplayListener {
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int CALLS_PER_CLOCK_READING = 1 << 12;

    /** Tracks and saves the changes of the object afterwards. Commands are replayed by {@code object.journal()}. */
    private final CallJournal callJournal;

    private final ObjectContext object;
    private final Object self;
    private final StoreContext store;
    private final Environment environment;
    private final DataLoss loss;

    // Collected by loadSavedState, before the object is changed.

    /** Whether the store had any data of the object, even if none of it was usable. */
    private boolean foundAny;

    /**
     * Holds the records of the state that is being loaded. Each whole state replaces it: a chain of files that is
     * tried, an image in a pack, or a whole state in the journal.
     */
    private @Nullable GraphDecoding decoding;

    /**
     * The calls that a cluster had logged after the state in the checkpoint file. They belong to that file, so they are
     * dropped if it is passed over, or if the journal has a later state.
     */
    private final List<ReplicatedStore.TimedCall> clusterCalls = new ArrayList<>();

    /** The checkpoint file that the state was loaded from; null if none. */
    private @Nullable StoredCheckpoint loadedFile;

    // Set by fill. The replay starts from these values, and advances position and hash.

    /** Whether the object has received the state of a checkpoint, from a file or from the journal. */
    private boolean isFilled;

    /** The last journal record whose effect is in the restored state. */
    private long position;

    /** The running hash of the commands up to that state. */
    private long hash;

    /** Finds an object of the restored state by its number. */
    private LongFunction<@Nullable Object> partsByNumber = number -> null;

    /** How many calls were recovered from redo records or from {@link #clusterCalls}. */
    private long redoneCalls;

    // Set by the replay.

    /** Whether {@link #run} has replayed commands or cluster calls. */
    private boolean replayed;

    /** Whether added fields of the state or of replayed arguments have got values that the store lacks. */
    private boolean needsSaving;

    /** The total for progress events. */
    private long recordsToReplay;

    private long lastProgressNanos;

    public Recovery(CallJournal callJournal, Object self) {
        this.callJournal = callJournal;
        this.object = callJournal.object();
        this.self = self;
        this.store = object.store();
        this.environment = store.environment();
        this.loss = new DataLoss(object.type(), environment);
    }

    // ---- entry points

    /**
     * Recovers the object, and calls its {@link dev.reknit.AfterRecovery} methods.
     *
     * @throws StateRecoveryException if its state cannot be restored
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be read
     */
    void run() {
        long start = environment.clock().nanoTime();
        // Note what the constructor has left before it is overwritten: its unset transient fields, and its comparators.
        callJournal.constructed(self);
        object.types().constructed(self);
        try {
            ReplayResult result = loadAndReplay();
            replayed = result.entries() > 0 || !clusterCalls.isEmpty();
            // If nothing was restored, the state is still the constructor's, and awaits its first save.
            if (!isFilled && result.entries() == 0) {
                callJournal.unsaved().baseline().constructed();
            }
            if (foundAny) {
                loss.settle(self, isFilled ? Objects.requireNonNull(decoding).loader() : null);
            }
            reportDone(loadedFile, result, environment.clock().nanoTime() - start);
        } catch (ReplayException | StateReadException e) {
            throw new StateRecoveryException(
                    object + " in store " + store + " cannot be recovered: " + e.getMessage(), e);
        }
    }

    /**
     * Loads the checkpoint and replays the journal. A replay creates objects without decoding them, so their classes
     * are checked afterwards.
     */
    private ReplayResult loadAndReplay() {
        try (PackLeases.Lease lease = store.contents().leases().acquire()) {
            ObjectSource source = source(lease);
            loadedFile = loadSavedState(source);
            ReplayResult result = replayFrom(source);
            if (result.entries() > 0) {
                object.types().checkWoven(self, /* failure= */ null);
            }
            return result;
        } catch (ReplayException | StateReadException | StateRecoveryException | LinkageError failure) {
            // If a class that is no longer woven is the cause, throw an exception that says so instead.
            object.types().checkWoven(self, failure);
            throw failure;
        }
    }

    /** Performs the first half of a recovery: loads the newest checkpoint into the object. */
    public void load() {
        try (PackLeases.Lease lease = store.contents().leases().acquire()) {
            loadedFile = loadSavedState(source(lease));
        }
    }

    /**
     * Performs the second half of a recovery: replays the calls that the object lacks. May be repeated if the journal
     * has been truncated since.
     */
    public ReplayResult replay() {
        try (PackLeases.Lease lease = store.contents().leases().acquire()) {
            ObjectSource source = source(lease);
            if (isCompactedAway(source)) {
                throw new StoreException(
                        "The calls on " + object + " were compacted while they were read. Try again.", null);
            }
            return replayFrom(source);
        }
    }

    /**
     * Returns whether the store holds only commands after the object's loaded state: no newer file, pack or logged
     * checkpoint, and no abort record that cancels a call within that state ({@code isTrueAt}).
     */
    public boolean lacksOnlyCalls() {
        try (PackLeases.Lease lease = store.contents().leases().acquire()) {
            ObjectSource source = source(lease);
            LoggedObject logged = source.logged();
            StoredCheckpoint newestFile =
                    source.files().isEmpty() ? null : source.files().get(0);
            return Objects.equals(loadedFile, newestFile)
                    && !isCompactedAway(source)
                    && (logged == null || (logged.lastCheckpoint() <= position && logged.isTrueAt(position)));
        }
    }

    /** Returns whether a compaction has merged records after the loaded state into a pack. */
    private boolean isCompactedAway(ObjectSource source) {
        PackedObject packed = source.packed();
        return packed != null && packed.floor() > position;
    }

    private ObjectSource source(PackLeases.Lease lease) {
        return store.contents().source(object.identity(), lease.packs());
    }

    /** Returns whether the store had any data of the object. */
    boolean foundAny() {
        return foundAny;
    }

    /** Returns whether commands were replayed. */
    boolean hasReplayed() {
        return replayed;
    }

    /** Returns whether added fields have got values that have to be saved, also in replayed arguments. */
    boolean needsSaving() {
        return needsSaving;
    }

    // ---- loading the saved state

    /** Loads the newest saved state into the object. Returns the checkpoint file that the state builds on, or null. */
    private @Nullable StoredCheckpoint loadSavedState(ObjectSource source) {
        foundAny = !source.files().isEmpty() || source.packed() != null || source.logged() != null;
        RecoveryRule.Base base = decodeBase(source);
        // Add the states that the journal has after the base, then write the result into the object.
        LoggedCheckpoints newer = readLog(source, base);
        if (base.hasState() || newer.isAny()) {
            long newestBase = Math.max(base.position(), newer.wholePosition());
            for (ObjectExtension each : object.extensions()) {
                each.recovering(Objects.requireNonNull(decoding), newestBase, newer.position());
            }
            fill(newer, base.file(), base.root(), base.hash());
        }
        return base.file();
    }

    /** Selects the base, and decodes it if it has a state. */
    private RecoveryRule.Base decodeBase(ObjectSource source) {
        // Each chain of files is tested by decoding it, so a selected chain is decoded already.
        RecoveryRule.Base base = source.base(chain -> decodeFiles(source, chain));
        if (!source.isRecoverableFrom(base)) {
            throw new StateRecoveryException(
                    object + " in store " + store + " cannot be recovered: it has no readable checkpoint ("
                            + source.files().size()
                            + " were found), and the journal does not reach back to its creation. Run \"reknit"
                            + " verify\"; restore the damaged or missing files from a copy, or reset the object"
                            + " with \"reknit repair\"",
                    null);
        }
        PackedObject.Image image = base.image();
        if (base.file() != null) {
            callJournal
                    .unsaved()
                    .volume()
                    .stateBytes(base.files().get(0).snapshot().bytes());
        } else {
            clusterCalls.clear(); // Any calls came from a file that was passed over.
        }
        if (image != null) {
            restartDecoding();
            image.forEach(this::decode);
            callJournal.unsaved().volume().stateBytes(image.bytes());
        }
        return base;
    }

    /** Decodes a chain of checkpoint files. If a file is damaged, reports the damage and returns false. */
    private boolean decodeFiles(ObjectSource source, List<StoredCheckpoint> chain) {
        clusterCalls.clear();
        restartDecoding();
        for (StoredCheckpoint each : chain) {
            try {
                source.read(each, this::decodeFromFile);
            } catch (StoreCorruptException damaged) {
                environment.publish(new CheckpointEvent.Damaged(
                        store.toString(), chain.getLast().number(), each.number(), damaged));
                return false;
            }
        }
        return true;
    }

    private void decodeFromFile(int type, byte[] record) {
        if (type == EncodedRecords.CLUSTER_CALL) {
            long millis = ByteBuffer.wrap(record).getLong();
            clusterCalls.add(new ReplicatedStore.TimedCall(
                    /* index= */ 0, millis, Arrays.copyOfRange(record, Long.BYTES, record.length)));
        } else {
            decode(type, record);
        }
    }

    private void restartDecoding() {
        decoding = new GraphDecoding(object.types());
    }

    private void decode(int type, byte[] record) {
        Objects.requireNonNull(decoding).record(type, record);
    }

    private LoggedCheckpoints readLog(ObjectSource source, RecoveryRule.Base base) {
        LoggedCheckpoints newer = new LoggedCheckpoints(source.logged(), base, this::restartDecoding, this::decode);
        newer.read(source, store.storage());
        checkNoGap(newer);
        return newer;
    }

    /** Throws if a journal record builds on a lost state, unless the user has chosen to skip that record. */
    private void checkNoGap(LoggedCheckpoints newer) {
        if (newer.gap() != 0 && !isGivenUp(newer.gap())) {
            throw new StateReadException("the commit at position " + newer.gap()
                    + " builds on a checkpoint that is damaged or missing. Find the file with \"reknit"
                    + " verify\", and restore it from a backup. To continue from the older state and lose"
                    + " the later changes, start with reknit.store.<name>.skipEntries = " + newer.gap());
        }
    }

    /**
     * Writes the decoded state into the object, reports what does not fit its classes, and notes where the replay
     * begins. The root and hash of the base apply only if the journal had no newer state.
     */
    private void fill(LoggedCheckpoints newer, @Nullable StoredCheckpoint file, long baseRoot, long baseHash) {
        GraphDecoding decoding = Objects.requireNonNull(this.decoding);
        try {
            decoding.fill(self, newer.isAny() ? newer.root() : baseRoot);
        } catch (RuntimeException failure) {
            loss.check(decoding.loader(), failure); // A constructor may have rejected the null of a renamed component.
            throw failure;
        }
        checkLosses(decoding.loader());
        partsByNumber = decoding::find;
        for (ObjectExtension each : object.extensions()) {
            each.decoded(decoding);
        }
        checkAgainstClasses(decoding);
        // Note where the replay begins.
        position = newer.position();
        isFilled = true;
        hash = newer.isAny() ? newer.hash() : baseHash;
        redoneCalls = newer.calls();
        // The size of the journal since the base, relative to that of the state, decides when a checkpoint is due.
        callJournal.unsaved().volume().add(newer.calls(), newer.bytes());
        callJournal.unsaved().volume().setImageBytes(newer.wholeBytes());
        if (clusterCalls.isEmpty()) {
            resumeIncrementalSaves(decoding, newer, file);
        } else {
            replayClusterCalls(newer); // The next save has the whole state.
        }
    }

    /** Lets the next save build on the loaded state, if that is possible. */
    private void resumeIncrementalSaves(
            GraphDecoding decoding, LoggedCheckpoints newer, @Nullable StoredCheckpoint file) {
        // Gives the table the stored part numbers, unless a class has changed.
        boolean keepsNumbers = decoding.know(callJournal.unsaved().table());
        if (keepsNumbers && canBuildOn(newer, file)) {
            callJournal.resume(decoding, file, position, /* inJournal= */ newer.isAny() || file == null);
        }
    }

    /** Returns whether later changes may refer to the loaded state as their base. */
    private boolean canBuildOn(LoggedCheckpoints newer, @Nullable StoredCheckpoint file) {
        return newer.gap() == 0 && position > 0 && (file == null || !file.isUnderFormerName());
    }

    /**
     * Replays the calls that a cluster had logged after the checkpoint, unless a later state exists. No increment may
     * build on a checkpoint with such calls, so any later state is complete and includes them.
     */
    private void replayClusterCalls(LoggedCheckpoints newer) {
        if (newer.isAny()) {
            clusterCalls.clear();
            return;
        }
        OrderedCalls ordered = new OrderedCalls(object.journal(), object.types(), (call, method, memory) -> {
            throw new IllegalStateException(method + " cannot be sent during recovery");
        });
        clusterCalls.forEach(each -> ordered.run(self, each.call(), each.millis(), arguments -> {}));
        redoneCalls += clusterCalls.size();
    }

    // ---- reports

    /** Reports or rejects the saved data that does not fit the current classes. */
    private void checkAgainstClasses(GraphDecoding decoding) {
        reportUnknownFields(decoding.unknownFields());
        ConstructedObjects finals = decoding.loader().finals();
        for (Field each : finals.discarded()) {
            reportOnce(StoreCode.RECOVERY_FINAL_OBJECT_REPLACED, each);
        }
        List<Field> statics = finals.overwrittenStatics();
        if (!statics.isEmpty() && !finals.areDeclaredData()) {
            throw new StateReadException(
                    "The saved state overwrites the object in the static field "
                            + ConstructedObjects.names(statics)
                            + ", which a final field refers to. Mark that final field"
                            + " @Ephemeral if the object is a service. If it is data, set @Checkpointed(recoverFinals = true).");
        }
        List<Field> changed = finals.areDeclaredData() ? List.of() : finals.changed();
        if (!changed.isEmpty()) {
            throw new StateReadException("The constructor gives the final field " + ConstructedObjects.names(changed)
                    + " another value than the saved one. Mark the field @Ephemeral if it is a setting, which gets the"
                    + " new value. If it is data, which keeps the saved one, set @Checkpointed(recoverFinals = true).");
        }
        for (Field each : statics) {
            reportOnce(StoreCode.RECOVERY_STATIC_OVERWRITTEN, each);
        }
    }

    /** Rejects a read that has left stored data behind, and reports the dropped entries if the user accepts that. */
    private void checkLosses(ObjectLoader loader) {
        loss.check(loader, /* failure= */ null);
        needsSaving |= loader.needsSaving || ReadDifferences.hasChangedClasses(loader);
        if (!loader.collapsed.isEmpty()) {
            store.report(StoreCode.RECOVERY_ENTRIES_DROPPED, object, String.join(", ", loader.collapsed));
        }
    }

    private void reportOnce(StoreCode code, Field field) {
        if (store.isFirst(List.of(code, field))) {
            store.report(code, object, ConstructedObjects.names(List.of(field)));
        }
    }

    private void reportUnknownFields(List<String> fields) {
        if (fields.isEmpty()) {
            return;
        }
        // A shared store recovers an object again at each reload, so it reports the fields only once.
        if (!store.isOfOneObject() || store.isFirst(List.of(RecoveryEvent.UnknownFields.class, Set.copyOf(fields)))) {
            environment.publish(
                    new RecoveryEvent.UnknownFields(object.toString(), store.toString(), String.join(", ", fields)));
        }
    }

    private void reportDone(@Nullable StoredCheckpoint from, ReplayResult result, long nanos) {
        if (!isFilled && result.entries() == 0) {
            return;
        }
        object.store().meters().recovered(nanos);
        // A load by key is routine, and may happen for every request, so it gets no event. Nor do the objects in which
        // Reknit stores the runs of workflows.
        boolean isRoutine = object.isObtainedByKey()
                || Activation.isMovable(object.identity())
                || object.identity().name().startsWith("reknit.runs");
        if (!isRoutine && environment.wants(RecoveryEvent.Done.class)) {
            environment.publish(new RecoveryEvent.Done(
                    object.toString(),
                    store.toString(),
                    from == null ? 0 : from.snapshot().number(),
                    redoneCalls + result.entries(),
                    result.diverged(),
                    nanos));
        }
    }

    // ---- the replay, and its callbacks

    private ReplayResult replayFrom(ObjectSource source) {
        lastProgressNanos = environment.clock().nanoTime();
        LoggedObject logged = source.logged();
        PackedObject packed = source.packed();
        recordsToReplay = (logged == null ? 0 : logged.entries())
                + (packed == null ? 0 : packed.records().size());
        ReplayResult result = object.journal()
                .resume(self, source, source.number(), position, hash, object.types(), partsByNumber, this);
        position = Math.max(position, object.log().last());
        hash = object.journal().hash();
        return result;
    }

    @Override
    public void progress(long done) {
        if (done % CALLS_PER_CLOCK_READING != 0) {
            return;
        }
        long now = environment.clock().nanoTime();
        if (now - lastProgressNanos >= PROGRESS_INTERVAL_NANOS) {
            lastProgressNanos = now;
            environment.publish(new RecoveryEvent.GoesOn(object.toString(), store.toString(), done, recordsToReplay));
        }
    }

    @Override
    public void argumentsRead(ObjectLoader loader) {
        checkLosses(loader);
    }

    @Override
    public void diverged(long position, String method) {
        environment.publish(new RecoveryEvent.Diverged(object.toString(), store.toString(), position, method));
        if (object.type().onDivergence() == OnDivergence.REFUSE) {
            throw new StateRecoveryException(
                    object + " in store " + store + " is not recovered, since " + method + ", at position " + position
                            + " of the journal, diverged from the original call, or was followed by a change that"
                            + " is not in the journal. Nothing in the store was changed. Restore the inputs that"
                            + " the method reads besides its arguments and the object's state, and restart. If the"
                            + " classes were changed, start the former version once and shut it down cleanly. Or"
                            + " accept the new behaviour with @Checkpointed(onDivergence = OnDivergence.LOG)",
                    null);
        }
    }

    @Override
    public void uncompared(long position, String method) {
        reportUncompared(object, position, method);
    }

    /** Reports, once for each method and store, that a replayed call could not be compared with the original. */
    public static void reportUncompared(ObjectContext object, long position, String method) {
        StoreContext store = object.store();
        if (store.isFirst("uncompared calls of " + method)) {
            store.environment()
                    .publish(new RecoveryEvent.Uncompared(object.toString(), store.toString(), position, method));
        }
    }

    /** Returns whether the user has chosen to skip a record, with the property {@code skipEntries}. */
    @Override
    public boolean isGivenUp(long position) {
        return Stores.of(environment)
                .givenUp(object.type().store(), object.type().type().getClassLoader())
                .contains(position);
    }

    @Override
    public void givenUp(long position, String method, Throwable failure) {
        environment.publish(new RecoveryEvent.GaveUp(object.toString(), store.toString(), position, method, failure));
    }
}
