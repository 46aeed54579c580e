package dev.reknit.runtime.journal;

import dev.reknit.runtime.journal.UnitRecord.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The atomic units in a log that other stores take part in: those that were decided here, for which the others may ask, and those that are prepared
 * here and decided elsewhere. Safe for use by several threads.
 *
 * @hidden Internal; not part of the API.
 */
public final class UnitIndex {
    private final Map<UUID, Decided> decided = new ConcurrentHashMap<>();
    private final Map<UUID, UnitRecord> prepared = new ConcurrentHashMap<>();

    /** Those that others have decided, by who did; null once they were taken. */
    private @Nullable Map<String, List<UUID>> finished = new HashMap<>();

    /** Where the last record is that ended a doubt; 0 if none did. */
    private volatile long lastEnd;

    /** A decision, and where it stands. */
    public record Decided(long position, UnitRecord record) {}

    UnitIndex() {}

    /** Those that others have decided and that ended before the log was opened, by who did. Gives them once. */
    public synchronized Map<String, List<UUID>> takeFinished() {
        Map<String, List<UUID>> taken = finished == null ? Map.of() : finished;
        finished = null;
        return taken;
    }

    private synchronized void noteFinished(UnitRecord record) {
        if (finished != null && record.kind() == Kind.FINISHED) {
            finished.computeIfAbsent(record.stores().get(0), any -> new ArrayList<>())
                    .add(record.id());
        }
    }

    void note(long position, UnitRecord record) {
        if (record.kind() == Kind.PREPARED) {
            prepared.put(record.id(), record);
        } else if (record.kind() != Kind.DECIDED) {
            prepared.remove(record.id());
            lastEnd = position;
            noteFinished(record);
        } else if (!record.stores().isEmpty()) {
            decided.put(record.id(), new Decided(position, record));
        }
    }

    /** Whether it was decided here that a unit is kept. */
    public boolean isDecided(UUID id) {
        return decided.containsKey(id);
    }

    /** The decisions before a position that others may ask for. */
    public List<Decided> decidedBefore(long position) {
        return decided.values().stream()
                .filter(each -> each.position() < position)
                .toList();
    }

    /** Nobody will ask for it any more. */
    public void forget(UUID id) {
        decided.remove(id);
    }

    /** Those that are prepared here, and of which nothing says what became of them. */
    public List<UnitRecord> inDoubt() {
        return List.copyOf(prepared.values());
    }

    /** Whether a unit will never be asked for by this log's store, whatever happens: what became of it stands there, and is safe. */
    public boolean isSettled(UUID id, long durable) {
        return !prepared.containsKey(id) && lastEnd <= durable;
    }
}
