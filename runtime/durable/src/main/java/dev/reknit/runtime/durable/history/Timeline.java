package dev.reknit.runtime.durable.history;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.StoreBackups.Moment;
import dev.reknit.runtime.durable.format.CheckpointDirectory;
import dev.reknit.runtime.durable.format.CheckpointStamp;
import dev.reknit.runtime.durable.format.DirectoryItem;
import dev.reknit.runtime.durable.format.StoredCheckpoint;
import dev.reknit.runtime.durable.history.ObjectHistory.Recipe;
import dev.reknit.runtime.durable.pack.Pack;
import dev.reknit.runtime.durable.pack.PackFinder;
import dev.reknit.runtime.durable.pack.PackedObject;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.Declaration;
import dev.reknit.runtime.journal.LoggedPart;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.journal.records.JournalRecord;
import dev.reknit.runtime.store.DirectAccess;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of a store's history relative to one point in time: the states of its objects at that time, and the
 * transactions since. The files may come from several locations whose journals follow each other, such as backups and
 * the store itself. Reads the journal once, and keeps only positions. Not thread-safe.
 *
 * <p>The timeline starts from the packs of the backup before that time, or else from the packs of the store. Pack
 * entries are read on demand, so objects that are only in packs take no memory.
 *
 * <p>Rolling an object back also undoes the transactions that it has taken part in since. Each other object of those
 * transactions, a <i>partner</i>, is therefore rolled back to just before the first such transaction, which undoes its
 * own later transactions in turn. The result is the latest consistent cut; the technique is known as rollback
 * propagation.
 *
 * <p>A timeline is used in three steps:
 *
 * <ol>
 *   <li>The constructor builds an {@link ObjectHistory} for each object, and converts the point in time to the position
 *       {@link #last()}.
 *   <li>{@link #of(Identity)} or {@link #withPartners} returns a {@link Recipe}, which says which files and records
 *       make up a state, or that the state is unknown because some are missing.
 *   <li>{@link #load} reads the data of a batch of recipes.
 * </ol>
 */
public final class Timeline {
    /** The stored size of the states that a caller should {@link #load} at once. */
    public static final long BATCH_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    /**
     * A deletion and an offline restore both retire an object's number (its id in the journal); after pruning, they
     * look the same.
     */
    private static final String FORGOTTEN_PARTNER =
            "a partner that has no checkpoint from that time, because it was deleted or replaced by a restore";

    /** Reading this many records between two needed ones is cheaper than seeking. */
    private static final int MAX_UNNEEDED_RECORDS = 8;

    private final List<Store> stores;
    private final Moment moment;

    /** The files of the backup before the moment, all of which belong to the moment; empty if no backup is read. */
    private final Set<String> backupFiles;

    /** The last position of that backup. Records up to it precede the moment, whatever their timestamps. */
    private final long from;

    private final Predicate<Identity> indexed;
    private final BasePacks packs;

    /** The journal is complete from this position on. */
    private final long logFrom;

    /** The positions of the tombstones of erased objects, keyed by the former numbers of the objects. */
    private final Map<Long, Long> erasures = new HashMap<>();

    private final Map<Identity, ObjectHistory> byName = new LinkedHashMap<>();
    private final Map<Long, ObjectHistory> byNumber = new HashMap<>();
    private final Map<Long, Store> storeBySnapshot = new HashMap<>();

    /** The checkpoints whose last records have not been read yet, by object number. */
    private final Map<Long, ObjectHistory.Logged> incomplete = new HashMap<>();

    /**
     * The last position that belongs to the moment. For a time, the constructor lowers it to just before the first
     * record with a later timestamp.
     */
    private long last;

    /** The position of the first record that has a timestamp. */
    private long firstTimed = Long.MAX_VALUE;

    /**
     * Reads the files.
     *
     * @param stores the oldest first
     * @param backupFiles the names of the files of the backup before the moment; empty if no backup is read
     * @param from the last position of that backup
     */
    public Timeline(List<Store> stores, Moment moment, Set<String> backupFiles, long from) {
        this(stores, moment, backupFiles, from, null);
    }

    /** As the other constructor. If {@code only} is not null, only that object is indexed, which saves memory. */
    public Timeline(List<Store> stores, Moment moment, Set<String> backupFiles, long from, @Nullable Identity only) {
        this(stores, moment, backupFiles, from, only, Long.MAX_VALUE);
    }

    /** As the other constructors. The records after {@code limit} are of a later history than the point in time. */
    Timeline(
            List<Store> stores,
            Moment moment,
            Set<String> backupFiles,
            long from,
            @Nullable Identity only,
            long limit) {
        this.stores = stores;
        this.moment = moment;
        this.backupFiles = backupFiles;
        this.from = from;
        // A renamed object keeps its key.
        this.indexed = each -> only == null || Objects.equals(each.key(), only.key());
        this.last = Math.min(
                Math.min(moment.position(), limit),
                stores.get(stores.size() - 1).durable());
        PackFinder finder = new PackFinder(stores.get(0));
        stores.forEach(store -> store.snapshots().forEach(each -> note(store, each, finder)));
        this.packs = new BasePacks(stores.get(0), finder);
        this.logFrom = Math.max(stores.get(0).first(), lastLostUpTo(packs.position()) + 1);
        packs.names().forEach((number, identity) -> register(identity, number));
        // Calls are logged in the order in which they returned, but their timestamps show when they began.
        readEncoded(0, (position, type, data) -> {
            int bytes = data.remaining();
            JournalRecord record = JournalRecord.read(position, type, data);
            if (backupFiles.isEmpty() || position <= from) {
                finder.read(record);
            }
            note(record);
            if (record instanceof JournalRecord.OfObject own) {
                find(own.object()).ifPresent(object -> {
                    object.addJournalBytes(bytes);
                    object.recordAt(position);
                });
            }
            long millis = CheckpointStamp.millisOf(record);
            firstTimed = millis == 0 ? firstTimed : Math.min(firstTimed, position);
            if (moment.isTime()
                    && position > from
                    && position <= last
                    && Instant.ofEpochMilli(millis).isAfter(moment.time())) {
                last = position - 1;
            }
        });
    }

    /**
     * Returns the ranges of records that damage has destroyed, as a map from the first position of each range to the
     * last.
     */
    public NavigableMap<Long, Long> lostRecords() {
        NavigableMap<Long, Long> lost = new TreeMap<>();
        long next = 0;
        for (Store each : stores) {
            DirectAccess access = each.directAccess();
            if (access != null) {
                long start = next;
                access.lostRecords().forEach((first, end) -> {
                    if (end >= start) {
                        lost.put(Math.max(first, start), end);
                    }
                });
            }
            next = each.durable() + 1;
        }
        return lost;
    }

    private long lastLostUpTo(long position) {
        Map.Entry<Long, Long> range = lostRecords().floorEntry(position);
        return range == null ? 0 : Math.min(position, range.getValue());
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
        return erasures;
    }

    private void note(Store store, Snapshot snapshot, PackFinder finder) {
        if (storeBySnapshot.containsKey(snapshot.number())) {
            return;
        }
        try {
            store.readHead(snapshot, (number, type, data) -> {
                if (type != Pack.HEAD) {
                    CheckpointHeader header = CheckpointHeader.read(data);
                    register(header.identity(), header.number()).add(new StoredCheckpoint(snapshot, header));
                } else if (backupFiles.isEmpty() || backupFiles.contains(Snapshot.file(snapshot.number()))) {
                    finder.add(snapshot, data);
                } else {
                    return;
                }
                storeBySnapshot.put(snapshot.number(), store);
            });
        } catch (StoreCorruptException damaged) {
            // An unreadable file is reported later, if a state needs it.
        }
    }

    /**
     * Indexes a record. Commands are only counted here; they are read later, once it is known which of them are needed.
     */
    private void note(JournalRecord record) {
        long position = record.position();
        if (record instanceof JournalRecord.Commit redo) {
            noteCommit(position, redo.commit());
        } else if (record instanceof JournalRecord.Declared declared) {
            Declaration declaration = declared.declaration();
            ObjectHistory object =
                    register(new Identity(declaration.name().intern(), declaration.key()), declared.object());
            if (declared.isCreation()) {
                object.createdAt(position);
            }
        } else if (record instanceof JournalRecord.CheckpointPart part) {
            if (part.part().isFirst()) {
                register(CheckpointHeader.read(part.data().duplicate()).identity(), part.object());
            }
            notePart(part, whole -> find(part.object()).ifPresent(it -> it.add(whole)));
        } else if (record instanceof JournalRecord.Call call) {
            find(call.object()).ifPresent(object -> object.called(call.object(), position));
        } else if (record instanceof JournalRecord.Erasure erasure) {
            erasures.putAll(erasure.tombstones());
        } else if (record instanceof JournalRecord.Abort abort) {
            find(abort.object()).ifPresent(object -> object.aborted(abort.target(), position));
        } else if (record instanceof JournalRecord.Unit outcome
                && outcome.unit().kind().isKept()) {
            for (UnitRecord.Part each : outcome.unit().parts()) {
                find(each.object()).ifPresent(object -> object.decided(each.position(), position));
            }
        } else {
            DirectoryItem.in(record).forEach(each -> noteEntry(position, each.identity(), each.entry()));
        }
    }

    private void noteCommit(long position, CommitRecord commit) {
        for (CommitRecord.Section each : commit.sections()) {
            ObjectHistory object = byNumber.get(each.object());
            if (object != null && each.isInline()) {
                object.add(logged(position, commit, each));
                object.addJournalBytes(each.data().remaining());
            } else if (object != null) {
                // The changes were too large for this record, and precede it.
                object.decided(each.spilledAt(), position);
            }
        }
    }

    private static ObjectHistory.Logged logged(long position, CommitRecord commit, CommitRecord.Section section) {
        return new ObjectHistory.Logged(
                position, position, section.base(), commit.has(CommitRecord.BEFORE_FILE), position);
    }

    /** Indexes a record that compaction has copied into the object's pack entry. */
    private void noteCarried(ObjectHistory object, JournalRecord record) {
        if (record instanceof JournalRecord.Commit redo) {
            redo.commit().sections().forEach(each -> object.addCarried(logged(redo.position(), redo.commit(), each)));
        } else if (record instanceof JournalRecord.CheckpointPart part) {
            notePart(part, object::addCarried);
        } else if (record instanceof JournalRecord.Abort abort) {
            object.aborted(abort.target(), abort.position());
        }
    }

    private void notePart(JournalRecord.CheckpointPart record, Consumer<ObjectHistory.Logged> whole) {
        long position = record.position();
        LoggedPart part = record.part();
        if (part.isFirst()) {
            long base = CheckpointHeader.read(record.data().duplicate()).base();
            incomplete.put(
                    part.object(),
                    new ObjectHistory.Logged(
                            position, 0, base, CheckpointStamp.of(record).isCopy(), 0));
        }
        ObjectHistory.Logged first = part.isLast() ? incomplete.remove(part.object()) : null;
        if (first != null) {
            long validFrom = part.ofUnit() ? Long.MAX_VALUE : position;
            whole.accept(new ObjectHistory.Logged(first.first(), position, first.base(), first.isCopy(), validFrom));
        }
    }

    /** Indexes an entry of the checkpoint directory, and joins the histories of an object that it shows as renamed. */
    private void noteEntry(long position, Identity identity, CheckpointDirectory.@Nullable Entry entry) {
        for (String each : entry == null ? List.<String>of() : entry.formerNames()) {
            ObjectHistory former = indexed.test(identity) && packs.mayHave(identity.named(each))
                    ? register(identity.named(each), 0)
                    : byName.get(identity.named(each));
            if (former != null && former != byName.get(identity)) {
                former.continueAs(register(identity, 0));
                former.names().forEach(name -> byName.put(name, former));
                former.numbers().forEach(number -> byNumber.put(number, former));
            }
        }
        register(identity, entry == null ? 0 : entry.number()).entered(position, entry);
    }

    /** Returns the history of an object, which is created if necessary. A number of 0 means that none is known. */
    private ObjectHistory register(Identity identity, long number) {
        if (!indexed.test(identity)) {
            return new ObjectHistory(identity);
        }
        ObjectHistory object = byName.computeIfAbsent(identity, ObjectHistory::new);
        if (number != 0) {
            object.numbers().add(number);
            byNumber.put(number, object);
        }
        return object;
    }

    private Optional<ObjectHistory> find(long number) {
        return Optional.ofNullable(byNumber.get(number));
    }

    private void read(long from, Consumer<JournalRecord> to) {
        readEncoded(from, JournalRecord.reader(to));
    }

    private void readEncoded(long from, RecordReader reader) {
        long next = from;
        for (Store each : stores) {
            long end = each.durable();
            if (next <= end) {
                each.read(Math.max(next, each.first()), reader);
                next = end + 1;
            }
        }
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
        return byName.values().stream()
                .distinct()
                .sorted(Comparator.comparing(ObjectHistory::identity, Identity.ORDER))
                .toList();
    }

    /**
     * Returns the identities of the objects that the log or a file names, followed lazily by those of the other objects
     * in intact pack blocks that meet a condition.
     */
    public Stream<Identity> identities(Predicate<PackedObject> condition) {
        return Stream.concat(
                objects().stream().map(ObjectHistory::identity),
                packs.intact()
                        .filter(condition)
                        .map(PackedObject::identity)
                        .filter(indexed.and(each -> !byName.containsKey(each))));
    }

    /** Returns the state of an object at the point in time. */
    public Recipe of(Identity identity) {
        return of(identity, last, this::includesFile);
    }

    /**
     * Returns the state of an object, given the last position and a filter for the files that belong to that time.
     *
     * @throws StoreCorruptException if the state depends on a damaged or missing pack
     */
    public Recipe of(Identity identity, long until, Predicate<Snapshot> includesFile) {
        ObjectHistory object = Objects.requireNonNullElseGet(byName.get(identity), () -> new ObjectHistory(identity));
        // The packs of a backup precede the moment. Only the store's own packs have to be checked against the time.
        Instant time = backupFiles.isEmpty() && moment.isTime() ? moment.time() : Instant.MAX;
        Recipe recipe = recipe(object, until, time, includesFile);
        // The moment may lie in the pruned part of the journal if it precedes the first remaining position or, for a
        // time, the first remaining timestamp.
        boolean isPruned = logFrom > 1 && until < (time.equals(Instant.MAX) ? logFrom - 1 : firstTimed);
        // If the log is pruned, a creation record proves nothing: an earlier object with the same key may have been
        // removed.
        return isPruned
                        && packs.isAny()
                        && !recipe.hasCheckpoint()
                        && recipe.base().packed() == null
                ? recipe.unknown()
                : recipe;
    }

    /**
     * Returns the recipe for an object's state. The time decides whether a pack entry applies, since the time cannot be
     * converted to a position once the log is pruned.
     */
    private Recipe recipe(ObjectHistory object, long until, Instant time, Predicate<Snapshot> includesFile) {
        PackedObject packed;
        try {
            packed = packs.find(object);
        } catch (StoreCorruptException damaged) {
            Recipe without = object.fromLog(until, includesFile, logFrom, logFrom - 1);
            if (without.isKnown()) {
                return without;
            }
            throw damaged;
        }
        if (packed == null) {
            return object.fromLog(until, includesFile, logFrom, 0);
        }
        if (packed.number() != 0) {
            object.numbers().add(packed.number());
        }
        packed.read(0, JournalRecord.reader(record -> noteCarried(object, record)));
        // An entry with changes after the moment cannot be used, since merged changes cannot be separated. An older
        // file and the journal may still yield the state, if the records between them were not pruned.
        Recipe recipe = Instant.ofEpochMilli(packed.millis()).isAfter(time)
                ? null
                : object.fromPack(packed, until, includesFile);
        return recipe != null
                ? recipe
                : object.fromLog(until, includesFile, logFrom, Math.min(packed.last(), logFrom - 1));
    }

    /**
     * Returns whether a checkpoint file belongs to the point in time. A file may contain changes made after the record
     * at its position, and only the file's time shows whether those changes are included.
     */
    private boolean includesFile(Snapshot snapshot) {
        return backupFiles.contains(Snapshot.file(snapshot.number()))
                || (moment.time().equals(Instant.MAX)
                        ? snapshot.position() < last
                        : !snapshot.created().isAfter(moment.time()));
    }

    /**
     * Returns a timeline of all objects if the given object has shared an atomic call with another since the point in
     * time; otherwise returns this timeline.
     */
    public Timeline includingPartnersOf(Identity identity) {
        Set<Long> numbers = of(identity).object().numbers();
        boolean[] any = {false};
        read(last + 1, record -> {
            UnitRecord unit = unit(record);
            any[0] |= unit != null
                    && unit.parts().size() > 1
                    && unit.parts().stream().anyMatch(each -> numbers.contains(each.object()));
        });
        return any[0] ? new Timeline(stores, moment, backupFiles, from, null, last) : this;
    }

    /**
     * Returns the state of an object at the point in time, followed by the states of the partners that must be rolled
     * back with it.
     *
     * @throws StoreException if one of them is no longer in this store, or never was
     */
    public List<Recipe> withPartners(Identity identity) {
        PackedObject packed = packs.find(register(identity, 0));
        if (packed != null && packed.lastUnit() > last && last + 1 < logFrom) {
            throw refused(
                    identity,
                    "it has shared a transaction since, whose partners are unknown because the journal was"
                            + " compacted. Choose a later moment; backup.every retains the journal");
        }
        Map<ObjectHistory, Recipe> rolledBack =
                new LinkedHashMap<>(Map.of(register(identity, packed == null ? 0 : packed.number()), of(identity)));
        read(last + 1, record -> {
            UnitRecord unit = unit(record);
            if (unit == null
                    || !unit.kind().isKept()
                    || unit.parts().stream().noneMatch(each -> rolledBack.containsKey(byNumber.get(each.object())))) {
                return;
            }
            if (!unit.stores().isEmpty()) {
                throw refusedForPartner(
                        identity, unit, String.join(", ", unit.stores()) + ", which is outside of its store");
            }
            for (UnitRecord.Part each : unit.parts()) {
                ObjectHistory partner = find(each.object())
                        .or(() -> findPacked(each.object()))
                        .orElseThrow(() -> refusedForPartner(identity, unit, FORGOTTEN_PARTNER));
                rolledBack.computeIfAbsent(
                        partner, any -> recipe(partner, record.position() - 1, Instant.MAX, file -> true));
            }
        });
        return List.copyOf(rolledBack.values());
    }

    /**
     * Passes the position of each committed transaction, and the objects that it changed together, to a consumer, in
     * journal order.
     */
    void forEachTransaction(long after, BiConsumer<Long, List<ObjectHistory>> to) {
        read(after + 1, record -> {
            UnitRecord unit = unit(record);
            if (unit != null && unit.kind().isKept() && unit.parts().size() > 1) {
                to.accept(
                        record.position(),
                        unit.parts().stream()
                                .flatMap(each -> find(each.object()).stream())
                                .toList());
            }
        });
    }

    /** Scans the packs for an object whose declaration is pruned. */
    private Optional<ObjectHistory> findPacked(long number) {
        return packs.intact()
                .filter(each -> each.number() == number)
                .findFirst()
                .map(each -> register(each.identity(), number));
    }

    /**
     * Returns the unit of the objects that a record has changed together; null if the record does not bind objects
     * together.
     */
    private static @Nullable UnitRecord unit(JournalRecord record) {
        if (!(record instanceof JournalRecord.Commit redo)) {
            return record instanceof JournalRecord.Unit outcome ? outcome.unit() : null;
        }
        CommitRecord commit = redo.commit();
        List<UnitRecord.Part> parts = commit.sections().stream()
                .map(each -> new UnitRecord.Part(each.object(), record.position()))
                .toList();
        return new UnitRecord(
                UnitRecord.Kind.DECIDED, new UUID(0, 0), commit.millis(), commit.method(), List.of(), parts);
    }

    private static StoreException refusedForPartner(Identity identity, UnitRecord unit, String other) {
        return refused(
                identity,
                unit.method() + " at " + Instant.ofEpochMilli(unit.millis()) + " would be rolled back here, and not in "
                        + other + ". Choose a later moment, or accept that with: reknit restore --alone");
    }

    public static StoreException refused(Object what, String why) {
        return new StoreException(what + " was not restored, and nothing has changed: " + why, null);
    }

    /** Reads states into memory, with one pass through the log for all. */
    public List<PastState> load(List<Recipe> recipes) {
        Map<ObjectHistory, PastState> states = new LinkedHashMap<>();
        Map<Long, PastState> numbered = new HashMap<>();
        for (Recipe each : recipes) {
            PastState state = new PastState(each);
            states.put(each.object(), state);
            each.base()
                    .files()
                    .forEach(file -> Objects.requireNonNull(storeBySnapshot.get(file.number()))
                            .readSnapshot(file.snapshot(), state::readFile));
            state.readCarried();
            each.object().numbers().forEach(number -> numbered.put(number, state));
        }
        readRecordsOf(recipes, (position, type, data) -> {
            JournalRecord record = JournalRecord.read(position, type, data);
            if (record instanceof JournalRecord.Commit redo) {
                for (CommitRecord.Section each : redo.commit().sections()) {
                    PastState state = numbered.get(each.object());
                    if (state != null && state.needsLogAt(redo.position())) {
                        state.readCommit(redo.position(), each);
                    }
                }
            } else if (record instanceof JournalRecord.OfObject own) {
                PastState state = numbered.get(own.object());
                if (state != null && state.needsLogAt(own.position())) {
                    state.readLog(own, type, data);
                }
            }
        });
        return List.copyOf(states.values());
    }

    /** Reads at least the records that some states need, so that a batch of states does not cost the whole journal. */
    private void readRecordsOf(List<Recipe> recipes, RecordReader reader) {
        Store store = stores.get(0);
        DirectAccess access = stores.size() == 1 ? store.directAccess() : null;
        if (access == null || !access.lostRecords().isEmpty()) {
            readEncoded(0, reader);
            return;
        }
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        for (Recipe each : recipes) {
            each.logged().forEach(state -> ranges.merge(state.first(), state.last(), Math::max));
            if (each.object().lastRecord() > each.position()) {
                ranges.merge(each.position() + 1, each.object().lastRecord(), Math::max);
            }
        }
        DirectAccess.LogRanges log = access.log();
        while (!ranges.isEmpty()) {
            long first = ranges.firstKey();
            long end = first;
            while (!ranges.isEmpty() && ranges.firstKey() <= end + MAX_UNNEEDED_RECORDS) {
                end = Math.max(end, ranges.pollFirstEntry().getValue());
            }
            log.read(Math.max(first, store.first()), Math.min(end, store.durable()), reader);
        }
    }
}
