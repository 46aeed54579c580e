package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The states that contain, or once contained, the parts of unwoven classes. Such parts have no mark, so a call on another
 * object finds their owner here. Parts and owners are held weakly. Thread-safe.
 */
final class PartOwners {
    /** Null until a state has such a part. */
    private static volatile @Nullable Map<Object, List<WeakReference<StateParts>>> all;

    private PartOwners() {}

    static boolean isUsed() {
        return all != null;
    }

    /** Adds an owner, given as a list of one element that all of its parts share. */
    static void add(Object part, List<WeakReference<StateParts>> owner) {
        Map<Object, List<WeakReference<StateParts>>> known = all;
        (known == null ? create() : known)
                .merge(
                        part,
                        owner,
                        (former, added) -> Stream.concat(added.stream(), former.stream())
                                .filter(each -> !each.refersTo(null))
                                .distinct()
                                .toList());
    }

    private static synchronized Map<Object, List<WeakReference<StateParts>>> create() {
        if (all == null) {
            all = Caffeine.newBuilder()
                    .weakKeys()
                    .executor(Runnable::run)
                    .<Object, List<WeakReference<StateParts>>>build()
                    .asMap();
        }
        return all;
    }

    /** Returns the owners of a part, the newest first; none if this thread has locked one of them. */
    static List<StateParts> unlocked(Object part) {
        Map<Object, List<WeakReference<StateParts>>> known = all;
        List<WeakReference<StateParts>> owners = known == null ? null : known.get(part);
        if (owners == null) {
            return List.of();
        }
        List<StateParts> found = new ArrayList<>(1);
        for (WeakReference<StateParts> each : owners) {
            StateParts owner = each.get();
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
