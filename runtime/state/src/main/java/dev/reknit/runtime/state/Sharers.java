package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Remembers the other durable objects that may still contain an object. For example, an order moves from a durable cart
 * to a durable archive. The order's {@linkplain dev.reknit.runtime.state mark} can name only one {@link ChangeTracker},
 * which is now the archive's. The cart might have another reference to the order, so its tracker is recorded here as a
 * <i>sharer</i>, and is still notified of writes.
 *
 * <p>Each sharer is stored with its <i>claim</i>: its own id and the number that it gave to the object, packed as in a
 * mark. Objects are held weakly and by identity. The caller holds the lock that {@code ChangeTracker} uses for the
 * object.
 *
 * <p>This class is separate so that Caffeine is loaded only when an object is first moved or shared.
 */
final class Sharers {

    private static final Cache<Object, Map<Long, Long>> CLAIMS =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    private Sharers() {}

    static void add(Object object, long trackerId, long claim) {
        Map<Long, Long> claims = Objects.requireNonNull(CLAIMS.get(object, _ -> new HashMap<>(2)));
        if (claims.put(trackerId, claim) == null && Integer.bitCount(claims.size()) == 1) {
            // Drop the claims of change trackers that are no longer open, since an object may outlive many trackers.
            // Doing so only when the size is a power of two spreads the cost.
            claims.keySet().removeIf(each -> ChangeTracker.open(each) == null);
        }
    }

    /** Returns a change tracker's claim on an object, or 0 if it has none. */
    static long claim(Object object, long trackerId) {
        Map<Long, Long> claims = CLAIMS.getIfPresent(object);
        return claims == null ? 0 : claims.getOrDefault(trackerId, 0L);
    }

    /** Removes a claim, and returns whether others remain. */
    static boolean remove(Object object, long trackerId) {
        Map<Long, Long> claims = CLAIMS.getIfPresent(object);
        if (claims == null) {
            return false;
        }
        claims.remove(trackerId);
        if (claims.isEmpty()) {
            CLAIMS.invalidate(object);
        }
        return !claims.isEmpty();
    }

    /** Returns the change trackers that are open, and removes the claims of the others. */
    static List<ChangeTracker> of(Object object) {
        Map<Long, Long> claims = CLAIMS.getIfPresent(object);
        if (claims == null) {
            return List.of();
        }
        List<ChangeTracker> open = new ArrayList<>(claims.size());
        for (long id : List.copyOf(claims.keySet())) {
            ChangeTracker tracker = ChangeTracker.open(id);
            if (tracker != null) {
                open.add(tracker);
            } else {
                boolean _ = remove(object, id);
            }
        }
        return open;
    }
}
