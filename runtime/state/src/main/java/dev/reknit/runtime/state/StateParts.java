package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.WeakReference;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The view that calls have of the {@linkplain dev.reknit.runtime.state parts} of one durable object, that is, of the
 * objects that are reachable from its state. The subclass supplies what the store knows. Used with the durable object's
 * lock held, unless a method says otherwise. It has three jobs, each with its section below:
 *
 * <p><b>Membership.</b> If a failed call has passed objects to a library, the rollback must restore those that are
 * parts, and leave caches, metrics and services alone. Most parts are {@linkplain #isKnown(Object) known}, because a
 * checkpoint has saved them or they carry a mark. An array or date that a journaled call has added since the last
 * checkpoint may not be. Only a search of the whole state distinguishes it from an outside object. That search is
 * deferred until a rollback needs the answer, or until repeated copies of the object have cost as much as the search
 * would.
 *
 * <p><b>Missed changes.</b> Two flags say that a call may have changed a part without copying it first. Reading a flag
 * resets it.
 *
 * <p><b>Use without the lock.</b> A call on another object may hold an unmarked part, such as a date. {@link #own}
 * registers such parts in the process-wide {@link PartOwners}, where that call finds this state. The call copies the
 * part, and is listed in {@code unlockedUsers} until it ends. Its {@link UnlockedUse} reads that list to find out
 * whether another call has used the part meanwhile.
 *
 * @hidden Internal; not part of the API.
 */
public abstract class StateParts {
    /** Whether any call has used a part without its lock. Until then, a copy needs no lookup of the owner. */
    private static volatile boolean hasUnlockedUses;

    /** The fixed cost of a copy, in references visited by a search. */
    private static final int COST_PER_COPY = 16;

    /** The objects that checkpoints do not know, by identity; null until needed. */
    private @Nullable Cache<Object, Candidate> candidates;

    /** The number of references that the last search visited. */
    private long searchCost;

    /** Whether {@link #membership(Object)} has ruled an object out because of an earlier search. */
    private boolean assumedOutside;

    /** Whether a call has waited for other threads, whose writes its undo log lacks. */
    private boolean joined;

    /** The entry that {@link PartOwners} has for the parts of this state; null until {@link #own} is called. */
    private PartOwners.@Nullable Owners asOwner;

    /** The calls that use a part without the lock, by part; null until needed. Guarded by its own monitor. */
    private volatile @Nullable Map<Object, UnlockedUse.Users> unlockedUsers;

    /** Whether an object belongs to a state. The constants are in increasing order of certainty that it belongs. */
    public enum Membership {
        OUTSIDE,
        UNKNOWN,
        PART
    }

    /** What is known about an object that may be a part, and what its copies have cost so far. */
    private static final class Candidate {
        private Membership membership = Membership.UNKNOWN;
        /** A token for the call that first copied the object; null if none has. */
        private @Nullable Object firstCall;

        private long copyCost;
    }

    /** Creates an instance that has not searched yet. */
    protected StateParts() {}

    // ---- supplied by the subclass

    /** The durable object; null if it was collected. */
    public abstract @Nullable Object root();

    /** Whether an object is known to be a part without a search. */
    public abstract boolean isKnown(Object object);

    /** Returns whether the state may have parts that are not known without a search. */
    protected abstract boolean mayHaveUnknown();

    /** Returns whether this thread is in the body of a journaled call, including one that a standby replays. */
    protected abstract boolean isInJournaledCall();

    /**
     * Returns whether the durable object logs its calls as commands, or may be replaying commands that were logged
     * earlier.
     */
    protected boolean replaysCalls() {
        return true;
    }

    /** Returns the objects that a JDK wrapper, such as a synchronized list, wraps. */
    public abstract List<Object> wrappedBy(Object wrapper);

    /** An estimate of the number of parts. */
    protected abstract long size();

    /** Warns that the code at a place has caused this many objects and elements to be copied. */
    protected abstract void reportExpensive(String place, long size);

    /** Returns whether a thread does the store's work, and makes no calls. */
    public boolean isBackground(Thread thread) {
        return false;
    }

    /**
     * Adds a part to those that the durable object compares with their saved contents to find changes. Called when a
     * call on another object has changed or restored the part. Needs no lock.
     */
    protected void watch(Object part) {}

    // ---- membership

    /** Whether an object is known to be a part of any of several states. */
    public static boolean isKnown(List<StateParts> owners, Object object) {
        for (int i = 0; i < owners.size(); i++) {
            if (owners.get(i).isKnown(object)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the most certain membership that an object has in any of several states. */
    public static Membership membership(List<StateParts> owners, Object object) {
        Membership best = Membership.OUTSIDE;
        for (int i = 0; i < owners.size() && best != Membership.PART; i++) {
            Membership each = owners.get(i).membership(object);
            best = each.compareTo(best) > 0 ? each : best;
        }
        return best;
    }

    /**
     * Returns what is known about an object without a new search. If the answer {@code OUTSIDE} rests on an earlier
     * search, that is noted for {@link #takeAssumedOutside}.
     */
    final Membership membership(Object object) {
        if (isKnown(object)) {
            return Membership.PART;
        }
        if (!mayHaveUnknown()) {
            return Membership.OUTSIDE;
        }
        Candidate candidate = candidates == null ? null : candidates.getIfPresent(object);
        Membership found = candidate == null ? Membership.UNKNOWN : candidate.membership;
        assumedOutside |= found == Membership.OUTSIDE;
        return found;
    }

    /**
     * Records the cost of copying an object that is not known to be inside or outside the state. Returns whether the
     * state should now be searched.
     *
     * @param call a token that identifies the running outermost call
     */
    final boolean charge(Object object, int size, Object call) {
        Candidate candidate = candidate(object);
        if (candidate.firstCall == null) {
            candidate.firstCall = call;
        }
        candidate.copyCost += (long) COST_PER_COPY + size;
        // The first call may still add the object to the state, so a search during it could not rule the object out.
        return candidate.firstCall != call && candidate.copyCost > cost();
    }

    /** The estimated cost of a walk over the whole state. */
    final long cost() {
        return Math.max(size(), searchCost);
    }

    /**
     * Searches the state for unknown parts.
     *
     * @param removed objects that the running call may have removed from the state. A rollback would bring them back,
     *     so the objects behind those that are known parts count as parts too
     * @param inQuestion objects that count as outside the state if they are not found. Objects first seen in this call
     *     are exempt, because the call may still add them to the state
     */
    final void search(List<Object> removed, List<Object> inQuestion, Object call) {
        PartWalk walk = new PartWalk(List.of(this), PartWalk.Depth.ALL, Set.of(), (part, layout, certain) -> {
            if (!isKnown(part)) {
                candidate(part).membership = Membership.PART;
            }
        });
        walk.from(root(), /* isStartAPart= */ true);
        removed.stream().filter(this::isKnown).forEach(each -> walk.from(each, /* isStartAPart= */ true));
        searchCost = walk.work();
        for (Object each : inQuestion) {
            Candidate candidate = candidate(each);
            boolean isFromEarlierCall = candidate.firstCall != null && candidate.firstCall != call;
            if (candidate.membership == Membership.UNKNOWN && isFromEarlierCall) {
                candidate.membership = Membership.OUTSIDE;
            }
        }
    }

    private Candidate candidate(Object object) {
        if (candidates == null) {
            candidates =
                    Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
        }
        return Objects.requireNonNull(candidates.get(object, _ -> new Candidate()));
    }

    // ---- missed changes

    /**
     * Returns, and resets, whether an object was left uncopied because an earlier search did not find it. It may have
     * become a part after that search.
     */
    public final boolean takeAssumedOutside() {
        boolean any = assumedOutside;
        assumedOutside = false;
        return any;
    }

    /** Notes that a call has waited for the work of other threads. Returns false if this was already noted. */
    final boolean noteJoined() {
        boolean first = !joined;
        joined = true;
        return first;
    }

    /**
     * Returns, and resets, whether a call has waited for other threads. Only a comparison of the whole state finds all
     * their writes.
     */
    public final boolean takeJoined() {
        boolean any = joined;
        joined = false;
        return any;
    }

    // ---- use without the lock

    /** Lets calls on other objects find this state by one of its unmarked parts. */
    public final void own(Object part) {
        if (asOwner == null) {
            asOwner = new PartOwners.Owners(new WeakReference<>(this), /* former= */ null);
        }
        PartOwners.add(part, asOwner);
    }

    /** Returns whether this durable object {@linkplain #own owns} a part that no other one may contain. */
    public final boolean isOnlyOwner(Object part) {
        return PartOwners.isOnlyIn(part, root());
    }

    /** Returns whether this state is the last one that has {@linkplain #own acquired} a part. */
    public final boolean isNewestOwner(Object part) {
        return PartOwners.newest(part) == this;
    }

    /** Returns whether any state {@linkplain #own owns} an unmarked part. */
    public static boolean isAnyOwned() {
        return PartOwners.isUsed();
    }

    /** Returns the durable objects that {@linkplain #own own} a part, or once did. */
    public static List<Object> owners(Object part) {
        return PartOwners.roots(part);
    }

    /** Returns the map of the parts in use without the lock, and creates it on first use. Any thread may call this. */
    public final synchronized Map<Object, UnlockedUse.Users> unlockedUsers() {
        if (unlockedUsers == null) {
            hasUnlockedUses = true;
            unlockedUsers = new IdentityHashMap<>(2);
        }
        return unlockedUsers;
    }

    /** Returns whether a running call on another object uses a part, and will report its changes. */
    public final boolean isUsedWithoutLock(Object part) {
        Map<Object, UnlockedUse.Users> users = unlockedUsers;
        if (users == null) {
            return false;
        }
        synchronized (users) {
            return users.containsKey(part);
        }
    }

    /** Notifies the calls that use a part without the lock that a call with the lock may have changed it. */
    static void usedUnderLock(Object part) {
        StateParts owner = hasUnlockedUses ? PartOwners.newest(part) : null;
        Map<Object, UnlockedUse.Users> running = owner == null ? null : owner.unlockedUsers;
        if (running != null) {
            synchronized (running) {
                UnlockedUse.Users users = running.get(part);
                if (users != null) {
                    users.usedUnderLock();
                }
            }
        }
    }

    /**
     * Returns whether another call may have made the change that the running one has found in an unlocked part. The
     * innermost scope's copy of the part is called <i>stale</i> in that case.
     */
    public static boolean isUsedByAnother(Object part, UndoLog log) {
        return log.scope(log.depth() - 1).touches().hasOnlyStaleCopy(part);
    }
}
