package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.durable.pack.PackFinder;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.records.CommitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A store's history relative to one point in time: the states of its objects at that time, and the
 * transactions since. The files may come from several locations whose journals follow each other, such as backups and
 * the store itself. Reads the journal once, and keeps only positions. Not thread-safe.
 *
 * <p>The timeline starts from the packs of the backup before that time, or else from the packs of the store. Pack
 * entries are read on demand, so objects that are only in packs take no memory.
 *
 * <p>Rolling an object back also rolls back the <i>partners</i> of its later transactions; see {@link PartnerSearch}.
 *
 * <p>A timeline is used in three steps:
 *
 * <ol>
 *   <li>The constructor builds a {@link HistoryIndex} of the objects, and converts the point in time to the position
 *       {@link #last()}.
 *   <li>{@link #of(Identity)} or {@link #withPartners} returns a {@link Recipe}, which says which files and records
 *       make up a state, or that the state is unknown because some are missing.
 *   <li>{@link #load} reads the data of a batch of recipes.
 * </ol>
 *
 * <p>The <i>moment</i> is the point in time, given as a time or as a journal position. The <i>log</i> is the journal.
 * Its beginning may be <i>pruned</i>, in which case files and packs have to supply the older states.
 */
public final class Timeline {
    /** The stored size of the states that a caller should {@link #load} at once. */
    public static final long BATCH_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** Stands for a time that excludes no pack entry. */
    private static final Instant ANY_TIME = Instant.MAX;

    private final List<Store> stores;
    private final Moment moment;

    /** The files of the backup before the moment, all of which belong to the moment; empty if no backup is read. */
    private final Set<String> backupFiles;

    /** The last position of that backup. Records up to it precede the moment, whatever their timestamps. */
    private final long backupEnd;

    private final JoinedJournal journal;
    private final HistoryIndex index;
    private final BasePacks packs;

    /** The journal is complete from this position on. */
    private final long logFrom;

    /**
     * The last position that belongs to the moment. For a time, the constructor lowers it to just before the first
     * record with a later timestamp.
     */
    private long last;

    /** The position of the first record that has a timestamp. */
    private long firstTimedPosition = Long.MAX_VALUE;

    /**
     * Reads the files.
     *
     * @param stores the oldest first
     * @param backupFiles the names of the files of the backup before the moment; empty if no backup is read
     * @param backupEnd the last position of that backup
     */
    public Timeline(List<Store> stores, Moment moment, Set<String> backupFiles, long backupEnd) {
        this(stores, moment, backupFiles, backupEnd, /* only= */ null);
    }

    /** As the other constructor. If {@code only} is not null, only that object is indexed, which saves memory. */
    public Timeline(
            List<Store> stores, Moment moment, Set<String> backupFiles, long backupEnd, @Nullable Identity only) {
        this(stores, moment, backupFiles, backupEnd, only, Long.MAX_VALUE);
    }

    /** As the other constructors. The records after {@code limit} are of a later history than the point in time. */
    Timeline(
            List<Store> stores,
            Moment moment,
            Set<String> backupFiles,
            long backupEnd,
            @Nullable Identity only,
            long limit) {
        this(stores, moment, backupFiles, backupEnd, only, limit, new HistoryIndex(only, /* isOfPresent= */ false));
    }

    /** Returns the timeline for the latest states. It omits the objects that were removed before the packs. */
    public static Timeline ofPresent(Store store) {
        Moment latest = new Moment(ANY_TIME, Long.MAX_VALUE);
        HistoryIndex index = new HistoryIndex(/* only= */ null, /* isOfPresent= */ true);
        return new Timeline(List.of(store), latest, Set.of(), 0, /* only= */ null, Long.MAX_VALUE, index);
    }

    private Timeline(
            List<Store> stores,
            Moment moment,
            Set<String> backupFiles,
            long backupEnd,
            @Nullable Identity only,
            long limit,
            HistoryIndex index) {
        this.stores = stores;
        this.moment = moment;
        this.backupFiles = backupFiles;
        this.backupEnd = backupEnd;
        this.journal = new JoinedJournal(stores);
        this.index = index;
        this.last =
                Math.min(Math.min(moment.position(), limit), stores.getLast().durable());
        // Index the files, and select the packs to start from.
        PackFinder finder = new PackFinder(stores.get(0));
        stores.forEach(store -> store.snapshots().forEach(each -> index.noteFile(store, each, finder, backupFiles)));
        this.packs = new BasePacks(stores.get(0), finder);
        // Records that are destroyed, but that the packs replace, count as pruned, together with those before them.
        this.logFrom = Math.max(stores.get(0).first(), lastLostUpTo(packs.position()) + 1);
        packs.names().forEach((number, identity) -> index.register(identity, number));
        long numberOfOnly = only == null ? 0 : packs.numberOf(only);
        if (only != null && numberOfOnly != 0) {
            index.register(only, numberOfOnly);
        }
        // Index the journal, and find the last position of the moment.
        journal.readEncoded(0, (position, type, data) -> {
            int bytes = data.remaining();
            JournalRecord record = JournalRecord.read(position, type, data);
            // The journal announces each pack, so the finder learns which ones are missing, and BasePacks asks it
            // later. Records after the backup say nothing about the backup's packs.
            if (backupFiles.isEmpty() || position <= backupEnd) {
                finder.read(record);
            }
            index.note(record, bytes, packs);
            noteTime(position, CheckpointStamp.millisOf(record));
            if (record instanceof JournalRecord.Erasure erasure) {
                // The tombstone precedes this record, and has been erased.
                erasure.tombstones().values().forEach(each -> endBeforeIfLater(each, erasure.deletedMillis()));
            }
        });
        index.assignUnnamed(packs);
    }

    /**
     * Ends the point in time before the first record with a later timestamp. Calls are logged in the order in which
     * they returned, but their timestamps show when they began.
     */
    private void noteTime(long position, long millis) {
        if (millis != 0) {
            firstTimedPosition = Math.min(firstTimedPosition, position);
        }
        endBeforeIfLater(position, millis);
    }

    private void endBeforeIfLater(long position, long millis) {
        if (moment.isTime()
                && position > backupEnd
                && position <= last
                && Instant.ofEpochMilli(millis).isAfter(moment.time())) {
            last = position - 1;
        }
    }

    // ---- queries

    /**
     * Returns the ranges of records that damage has destroyed, as a map from the first position of each range to the
     * last.
     */
    public NavigableMap<Long, Long> lostRecords() {
        return journal.lostRecords();
    }

    /** Returns the position of the last destroyed record up to a position; 0 if there is none. */
    private long lastLostUpTo(long position) {
        Map.Entry<Long, Long> range = lostRecords().floorEntry(position);
        return range == null ? 0 : Math.min(position, range.getValue());
    }

    /** Returns the last position that is pruned; 0 if the journal is complete. */
    private long lastPruned() {
        return logFrom - 1;
    }

    /** Returns the position up to which the timeline's initial packs replace the journal. */
    public long packedUpTo() {
        return packs.position();
    }

    /**
     * Returns the positions of the tombstones of erased objects, keyed by object number. The key 0 represents objects
     * without a number.
     */
    public Map<Long, Long> erasures() {
        return index.erasures();
    }

    /** Returns the last position that belongs to the point in time. */
    public long last() {
        return last;
    }

    /**
     * Returns, in order, the objects that the log or a file names, including objects that appear only after the point
     * in time.
     */
    public List<ObjectHistory> objects() {
        return index.objects();
    }

    /**
     * Returns the identities of the objects that the log or a file names, followed lazily by those of the other objects
     * in intact pack blocks that meet a condition.
     */
    public Stream<Identity> identities(Predicate<PackedObject> condition) {
        return Stream.concat(
                objects().stream().map(ObjectHistory::identity),
                packs.intact().filter(condition).map(PackedObject::identity).filter(index::lacks));
    }

    // ---- recipes

    /** Returns the recipe for the state of an object at the point in time. */
    public Recipe of(Identity identity) {
        return of(identity, last, this::includesFile);
    }

    /**
     * Returns the state of an object, given the last position and a filter for the files that belong to that time.
     *
     * @throws StoreCorruptException if the state depends on a damaged or missing pack
     */
    public Recipe of(Identity identity, long until, Predicate<Snapshot> includesFile) {
        ObjectHistory object = Objects.requireNonNullElseGet(index.find(identity), () -> new ObjectHistory(identity));
        // The packs of a backup precede the moment. Only the store's own packs have to be checked against the time.
        Instant time = backupFiles.isEmpty() && moment.isTime() ? moment.time() : ANY_TIME;
        Recipe recipe = recipe(object, until, time, includesFile);
        boolean hasNoSavedState = !recipe.hasCheckpoint() && recipe.base().packed() == null;
        // If the log is pruned, a creation record proves nothing: an earlier object with the same key may have been
        // removed. This test applies only to a store that has been compacted.
        return hasNoSavedState && mayBePruned(until, time) && packs.isAny() ? recipe.unknown() : recipe;
    }

    /**
     * Returns whether records after {@code until} may have been pruned. A position that was derived from a time is
     * reliable only if a remaining record with a timestamp precedes that time.
     */
    private boolean mayBePruned(long until, Instant time) {
        long firstReliable = time.equals(ANY_TIME) ? lastPruned() : firstTimedPosition;
        return lastPruned() > 0 && until < firstReliable;
    }

    /**
     * Returns the recipe for an object's state. The time decides whether a pack entry applies, since the time cannot be
     * converted to a position once the log is pruned. Without the entry, the recipe needs to know up to which position
     * the journal may lack records of the object ({@code compacted}).
     */
    private Recipe recipe(ObjectHistory object, long until, Instant time, Predicate<Snapshot> includesFile) {
        PackedObject packed;
        try {
            packed = packs.find(object);
        } catch (StoreCorruptException damaged) {
            // The object may be in the damaged pack, so any of its pruned records may be missing.
            Recipe withoutPack = object.fromLog(until, includesFile, logFrom, /* compacted= */ lastPruned());
            if (withoutPack.isKnown()) {
                return withoutPack;
            }
            throw damaged;
        }
        if (packed == null) {
            // Compaction has taken no record of this object from the journal.
            return object.fromLog(until, includesFile, logFrom, /* compacted= */ 0);
        }
        if (packed.number() != 0) {
            object.numbers().add(packed.number());
        }
        // Index the journal records that compaction has copied into the entry.
        packed.read(0, JournalRecord.reader(record -> index.noteCarried(object, record)));
        // An entry with changes after the moment cannot be used, since merged changes cannot be separated. An older
        // file and the journal may still yield the state, if the records between them were not pruned.
        if (!Instant.ofEpochMilli(packed.millis()).isAfter(time)) {
            Recipe fromPack = object.fromPack(packed, until, includesFile);
            if (fromPack != null) {
                return fromPack;
            }
        }
        return object.fromLog(until, includesFile, logFrom, /* compacted= */ Math.min(packed.last(), lastPruned()));
    }

    /**
     * Returns whether a checkpoint file belongs to the point in time. A file may contain changes made after the record
     * at its position, and only the file's time shows whether those changes are included.
     */
    private boolean includesFile(Snapshot snapshot) {
        if (backupFiles.contains(Snapshot.file(snapshot.number()))) {
            return true;
        }
        // Unlike isTime(), this lets a moment that has both a time and a position, the end of a backup, use its time.
        boolean hasOnlyPosition = moment.time().equals(Instant.MAX);
        return hasOnlyPosition
                ? snapshot.position() < last
                : !snapshot.created().isAfter(moment.time());
    }

    // ---- partners

    /**
     * Returns a timeline of all objects if the given object has shared an atomic call with another since the point in
     * time; otherwise returns this timeline.
     */
    public Timeline includingPartnersOf(Identity identity) {
        return partners().anyShares(of(identity).object())
                ? new Timeline(stores, moment, backupFiles, backupEnd, /* only= */ null, last)
                : this;
    }

    /**
     * Returns the state of an object at the point in time, followed by the states of the partners that must be rolled
     * back with it.
     *
     * @throws StoreException if one of them is no longer in this store, or never was
     */
    public List<Recipe> withPartners(Identity identity) {
        PackedObject packed = packs.find(index.register(identity, 0));
        if (packed != null && packed.lastTransaction() > last && last < lastPruned()) {
            throw refused(
                    identity,
                    "it has shared a transaction since, whose partners are unknown because the journal was"
                            + " compacted. Choose a later moment; backup.every retains the journal");
        }
        ObjectHistory object = index.register(identity, packed == null ? 0 : packed.number());
        return partners()
                .rolledBackWith(
                        identity,
                        object,
                        of(identity),
                        (partner, until) -> recipe(partner, until, ANY_TIME, file -> true));
    }

    /**
     * Passes the position of each committed transaction, and the objects that it changed together, to a consumer, in
     * journal order.
     */
    void forEachTransaction(long after, BiConsumer<Long, List<ObjectHistory>> to) {
        new PartnerSearch(journal, index, packs, after).forEachTransaction(to);
    }

    private PartnerSearch partners() {
        return new PartnerSearch(journal, index, packs, last);
    }

    /** Returns the error for a restore that has been rejected before it changed anything. */
    public static StoreException refused(Object what, String why) {
        return new StoreException(what + " was not restored, and nothing has changed: " + why, null);
    }

    // ---- loading

    /** Reads states into memory, with one pass through the log for all. */
    public List<PastState> load(List<Recipe> recipes) {
        Map<ObjectHistory, PastState> states = new LinkedHashMap<>();
        Map<Long, PastState> statesByNumber = new HashMap<>();
        // First read each state's files, and the records in its pack entry.
        for (Recipe each : recipes) {
            PastState state = new PastState(each);
            states.put(each.object(), state);
            each.base()
                    .files()
                    .forEach(file -> index.storeOf(file.number()).readSnapshot(file.snapshot(), state::readFile));
            state.readCarried();
            each.object().numbers().forEach(number -> statesByNumber.put(number, state));
        }
        // Then pass each journal record to the state of its object.
        journal.readRecordsOf(recipes, (position, type, data) -> {
            JournalRecord record = JournalRecord.read(position, type, data);
            if (record instanceof JournalRecord.Commit redo) {
                for (CommitRecord.Section each : redo.commit().sections()) {
                    PastState state = statesByNumber.get(each.object());
                    if (state != null && state.needsLogAt(redo.position())) {
                        state.readCommit(redo.position(), each);
                    }
                }
            } else if (record instanceof JournalRecord.OfObject ofObject) {
                PastState state = statesByNumber.get(ofObject.object());
                if (state != null && state.needsLogAt(ofObject.position())) {
                    state.readLog(ofObject, type, data);
                }
            }
        });
        return List.copyOf(states.values());
    }
}
