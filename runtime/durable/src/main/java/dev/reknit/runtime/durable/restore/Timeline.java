package dev.reknit.runtime.durable.restore;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.StoreBackups.Moment;
import dev.reknit.runtime.durable.checkpoint.CheckpointDirectory;
import dev.reknit.runtime.durable.checkpoint.CheckpointStamp;
import dev.reknit.runtime.durable.checkpoint.StoredCheckpoint;
import dev.reknit.runtime.durable.restore.ObjectHistory.Recipe;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.Declaration;
import dev.reknit.runtime.journal.LoggedPart;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import dev.reknit.runtime.store.StoreException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * What the files of a store tell of its objects, seen from one moment: their states then, and the atomic units since. The files may be in several
 * places whose logs follow each other, such as backups and the store itself. Reads the log once, and keeps positions only. For one thread.
 *
 * <p>An object that goes back takes the units with it that it took part in since. So each partner goes back to just before the first such unit, and
 * takes its own later units along: the latest consistent cut, known as rollback propagation.
 */
public final class Timeline {
    private final List<Store> stores;
    private final Moment moment;
    private final Set<String> given;
    private final Map<Identity, ObjectHistory> byName = new LinkedHashMap<>();
    private final Map<Long, ObjectHistory> byNumber = new HashMap<>();
    private final Map<Long, Store> places = new HashMap<>();

    /** By the numbers of their objects, checkpoints whose last parts are to come. */
    private final Map<Long, ObjectHistory.Logged> begun = new HashMap<>();

    private long last;

    /**
     * Reads the files.
     *
     * @param stores the oldest first
     * @param given the names of snapshots that are known to be of no later moment
     * @param from the same for the log, up to this position
     */
    public Timeline(List<Store> stores, Moment moment, Set<String> given, long from) {
        this.stores = stores;
        this.moment = moment;
        this.given = given;
        this.last = Math.min(moment.position(), stores.get(stores.size() - 1).durable());
        stores.forEach(store -> store.snapshots().forEach(each -> note(store, each)));
        // Calls stand in the order in which they returned, with the times when they began.
        read(0, (position, type, data) -> {
            long millis = note(position, type, data);
            if (moment.isTime()
                    && position > from
                    && position <= last
                    && Instant.ofEpochMilli(millis).isAfter(moment.time())) {
                last = position - 1;
            }
        });
    }

    private void note(Store store, Snapshot snapshot) {
        if (places.containsKey(snapshot.number())) {
            return;
        }
        try {
            store.readHead(snapshot, (number, type, data) -> {
                CheckpointHeader header = CheckpointHeader.read(data);
                object(header.identity(), header.number()).add(new StoredCheckpoint(snapshot, header));
                places.put(snapshot.number(), store);
            });
        } catch (StoreCorruptException damaged) {
            // It is missed if it is needed.
        }
    }

    /** Gives the time of the record; 0 if it has none. */
    private long note(long position, int type, ByteBuffer data) {
        long millis = RecordType.millis(type, data);
        switch (type) {
            case RecordType.DECLARATION -> {
                Declaration declaration = Declaration.read(data);
                ObjectHistory object =
                        object(new Identity(declaration.name(), declaration.key()), declaration.objectAt(position));
                if (declaration.object() == 0) {
                    object.born(position);
                }
            }
            case RecordType.CHECKPOINT -> millis = notePart(position, LoggedPart.read(data), data);
            case RecordType.COMMIT -> noteCommit(position, CommitRecord.read(data));
            case RecordType.ABORT -> find(data.getLong()).ifPresent(object -> object.aborted(data.getLong(), position));
            case RecordType.OBJECTS ->
                CheckpointDirectory.forEach(data, (identity, entry) -> noteEntry(position, identity, entry));
            case RecordType.UNIT -> {
                UnitRecord unit = UnitRecord.read(data);
                if (unit.kind().isKept()) {
                    unit.parts()
                            .forEach(part ->
                                    find(part.object()).ifPresent(object -> object.decided(part.position(), position)));
                }
            }
            default -> {
                // Calls are read when it is known which are needed.
            }
        }
        return millis;
    }

    private void noteCommit(long position, CommitRecord commit) {
        for (CommitRecord.Section each : commit.sections()) {
            ObjectHistory object = byNumber.get(each.object());
            if (object != null && each.isInline()) {
                object.add(new ObjectHistory.Logged(
                        position, position, each.base(), commit.has(CommitRecord.BEFORE_FILE), position));
            } else if (object != null) {
                object.decided(each.spilledAt(), position);
            }
        }
    }

