package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command.Found;
import dev.reknit.cluster.internal.protocol.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Collects the initial states of new objects, which arrive in chunks over several log entries. Guarded by the monitor
 * of the {@link ReplicatedState}.
 */
final class InitialStates {
    /** The chunks of the states that are not complete yet. */
    private final Map<UUID, TreeMap<Integer, byte[]>> offered = new LinkedHashMap<>();

    /** Adds a chunk, and returns the whole state if it is complete now. */
    byte @Nullable [] add(Found found) {
        TreeMap<Integer, byte[]> parts = offered.computeIfAbsent(found.founding(), _ -> new TreeMap<>());
        parts.put(found.part(), found.bytes());
        if (parts.size() < found.parts()) {
            return null;
        }
        offered.remove(found.founding());
        ByteBuffer whole = ByteBuffer.allocate(
                parts.values().stream().mapToInt(each -> each.length).sum());
        parts.values().forEach(whole::put);
        return whole.array();
    }

    void drop(UUID founding) {
        offered.remove(founding);
    }

    void clear() {
        offered.clear();
    }

    void write(DataOutput to) throws IOException {
        to.writeInt(offered.size());
        for (Map.Entry<UUID, TreeMap<Integer, byte[]>> each : offered.entrySet()) {
            Wire.write(each.getKey(), to);
            to.writeInt(each.getValue().size());
            for (Map.Entry<Integer, byte[]> part : each.getValue().entrySet()) {
                to.writeInt(part.getKey());
                Wire.write(part.getValue(), to);
            }
        }
    }

    void read(DataInput from) throws IOException {
        offered.clear();
        for (int left = from.readInt(); left > 0; left--) {
            TreeMap<Integer, byte[]> parts = new TreeMap<>();
            offered.put(Wire.readId(from), parts);
            for (int more = from.readInt(); more > 0; more--) {
                parts.put(from.readInt(), Wire.readBytes(from));
            }
        }
    }
}
