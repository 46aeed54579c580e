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
 * The highest fencing token under which a store was written, for each lock and leader role. A <em>lease</em> is the
 * hold of such a lock or role, and its <em>token</em> is a number that is higher for each later holder. A holder
 * normally detects an expired lease by its own clock. If its machine was paused, the store rejects its writes, provided
 * that a later holder has written.
 *
 * <p>A <em>keyed</em> lock guards one key or object. Their number is unbounded, so there are two ways to keep their
 * tokens:
 *
 * <ul>
 *   <li>In an ordinary store, all keyed locks have one <em>common</em> token, which bounds the memory. Holders of
 *       different keys overlap in time, so only the value that it had when this process read the journal fences a
 *       holder. That suffices: from then on no other process writes, and within this process the holders of a key are
 *       sequential.
 *   <li>The store of one object of a shared store moves between processes while holders of different keys overlap. It
 *       therefore has a token for each key, which is dropped when its record is pruned.
 * </ul>
 *
 * <p>A token is a journal record that precedes the first record written under it, so it needs no extra fsync. Users of
 * the store do not see these records. Thread-safe.
 */
final class FencingTokens {
    /** The record type of tokens, distinct from those of durable objects. */
    private static final int TYPE = 10;

    /**
     * "RKNITTOK". Each token record starts with it, since an application that appends directly may use the same type.
     */
    private static final long MAGIC = 0x524B4E4954544F4BL;

    private final Store store;
    private final Environment environment;

    /** The tokens by the name of their lease. The common token has the name {@link KeyedLockNames#ALL}. */
    private final Map<String, Token> highest = new ConcurrentHashMap<>();

    /** Whether the journal has been read from its beginning, as it is when durable objects are indexed. */
    private volatile boolean isJournalRead;

    /** The common token of the keyed locks when the journal was read; 0 if it had none. */
    private volatile long commonTokenWhenRead;

    /** Whether each keyed lock has its own token instead of the common one. */
    private final boolean hasTokenPerKey;

    /** A token, and the position of its record. */
    private record Token(long number, long position) {}

    FencingTokens(Store store, Environment environment) {
        this.store = store;
        this.hasTokenPerKey = store instanceof InlineStore; // The store of one object of a shared store.
        this.environment = environment;
    }

    /** Returns the name of a lease, or that of the common token if the lease is a keyed lock. */
    private static String ownOrCommonName(String lease) {
        return KeyedLockNames.tokenName(lease);
    }

    static boolean isToken(int type, ByteBuffer data) {
        return type == TYPE && data.remaining() >= 2 * Long.BYTES && data.getLong(data.position()) == MAGIC;
    }

    /** Reads the journal. Notes the tokens on the first full read, and passes all other records to the reader. */
    void read(long from, RecordReader reader) {
        boolean isFirstFullRead = !isJournalRead && from <= store.first();
        store.read(from, (position, type, data) -> {
            if (!isToken(type, data)) {
                reader.read(position, type, data);
            } else if (isFirstFullRead) {
                note(position, data);
            }
        });
        if (isFirstFullRead) {
            // Future leases must get higher tokens than the stored ones, which may stem from another lock store.
            highest.forEach(
                    (name, token) -> LeaseRegistry.of(environment).goOnAbove(ownOrCommonName(name), token.number()));
            commonTokenWhenRead =
                    highest.getOrDefault(KeyedLockNames.ALL, new Token(0, 0)).number();
            isJournalRead = true;
        }
    }

    /** Parses a token record: the magic number, the token, and the name of the lease. The latest record counts. */
    private void note(long position, ByteBuffer data) {
        data.position(data.position() + Long.BYTES);
        Token token = new Token(data.getLong(), position);
        highest.merge(
                StandardCharsets.UTF_8.decode(data).toString(),
                token,
                (one, other) -> one.position() > other.position() ? one : other);
    }

    private void ensureJournalRead() {
        if (!isJournalRead) {
            read(store.first(), (position, type, data) -> {});
        }
    }

    /**
     * Appends a record for a thread that holds leases.
     *
     * @throws StoreException if the thread has lost a lease; nothing is appended
     */
    long append(int type, RecordWriter data, Durability durability) {
        long position;
        synchronized (this) {
            ensureJournalRead();
            // This passes each lease of the thread to recordAndGetFence, and so may append tokens.
            String lost = Lease.lost(this::recordAndGetFence);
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

    /**
     * Appends the token of a lease if it is the highest so far. Returns the <em>fence</em>: the lease is lost if its
     * token is lower than that.
     */
    private long recordAndGetFence(String lease, long token) {
        String name = hasTokenPerKey ? lease : ownOrCommonName(lease);
        Token known = highest.get(name);
        if (known == null || known.number() < token) {
            known = appendToken(name, token);
        }
        if (!KeyedLockNames.isKeyed(lease)) {
            return known.number();
        }
        if (hasTokenPerKey) {
            return Math.max(known.number(), commonTokenWhenRead);
        }
        // This process may have raised the common token for another key, so its current value does not count.
        return Math.max(token, commonTokenWhenRead);
    }

    private Token appendToken(String name, long number) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        Token token = new Token(
                number,
                store.append(TYPE, to -> to.putLong(MAGIC).putLong(number).put(text), Durability.ASYNC));
        highest.put(name, token);
        // As after reading the journal, future leases must exceed the token. For keyed locks, only that read counts.
        if (!KeyedLockNames.isKeyed(name)) {
            LeaseRegistry.of(environment).goOnAbove(name, number);
        }
        return token;
    }

    /**
     * Appends again the tokens whose records precede the position up to which the journal is about to be pruned, and
     * waits until all are durable. The tokens of single keys are dropped instead.
     */
    void carry(long before) {
        long last = 0;
        synchronized (this) {
            ensureJournalRead();
            highest.entrySet()
                    .removeIf(each ->
                            isTokenOfOneKey(each.getKey()) && each.getValue().position() < before);
            for (Map.Entry<String, Token> each : highest.entrySet()) {
                Token token = each.getValue();
                if (token.position() < before) {
                    token = appendToken(each.getKey(), token.number());
                }
                last = Math.max(last, token.position());
            }
        }
        if (last > 0) {
            store.awaitDurable(last);
        }
    }

    private static boolean isTokenOfOneKey(String name) {
        return !name.equals(ownOrCommonName(name));
    }
}