    private long notePart(long position, LoggedPart part, ByteBuffer data) {
        long millis = 0;
        if (part.isFirst()) {
            CheckpointHeader header = CheckpointHeader.read(data);
            CheckpointStamp stamp = CheckpointStamp.read(data);
            object(header.identity(), part.object());
            begun.put(part.object(), new ObjectHistory.Logged(position, 0, header.base(), stamp.isCopy(), 0));
            millis = stamp.millis();
        }
        ObjectHistory.Logged first = part.isLast() ? begun.remove(part.object()) : null;
        if (first != null) {
            long counts = part.ofUnit() ? Long.MAX_VALUE : position;
            find(part.object())
                    .orElseThrow()
                    .add(new ObjectHistory.Logged(first.first(), position, first.base(), first.isCopy(), counts));
        }
        return millis;
    }

    private void noteEntry(long position, Identity identity, CheckpointDirectory.@Nullable Entry entry) {
        for (String each : entry == null ? List.<String>of() : entry.formerNames()) {
            ObjectHistory former = byName.get(identity.named(each));
            if (former != null && former != byName.get(identity)) {
                former.goOnAs(object(identity, 0));
                former.names().forEach(name -> byName.put(name, former));
                former.numbers().forEach(number -> byNumber.put(number, former));
            }
        }
        object(identity, entry == null ? 0 : entry.number()).entered(position, entry);
    }

    private ObjectHistory object(Identity identity, long number) {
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

    private void read(long from, RecordReader reader) {
        long next = from;
        for (Store each : stores) {
            long end = each.durable();
            if (next <= end) {
                each.read(Math.max(next, each.first()), reader);
                next = end + 1;
            }
        }
    }

    /** The last position that belongs to the moment. */
    public long last() {
        return last;
    }

    /** All objects, also those of later moments. */
    public Set<ObjectHistory> objects() {
        return new LinkedHashSet<>(byName.values());
    }

    /** The state of an object at the moment. */
    public Recipe of(Identity identity) {
        return object(identity, 0).at(last, this::counts, stores.get(0).first());
    }

    /** A file may have changes that came after the record of its position; only a time tells whether these are meant. */
    private boolean counts(Snapshot snapshot) {
        return given.contains(Snapshot.file(snapshot.number()))
                || (moment.time().equals(Instant.MAX)
                        ? snapshot.position() < last
                        : !snapshot.created().isAfter(moment.time()));
    }

    /**
     * The state of an object at the moment, and behind it those of the partners that have to go back with it.
     *
     * @throws StoreException if one of them is not in this store any more, or never was
     */
    public List<Recipe> withPartners(Identity identity) {
        Map<ObjectHistory, Recipe> going = new LinkedHashMap<>(Map.of(object(identity, 0), of(identity)));
        read(last + 1, (position, type, data) -> {
            UnitRecord unit = unit(position, type, data);
            if (unit == null
                    || !unit.kind().isKept()
                    || unit.parts().stream().noneMatch(each -> going.containsKey(byNumber.get(each.object())))) {
                return;
            }
            if (!unit.stores().isEmpty()) {
                throw bound(identity, unit, String.join(", ", unit.stores()) + ", which is outside of its store");
            }
            for (UnitRecord.Part each : unit.parts()) {
                ObjectHistory partner =
                        find(each.object()).orElseThrow(() -> bound(identity, unit, "an object that was deleted"));
                going.computeIfAbsent(
                        partner,
                        any -> partner.at(
                                position - 1, file -> true, stores.get(0).first()));
            }
        });
        return List.copyOf(going.values());
    }

    /** Returns the objects that a record has changed together; null if it binds none. */
    private static @Nullable UnitRecord unit(long position, int type, ByteBuffer data) {
        if (type != RecordType.COMMIT) {
            return type == RecordType.UNIT ? UnitRecord.read(data) : null;
        }
        CommitRecord commit = CommitRecord.read(data);
        List<UnitRecord.Part> parts = commit.sections().stream()
                .map(each -> new UnitRecord.Part(each.object(), position))
                .toList();
        return new UnitRecord(
                UnitRecord.Kind.DECIDED, new UUID(0, 0), commit.millis(), commit.method(), List.of(), parts);
    }

    private static StoreException bound(Identity identity, UnitRecord unit, String other) {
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
        for (Recipe each : recipes) {
            PastState state = new PastState(each);
            states.put(each.object(), state);
            each.files()
                    .forEach(file -> Objects.requireNonNull(places.get(file.number()))
                            .readSnapshot(file.snapshot(), state::readFile));
        }
        read(0, (position, type, data) -> {
            if (type == RecordType.COMMIT) {
                for (CommitRecord.Section each : CommitRecord.read(data).sections()) {
                    PastState state = states.get(byNumber.get(each.object()));
                    if (state != null) {
                        state.readCommit(position, each);
                    }
                }
            } else if (RecordType.isCall(type)
                    || type == RecordType.DECLARATION
                    || type == RecordType.ABORT
                    || type == RecordType.CHECKPOINT) {
                long number = data.getLong(data.position());
                PastState state = states.get(byNumber.get(number == 0 ? position : number));
                if (state != null) {
                    state.readLog(position, type, data);
                }
            }
        });
        return List.copyOf(states.values());
    }
}
