package dev.reknit.runtime.journal;

import dev.reknit.runtime.store.RecordReader;
import dev.reknit.runtime.store.Store;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Who is in a log, and where; made by reading it once when its store is opened, and kept by those who write. Safe for
 * use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class LogIndex implements RecordReader {
    private final Map<Long, LoggedObject> objects = new ConcurrentHashMap<>();
    private final Map<Named, Long> numbers = new ConcurrentHashMap<>();

    /** Where the last run of the program that ended in good order says so; 0 if none does. */
    private volatile long endedWell;

    private final UnitIndex units = new UnitIndex();
    private final ObjectRecords records = new ObjectRecords();

    private record Named(String name, @Nullable String key) {}

    @Override
    public void read(long position, int type, ByteBuffer data) {
        switch (type) {
            case RecordType.DECLARATION -> {
                LoggedObject unused = declared(position, Declaration.read(data));
            }
            case RecordType.CALL, RecordType.RETURNED -> object(data.getLong()).called(position);
            case RecordType.ABORT -> object(data.getLong()).aborted(position, data.getLong());
            case RecordType.RUN -> endedWell = data.get() == 0 ? position : endedWell;
            case RecordType.CHECKPOINT -> {
                LoggedPart part = LoggedPart.read(data);
                object(part.object()).checkpointed(position, part);
            }
            case RecordType.COMMIT -> {
                CommitRecord commit = CommitRecord.read(data);
                for (CommitRecord.Section each : commit.sections()) {
                    if (each.isInline() || each.spilledAt() != 0) {
                        object(each.object()).committed(position, each.spilledAt(), commit.isOfCall());
                    }
                }
            }
            case RecordType.UNIT -> unit(position, UnitRecord.read(data));
            default -> {
                // Of a later version, or of another part of the runtime.
            }
        }
    }

    /** Takes note of a declaration; what it is of. */
    LoggedObject declared(long position, Declaration declaration) {
        long number = declaration.objectAt(position);
        numbers.put(new Named(declaration.name(), declaration.key()), number);
        LoggedObject declared = object(number);
        declared.declared(position);
        return declared;
    }

    /** Takes note of what became of an atomic unit. */
    public void unit(long position, UnitRecord record) {
        if (record.kind().isKept()) {
            for (UnitRecord.Part each : record.parts()) {
                LoggedObject object = objects.get(each.object());
                if (object != null) {
                    object.decided(position, each.position());
                }
            }
        }
        units.note(position, record);
    }

    /** The atomic units that other stores take part in. */
    public UnitIndex units() {
        return units;
    }

    private LoggedObject object(long number) {
        return objects.computeIfAbsent(number, LoggedObject::new);
    }

    /**
     * Reads what the log has of one object, declarations, calls and checkpoints; records of others may be among them.
     *
     * @param store the log's
     * @param from the first position
     * @throws dev.reknit.runtime.store.StoreException if the log cannot be read
     */
    public void read(Store store, LoggedObject object, long from, RecordReader reader) {
        records.read(store, object, from, reader);
    }

    /** Nobody will read the records of an object again. */
    void recovered(LoggedObject object) {
        records.forget(object);
    }

    /** What there is of the object with a number; null if there is nothing. */
    public @Nullable LoggedObject find(long number) {
        return objects.get(number);
    }

    /** The number of the object with a name and key, if the log declares it; else 0. */
    public long numberOf(String name, @Nullable String key) {
        return numbers.getOrDefault(new Named(name, key), 0L);
    }

    /** An object goes by another name from now on. */
    public void pass(String from, String to, @Nullable String key, long number) {
        if (number != 0) {
            numbers.remove(new Named(from, key), number);
            numbers.putIfAbsent(new Named(to, key), number);
        }
    }

    /** The object with a name and key was given up: what there is of it so far is nobody's. */
    public void forget(String name, @Nullable String key) {
        Long number = numbers.remove(new Named(name, key));
        if (number != null) {
            objects.remove(number);
        }
    }

    /** Whether a run of the program ended in good order behind a position: no call was under way there that never came to its end. */
    boolean hasEndedWellAfter(long position) {
        return endedWell > position;
    }

    /** Gives the name and the key of each object that is declared. */
    public void names(BiConsumer<String, @Nullable String> to) {
        numbers.keySet().forEach(each -> to.accept(each.name(), each.key()));
    }

    /** All objects. */
    public Iterable<LoggedObject> all() {
        return objects.values();
    }

    /** How many calls there are. */
    public long entries() {
        long entries = 0;
        for (LoggedObject each : objects.values()) {
            entries += each.entries();
        }
        return entries;
    }
}
