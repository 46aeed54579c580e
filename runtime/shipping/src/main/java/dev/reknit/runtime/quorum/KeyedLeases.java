package dev.reknit.runtime.quorum;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a register that many keyed locks share. A register cannot be deleted while a member is unreachable, so
 * keyed locks are hashed onto a fixed number of registers. Each lists only the leases that are held, and the highest
 * token that it has issued. Keys in one register do not exclude each other.
 *
 * <p>Every change resets the age of a register. Each lease therefore stores its remaining time, and every change
 * subtracts the register's age from it. The ages are lower bounds of disjoint intervals, so a lease may end late but
 * not early.
 */
final class KeyedLeases {
    static final String PREFIX = "keyed leases ";

    /** Part of the stored format: all processes must map a name to the same register. */
    private static final int REGISTERS = 256;

    private final Map<String, Held> held = new TreeMap<>();
    private long lastToken;

    record Held(long token, String holder, long remainingMillis) {}

    /** Parses a register of the given age, and drops the leases that have expired. */
    KeyedLeases(byte[] bytes, long ageMillis) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            lastToken = bytes.length == 0 ? 0 : in.readLong();
            while (in.available() > 0) {
                held.put(in.readUTF(), new Held(in.readLong(), in.readUTF(), in.readLong() - Math.max(0, ageMillis)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        held.values().removeIf(each -> each.remainingMillis < 0);
    }

    static String register(String lease) {
        return PREFIX + Math.floorMod(lease.hashCode(), REGISTERS);
    }

    Map<String, Held> held() {
        return held;
    }

    /** Returns the content with a new lease, or null if the lease is held. */
    byte @Nullable [] take(String name, String holder, long minToken, long millis) {
        lastToken = Math.max(lastToken + 1, minToken);
        return held.putIfAbsent(name, new Held(lastToken, holder, millis)) == null ? bytes() : null;
    }

    /**
     * Returns the content with a lease renewed, or released if {@code millis} is 0; null if the token no longer holds
     * the lease.
     */
    byte @Nullable [] extend(String name, long token, long millis) {
        Held last = held.remove(name);
        if (last == null || last.token != token) {
            return null;
        }
        if (millis > 0) {
            held.put(name, new Held(token, last.holder, millis));
        }
        return bytes();
    }

    private byte[] bytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeLong(lastToken);
            for (Map.Entry<String, Held> each : held.entrySet()) {
                out.writeUTF(each.getKey());
                out.writeLong(each.getValue().token);
                out.writeUTF(each.getValue().holder);
                out.writeLong(each.getValue().remainingMillis);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
