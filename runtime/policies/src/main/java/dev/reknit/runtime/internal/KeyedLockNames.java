package dev.reknit.runtime.internal;

/** The names of locks for one key or object. Their number is unbounded, so nothing may be kept for each of them. */
public final class KeyedLockNames {
    private static final String MARKER = "[key=";

    /** The name under which a single fencing token is kept for all keyed locks. This name appears in stored data. */
    public static final String ALL = of("lock ", "*");

    private KeyedLockNames() {}

    /** Returns the name of the lock for a key. */
    public static String of(String name, String key) {
        return name + MARKER + key + "]";
    }

    /** Returns whether a lease is the lock of a key. */
    public static boolean isKeyed(String lease) {
        return lease.endsWith("]") && lease.contains(MARKER);
    }

    /** Returns the name under which the highest token of a lease is kept. */
    public static String tokenName(String lease) {
        return isKeyed(lease) ? ALL : lease;
    }
}
