package dev.reknit.cli;

import dev.reknit.runtime.durable.CheckpointHeader;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.journal.Declaration;
import dev.reknit.runtime.journal.LogIndex;
import dev.reknit.runtime.journal.LoggedObject;
import dev.reknit.runtime.journal.RecordType;
import dev.reknit.runtime.journal.UnitRecord;
import dev.reknit.runtime.store.Snapshot;
import dev.reknit.runtime.store.Store;
import dev.reknit.runtime.store.StoreCorruptException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** All objects of a store, by the heads of its snapshots and its log. */
final class Holdings {
    private final Map<Identity, List<Checkpoint>> checkpoints = new LinkedHashMap<>();
    private final LogIndex index = new LogIndex();
    private final Map<Long, Identity> names = new HashMap<>();
    private final Map<Long, Long> marks = new HashMap<>();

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
        }
    }

    private void add(Store store, Snapshot snapshot) {
        try {
            store.readHead(snapshot, (number, type, data) -> {
                if (type == CheckpointHeader.TYPE) {
                    CheckpointHeader header = CheckpointHeader.read(data);
                    names.put(header.number(), header.identity());
                    checkpoints
                            .computeIfAbsent(header.identity(), any -> new ArrayList<>())
                            .add(new Checkpoint(snapshot, header));
                }
            });
        } catch (StoreCorruptException damaged) {
            // reknit verify tells; what is left is what there is.
        }
    }

    /** By name, then by key. */
    List<StoredObject> all() {
        List<StoredObject> all = new ArrayList<>();
        checkpoints.forEach((identity, each) -> all.add(new StoredObject(
                identity.name(), identity.key(), each, index.find(index.numberOf(identity.name(), identity.key())))));
        all.sort(Comparator.comparing(StoredObject::name).thenComparing(each -> each.key() == null ? "" : each.key()));
        return all;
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
        return calls(store, List.of(holding), any -> after).getOrDefault(holding.identity(), 0L);
    }

    /** The same for those of several objects that have any, in one pass over the log. */
    Map<Identity, Long> calls(Store store, List<StoredObject> objects, ToLongFunction<StoredObject> after) {
        record Since(Identity identity, long position) {}
        Map<Long, Since> behind = new HashMap<>();
        long from = Long.MAX_VALUE;
        for (StoredObject each : objects) {
            LoggedObject logged = each.logged();
            long position = after.applyAsLong(each);
            if (logged != null && logged.last() > position) {
                behind.put(logged.number(), new Since(each.identity(), position));
                from = Math.min(from, position + 1);
            }
        }
        Map<Identity, Long> calls = new LinkedHashMap<>();
        if (!behind.isEmpty()) {
            store.read(
                    Math.max(store.first(), from),
                    (position, type, data) -> called(position, type, data)
                            .mapToObj(behind::get)
                            .filter(each -> each != null && position > each.position())
                            .forEach(each -> calls.merge(each.identity(), 1L, Long::sum)));
        }
        return calls;
    }

    /** The numbers of the objects that a record is a call on, if that happened. */
    private LongStream called(long position, int type, ByteBuffer data) {
        if (type == RecordType.UNIT) {
            UnitRecord unit = UnitRecord.read(data);
            return unit.kind().isKept()
                    ? unit.parts().stream().mapToLong(UnitRecord.Part::object).distinct()
                    : LongStream.empty();
        }
        return RecordType.isCall(type) && mark(position) == null ? LongStream.of(data.getLong()) : LongStream.empty();
    }
}
