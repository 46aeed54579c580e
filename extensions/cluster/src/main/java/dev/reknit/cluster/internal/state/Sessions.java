package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Deduplicates calls that were sent twice. It keeps the numbers of each process's applied calls as ranges, which have
 * gaps only where a call never arrived. Not thread-safe.
 */
final class Sessions {
    /**
     * The maximum number of processes that are tracked. Beyond it, the process that has been idle longest is forgotten.
     */
    private static final int MAX_PROCESSES = 10_000;

    /**
     * For each process, its ranges of applied call numbers, as a map from the first to the last number of each range.
     * The process that called most recently comes last.
     */
    private final Map<UUID, TreeMap<Long, Long>> made = new LinkedHashMap<>(16, 0.75f, true);

    /** Records a call; returns false if it is a duplicate. */
    boolean add(UUID process, long number) {
        TreeMap<Long, Long> ranges = made.computeIfAbsent(process, _ -> new TreeMap<>());
        if (made.size() > MAX_PROCESSES) {
            made.remove(made.keySet().iterator().next());
        }
        Map.Entry<Long, Long> before = ranges.floorEntry(number);
        if (before != null && before.getValue() >= number) {
            return false;
        }
        long first = before != null && before.getValue() == number - 1 ? before.getKey() : number;
        Long after = ranges.remove(number + 1);
        ranges.put(first, after == null ? number : after);
        return true;
    }

    void write(DataOutput to) throws IOException {
        to.writeInt(made.size());
        for (Map.Entry<UUID, TreeMap<Long, Long>> each : made.entrySet()) {
            Wire.write(each.getKey(), to);
            to.writeInt(each.getValue().size());
            for (Map.Entry<Long, Long> range : each.getValue().entrySet()) {
                to.writeLong(range.getKey());
                to.writeLong(range.getValue());
            }
        }
    }

    void read(DataInput from) throws IOException {
        made.clear();
        for (int left = from.readInt(); left > 0; left--) {
            TreeMap<Long, Long> ranges = new TreeMap<>();
            made.put(Wire.readId(from), ranges);
            for (int more = from.readInt(); more > 0; more--) {
                ranges.put(from.readLong(), from.readLong());
            }
        }
    }
}
