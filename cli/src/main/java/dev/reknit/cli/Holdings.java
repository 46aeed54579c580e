package dev.reknit.cli;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.journal.CommitRecord;
import dev.reknit.runtime.journal.Declaration;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** All objects of a store, by the heads of its snapshots and its log. */
final class Holdings {
    private final Map<Identity, List<Checkpoint>> checkpoints = new LinkedHashMap<>();
    private final LogIndex index = new LogIndex();
    private final Map<Long, Identity> names = new HashMap<>();
    private final Map<Long, Long> marks = new HashMap<>();
    private final Map<Long, Checkpoint> byNumber = new HashMap<>();
    private final Map<UUID, UnitRecord> inDoubt = new LinkedHashMap<>();

    private Holdings() {}

    /** Reads them. Snapshots whose heads are damaged are left out. */
    static Holdings of(Store store) {
        Holdings holdings = new Holdings();
        for (Snapshot each : store.snapshots()) {
            holdings.add(store, each);
        }
        store.read(store.first(), (position, type, data) -> {
            holdings.note(position, type, data.duplicate());
            holdings.index.read(position, type, data);
        });
        return holdings;
    }

    private void note(long position, int type, ByteBuffer data) {
        if (type == RecordType.DECLARATION) {
            Declaration declaration = Declaration.read(data);
            Identity identity = new Identity(declaration.name(), declaration.key());
            names.put(declaration.objectAt(position), identity);
            checkpoints.computeIfAbsent(identity, any -> new ArrayList<>());
        } else if (type == RecordType.ABORT) {
            data.getLong();
            marks.put(data.getLong(), position);
        } else if (type == RecordType.UNIT) {
            UnitRecord unit = UnitRecord.read(data);
            if (unit.kind() == UnitRecord.Kind.PREPARED) {
                inDoubt.put(unit.id(), unit);
            } else {
                inDoubt.remove(unit.id());
            }
        }
    }

    private void add(Store store, Snapshot snapshot) {
        try {
            store.readHead(snapshot, (number, type, data) -> {
                if (type == CheckpointHeader.TYPE) {
                    CheckpointHeader header = CheckpointHeader.read(data);
                    Checkpoint checkpoint = new Checkpoint(snapshot, header);
                    byNumber.put(snapshot.number(), checkpoint);
                    names.put(header.number(), header.identity());
                    checkpoints
                            .computeIfAbsent(header.identity(), any -> new ArrayList<>())
                            .add(checkpoint);
                }
            });
        } catch (StoreCorruptException damaged) {
            // reknit verify tells; what is left is what there is.
        }
    }

    /** By name, then by key. */
    List<StoredObject> all() {
        List<StoredObject> all = new ArrayList<>();
        checkpoints.keySet().forEach(each -> all.add(object(each)));
        all.sort(Comparator.comparing(StoredObject::name).thenComparing(each -> each.key() == null ? "" : each.key()));
        return all;
    }

    StoredObject object(Identity identity) {
        return new StoredObject(
                identity.name(),
                identity.key(),
                checkpoints.getOrDefault(identity, List.of()),
                index.find(index.numberOf(identity.name(), identity.key())));
    }

    @Nullable
    Checkpoint checkpoint(long number) {
        return byNumber.get(number);
    }

    /** Reports the atomic calls on some objects whose outcome this store does not have. */
    void reportDoubts(List<StoredObject> objects, PrintWriter to) {
        for (UnitRecord unit : inDoubt.values()) {
            List<Identity> changed =
                    unit.parts().stream().map(each -> identity(each.object())).toList();
            objects.stream()
                    .filter(each -> changed.contains(each.identity()))
                    .forEach(each -> to.println(each + ": " + Texts.plain(unit.method())
                            + " is in doubt, and not included. See: reknit in-doubt"));
        }
    }

    /** As {@link #named}, with the number as the name of an unknown object. */
    Identity identity(long number) {
        return Objects.requireNonNullElseGet(named(number), () -> new Identity("object " + number, null));
    }

    /** Who has a number in the log; null if nothing that is left tells. */
    @Nullable
    Identity named(long number) {
        return names.get(number);
    }

    /** Where the mark is which says that a call did not happen; null if it did. */
    @Nullable
    Long mark(long call) {
        return marks.get(call);
    }

    /** How many calls on an object behind a position happened, atomic ones that changed it among them. */
    long calls(Store store, StoredObject holding, long after) {
        LoggedObject logged = holding.logged();
        long[] calls = {0};
        if (logged != null && logged.last() > after) {
            store.read(Math.max(store.first(), after + 1), (position, type, data) -> {
                if (mark(position) == null && called(type, data).anyMatch(each -> each == logged.number())) {
                    calls[0]++;
                }
            });
        }
        return calls[0];
    }

    /** Returns the numbers of the objects that a record is a call on. */
    static LongStream called(int type, ByteBuffer data) {
        if (type == RecordType.COMMIT) {
            CommitRecord commit = CommitRecord.read(data);
            return commit.isOfCall()
                    ? commit.sections().stream().mapToLong(CommitRecord.Section::object)
                    : LongStream.empty();
        }
        if (type == RecordType.UNIT) {
            UnitRecord unit = UnitRecord.read(data);
            return unit.kind().isKept()
                    ? unit.parts().stream().mapToLong(UnitRecord.Part::object).distinct()
                    : LongStream.empty();
        }
        return RecordType.isCall(type) ? LongStream.of(data.getLong()) : LongStream.empty();
    }
}
