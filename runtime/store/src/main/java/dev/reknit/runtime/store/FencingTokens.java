package dev.reknit.runtime.store;

import dev.reknit.Durability;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.KeyedLockNames;
import dev.reknit.runtime.lock.Lease;
import dev.reknit.runtime.lock.LeaseRegistry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * For each lock and lead, the highest token under which a store was written. A holder knows by its own clock that it is late, unless that stood still with its
 * machine; then the store knows, if a later holder was there.
 *
 * <p>All keyed locks share one token, which bounds the memory. Holders of different keys overlap, so it fences only
 * those that took their lock before this process read the store: from then on no other process writes, and within this
 * one the holders of a key follow each other.
 *
 * <p>A token is a record of the log before the first one that is written under it, so it costs no force of its own. Those who use the store do not see these
 * records. Safe for use by several threads.
 */
final class FencingTokens {
    /** The type of the records, beside those of durable objects. */
    private static final int TYPE = 10;

    /** "RKNITTOK". They begin with it, since a program that appends by itself may use the same type. */
    private static final long MAGIC = 0x524B4E4954544F4BL;

    private final Store store;
    private final Environment environment;
    private final Map<String, Token> highest = new ConcurrentHashMap<>();

    /** Whether the log was read from its beginning, as it is when durable objects are looked for. */
    private volatile boolean complete;

    /** The highest token of a keyed lock that was in the log when it was read. */
    private volatile long keyedFloor;

    /**
     * Whether each key has a token, until its record is pruned. An object of a shared store needs that, because it moves
     * while the holders of different keys overlap.
     */
    private final boolean byKey;

    private record Token(long number, long position) {}

    FencingTokens(Store store, Environment environment) {
        this.store = store;
        this.byKey = store instanceof InlineStore;
        this.environment = environment;
    }

    private static boolean isOfOneKey(String name) {
        return !name.equals(KeyedLockNames.tokenName(name));
    }

    static boolean isToken(int type, ByteBuffer data) {
        return type == TYPE && data.remaining() >= 2 * Long.BYTES && data.getLong(data.position()) == MAGIC;
    }

    /** Reads the log, and keeps the tokens in it to itself. */
    void read(long from, RecordReader reader) {
        boolean isFirst = !complete && from <= store.first();
        store.read(from, (position, type, data) -> {
            if (!isToken(type, data)) {
                reader.read(position, type, data);
            } else if (isFirst) {
                note(position, data);
            }
        });
        if (isFirst) {
            highest.forEach((name, token) ->
                    LeaseRegistry.of(environment).goOnAbove(KeyedLockNames.tokenName(name), token.number()));
            keyedFloor =
                    highest.getOrDefault(KeyedLockNames.ALL, new Token(0, 0)).number();
            complete = true;
        }
    }

    private void note(long position, ByteBuffer data) {
        data.position(data.position() + Long.BYTES);
        Token token = new Token(data.getLong(), position);
        highest.merge(
                StandardCharsets.UTF_8.decode(data).toString(),
                token,
                (one, other) -> one.position() > other.position() ? one : other);
    }

    private void complete() {
        if (!complete) {
            read(store.first(), (position, type, data) -> {});
        }
    }

    /**
     * Appends a record of a thread that has leases.
     *
     * @throws StoreException if it has lost one; nothing is appended
     */
    long append(int type, RecordWriter data, Durability durability) {
        long position;
        synchronized (this) {
            complete();
            String lost = Lease.lost(this::admit);
            if (lost != null) {
                throw new StoreException(
                        "Nothing was written to " + store + " by a method that has lost its lock: " + lost + ".", null);
            }
            position = store.append(type, data, Durability.ASYNC);
        }
        if (durability != Durability.ASYNC) {
            store.awaitDurable(position, durability);
        }
        return position;
    }

    private long admit(String name, long token) {
        String stored = byKey ? name : KeyedLockNames.tokenName(name);
        Token known = highest.get(stored);
        if (known == null || known.number() < token) {
            known = write(stored, token);
        }
        return KeyedLockNames.isKeyed(name) ? Math.max(byKey ? known.number() : token, keyedFloor) : known.number();
    }

    private Token write(String name, long number) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        Token token = new Token(
                number,
                store.append(TYPE, to -> to.putLong(MAGIC).putLong(number).put(text), Durability.ASYNC));
        highest.put(name, token);
        if (!KeyedLockNames.isKeyed(name)) {
            LeaseRegistry.of(environment).goOnAbove(name, number);
        }
        return token;
    }

    /** Returns when each token is safe behind a position where the log is about to be cut off. */
    void carry(long before) {
        long last = 0;
        synchronized (this) {
            complete();
            highest.entrySet()
                    .removeIf(
                            each -> isOfOneKey(each.getKey()) && each.getValue().position() < before);
            for (Map.Entry<String, Token> each : highest.entrySet()) {
                Token token = each.getValue();
                last = Math.max(
                        last, (token.position() < before ? write(each.getKey(), token.number()) : token).position());
            }
        }
        if (last > 0) {
            store.awaitDurable(last);
        }
    }
}
