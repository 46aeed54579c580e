package dev.reknit.cluster.internal.state;

import dev.reknit.cluster.internal.protocol.Command;
import dev.reknit.cluster.internal.protocol.Wire;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The holders of leases, according to the log. No clocks are compared: a member considers a lease expired when it has
 * itself seen no renewal for the lease's length. This is safe because the holder measures the length from the time of
 * its request, which is earlier than any member sees the renewal. Only the thread that applies log entries changes this
 * table; any thread may read it.
 */
public final class LeaseTable {
    private volatile Map<String, Held> held = new ConcurrentHashMap<>();

    /**
     * The value that is added to the index of an entry to form a fencing token. It makes the tokens exceed those of
     * lock stores used earlier, which are based on the time.
     */
    private long base;

    /**
     * A lease that is held.
     *
     * @param renewed the index of the entry that acquired or last renewed the lease
     * @param seenNanos the time at which this member learned of that entry
     */
    public record Held(Command.Take taken, long token, long renewed, long seenNanos) {
        public boolean hasExpired(long nowNanos) {
            return nowNanos - seenNanos >= taken.lengthNanos();
        }
    }

    @Nullable
    public Held find(String name) {
        return held.get(name);
    }

    public Collection<Held> all() {
        return held.values();
    }

    boolean isHeld(long token) {
        return held.values().stream().anyMatch(each -> each.token == token);
    }

    void take(Command.Take take, long index) {
        Held before = held.get(take.name());
        if (before == null || before.renewed == take.over()) {
            base = Math.max(base == 0 ? take.millis() : base, take.above() + 1 - index);
            held.put(take.name(), new Held(take, base + index, index, System.nanoTime()));
        }
    }

    void hold(Command.Hold hold, long index) {
        Held before = held.get(hold.name());
        if (before == null || before.token != hold.token()) {
            return;
        }
        if (hold.renews()) {
            held.put(hold.name(), new Held(before.taken, before.token, index, System.nanoTime()));
        } else {
            held.remove(hold.name());
        }
    }

    void write(DataOutput to) throws IOException {
        to.writeLong(base);
        to.writeInt(held.size());
        for (Held each : held.values()) {
            Wire.write(each.taken.encoded(), to);
            to.writeLong(each.token);
            to.writeLong(each.renewed);
        }
    }

    void read(DataInput from) throws IOException {
        base = from.readLong();
        Map<String, Held> read = new ConcurrentHashMap<>();
        for (int left = from.readInt(); left > 0; left--) {
            Command.Take taken = (Command.Take) Command.read(Wire.readBytes(from));
            read.put(taken.name(), new Held(taken, from.readLong(), from.readLong(), System.nanoTime()));
        }
        held = read;
    }
}
