package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Maps an instance of an unwoven class to the durable objects whose states contain it, or once did. A woven object
 * names its owner in a field, its {@linkplain dev.reknit.runtime.state mark}. An unwoven one has no such field, so a
 * call on another object looks up the owner here. Parts and owners are held weakly. Thread-safe.
 *
 * @hidden Internal; not part of the API.
 */
public final class PartOwners {
    /** Null until a state has such a part. */
    private static volatile @Nullable Map<Object, Owners> all;

    /** Whether any part has had the states of two durable objects as owners. Spares most programs a lookup. */
    private static volatile boolean isAnyMoved;

    /** The owners of a part. Adding one takes constant time, since all objects of a class may share a default value. */
    public record Owners(
            WeakReference<StateParts> newest, @Nullable Set<StateParts> former) {
        private Owners with(Owners added) {
            StateParts last = newest.get();
            if (last == null || newest == added.newest) {
                return former == null ? added : new Owners(added.newest, former);
            }
            StateParts next = added.newest.get();
            if (next != null && next.root() != last.root()) {
                isAnyMoved = true;
            }
            Set<StateParts> others = former != null
                    ? former
                    : Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>(2)));
            others.add(last);
            return new Owners(added.newest, others);
        }

        private List<@Nullable StateParts> list() {
            List<@Nullable StateParts> list = new ArrayList<>(1);
            list.add(newest.get());
            if (former != null) {
                list.addAll(former);
            }
            return list;
        }
    }

    private PartOwners() {}

    /** Returns whether any state has ever had an unwoven part. */
    public static boolean isUsed() {
        return all != null;
    }

    /** Adds an owner to a part. Each owner passes the same {@code Owners} instance for all of its parts. */
    public static void add(Object part, Owners owner) {
        Map<Object, Owners> known = all;
        (known == null ? create() : known).merge(part, owner, Owners::with);
    }

    private static synchronized Map<Object, Owners> create() {
        if (all == null) {
            all = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, Owners>build()
                    .asMap();
        }
        return all;
    }

    static boolean isRegistered(Object part) {
        Map<Object, Owners> known = all;
        return known != null && known.containsKey(part);
    }

    /** Returns the owner that has most recently acquired a part; null if there is none. */
    public static @Nullable StateParts newest(Object part) {
        Map<Object, Owners> known = all;
        Owners owners = known == null ? null : known.get(part);
        return owners == null ? null : owners.newest.get();
    }

    /** Returns whether a woven or unwoven part may have had several durable objects as owners. */
    public static boolean mayHaveMoved(Object part) {
        if (part instanceof Marked marked) {
            return ChangeTracker.isShared(marked);
        }
        Map<Object, Owners> known = all;
        Owners owners = known == null || !isAnyMoved ? null : known.get(part);
        return owners != null && owners.former != null;
    }

    /** Returns whether a part is registered, and all its owners that still exist are states of one durable object. */
    public static boolean isOnlyIn(Object part, @Nullable Object root) {
        Map<Object, Owners> known = all;
        Owners owners = known == null ? null : known.get(part);
        if (owners == null) {
            return false;
        }
        for (StateParts owner : owners.list()) { // No stream, since a reload asks this for every part.
            Object other = owner == null ? null : owner.root();
            if (other != null && other != root) {
                return false;
            }
        }
        return true;
    }

    /** Returns the durable objects of a part's owners. */
    public static List<Object> roots(Object part) {
        Map<Object, Owners> known = all;
        Owners owners = known == null ? null : known.get(part);
        List<Object> roots = new ArrayList<>(2);
        for (StateParts owner : owners == null ? List.<StateParts>of() : owners.list()) {
            Object root = owner == null ? null : owner.root();
            if (root != null) {
                roots.add(root);
            }
        }
        return roots;
    }

    /** Returns the owners of a part, the newest first; none if this thread has locked one of them. */
    public static List<StateParts> unlocked(Object part) {
        Map<Object, Owners> known = all;
        Owners owners = known == null ? null : known.get(part);
        if (owners == null) {
            return List.of();
        }
        List<StateParts> found = new ArrayList<>(1);
        for (StateParts owner : owners.list()) {
            Object root = owner == null ? null : owner.root();
            if (root != null) {
                if (InstanceLock.of(root).isHeldByCurrentThread()) {
                    return List.of();
                }
                found.add(owner);
            }
        }
        return found;
    }
}
