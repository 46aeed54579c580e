package dev.reknit.runtime.state;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Knows the objects of one state by the marks that they bear, and is told when one is written outside of a scope: by another thread, by
 * code that took it out of the state, by a call that is not guarded. What is written in a scope, the {@link UndoLog} knows.
 *
 * <p>A mark has, from its lower end, the number that the keeper gave to the object (0 if it has none yet), the keeper's own, and in the
 * sign whether the object is <i>watched</i>; the bit below says whether it is to be told when the object hands out what cannot tell by itself. A write looks at the sign only. The first one after the object was watched ends that and is told, so
 * the writes after it cost nothing.
 *
 * <p>An object has one <i>owner</i>: the keeper that has numbered it last. A keeper cannot know at once whether its
 * state has given the object away, so a former owner stays a {@linkplain Sharers sharer}. It keeps its number and is
 * notified of writes, until it has searched its state and {@linkplain #release released} the object.
 *
 * <p>A mark with a number is {@linkplain #bound bound} to the identity of its object. Reflection may copy it to another
 * object, where it decodes to no keeper's number.
 *
 * <p>A write and the watching of its object race: the write may be seen by nobody if it is made while the object is read. Who reads objects that it has
 * just begun to watch therefore reads them once more, later. A write that comes later than that is told: the mark is volatile, so no compiler looks at
 * it before a loop in place of each time.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class Keeper {
    private static final int NUMBER_BITS = 35;
    private static final long NUMBERS = (1L << NUMBER_BITS) - 1;
    private static final long WATCHED = Long.MIN_VALUE;
    private static final long ASKED = WATCHED >>> 1;
    private static final long SHARED = ASKED >>> 1;
    private static final long FLAGS = WATCHED | ASKED | SHARED;
    private static final int FLAG_BITS = 3;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;
    static final long KEEPERS = (1L << Long.SIZE - FLAG_BITS - NUMBER_BITS) - 1;

    static final AtomicLong LAST = new AtomicLong();

    /** The highest number that any keeper has given. */
    private static final AtomicLong HIGHEST = new AtomicLong();

    private static final Map<Long, Reference> ALL = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Keeper> COLLECTED = new ReferenceQueue<>();

    /** Held by who gives an object a number, or ends that it is watched: else the number may be lost. By the hash of its class. */
    private static final Object[] LOCKS = new Object[64];

    static {
        for (int i = 0; i < LOCKS.length; i++) {
            LOCKS[i] = new Object();
        }
    }

    private static final class Reference extends WeakReference<Keeper> {
        private final long id;

        Reference(Keeper keeper, long id) {
            super(keeper, COLLECTED);
            this.id = id;
        }
    }

    /** Unique among the keepers in use. Each load of an object takes one, so they wrap around. */
    private final long id;

    /**
     * Scrambles the numbers in marks, differently after each wraparound. The mark of an earlier keeper with this id then
     * decodes to a number far beyond {@link #highest}, and is ignored.
     */
    private final long salt;

    private long highest;

    /** Another one that is not in use any more, and whose objects are this one's; 0 if none was met. */
    private long gone;

    private volatile boolean sharesUnmarked;

    /** Creates one that knows no object. */
    protected Keeper() {
        for (Object each = COLLECTED.poll(); each != null; each = COLLECTED.poll()) {
            ALL.remove(((Reference) each).id, each);
        }
        long next;
        do {
            next = LAST.incrementAndGet();
        } while ((next & KEEPERS) == 0 || ALL.putIfAbsent(next & KEEPERS, new Reference(this, next & KEEPERS)) != null);
        id = next & KEEPERS;
        salt = Long.reverse(next / (KEEPERS + 1)) >>> (Long.SIZE - NUMBER_BITS);
    }

    // ---- what the owner of the state does

    /** Returns whether this keeper owns an object. */
    public final boolean keeps(Marked object) {
        return owner(object) == id;
    }

    /** Returns the number that this keeper gave to an object, as its owner or a sharer; 0 if it gave none. */
    public final long number(Marked object) {
        long mark = object.reknit$mark();
        long claim = bound(object, mark);
        if (keeper(claim) == id || (mark & SHARED) == 0) {
            return numberIn(claim);
        }
        synchronized (lock(object)) {
            return numberIn(keeps(object) ? bound(object, object.reknit$mark()) : Sharers.claim(object, id));
        }
    }

    private long numberIn(long claim) {
        long number = (claim & NUMBERS) ^ salt;
        return keeper(claim) == id && number != salt && number <= highest ? number : 0;
    }

    /**
     * Gives an object a number, or 0 for none yet, and watches it from now on. A sharer only renews the watch.
     *
     * @return false if another keeper has given it a number and is still in use, or the mark cannot hold the number
     */
    public final boolean keep(Marked object, long number) {
        return claim(object, number, false);
    }

    /**
     * As {@link #keep}, but takes the object from another keeper if both {@linkplain #allowsTakeover allow} that. The
     * former owner becomes a sharer, unless it is closed.
     */
    public final boolean takeOver(Marked object, long number) {
        return claim(object, number, allowsTakeover());
    }

    private boolean claim(Marked object, long number, boolean takesOver) {
        long claim = id << NUMBER_BITS | (number == 0 ? 0 : number ^ salt);
        if (number > NUMBERS || (number != 0 && (number == salt || (bound(object, claim) & NUMBERS) == 0))) {
            return false;
        }
        if (number > highest) {
            highest = number;
            if (number > HIGHEST.get()) {
                HIGHEST.accumulateAndGet(number, Math::max);
            }
        }
        if (object.reknit$mark() == (WATCHED | ASKED | bound(object, claim))) {
            return true;
        }
        synchronized (lock(object)) {
            long mark = object.reknit$mark();
            long former = bound(object, mark);
            boolean isShared = (mark & SHARED) != 0;
            Keeper owner = otherOwner(former);
            if (owner != null && !(takesOver && owner.allowsTakeover())) {
                boolean isSharer = isShared && Sharers.claim(object, id) == claim;
                if (isSharer) {
                    object.reknit$mark(mark | WATCHED | ASKED);
                }
                return isSharer;
            }
            if (owner != null && !owner.isClosed()) {
                Sharers.add(object, owner.id, former);
                isShared = true;
            }
            isShared = isShared && Sharers.remove(object, id);
            object.reknit$mark(WATCHED | ASKED | (isShared ? SHARED : 0) | bound(object, claim));
            return true;
        }
    }

    /** Returns the keeper of a claim, if that is another one, is in use, and has numbered the object. */
    private @Nullable Keeper otherOwner(long claim) {
        long other = keeper(claim);
        if (other == id || (claim & NUMBERS) == 0 || (other == gone && LAST.get() <= KEEPERS)) {
            return null;
        }
        Keeper owner = find(other);
        if (owner == null && other <= LAST.get()) {
            gone = other;
        }
        return owner == null || owner.numberIn(claim) == 0 ? null : owner;
    }

    /** The mark of an object that is watched, and has no number yet. */
    final long unnumbered() {
        return WATCHED | ASKED | id << NUMBER_BITS;
    }

    /**
     * Becomes a sharer without a number, if another keeper owns an object.
     *
     * @return whether one does
     */
    public final boolean share(Marked object) {
        synchronized (lock(object)) {
            long other = owner(object);
            if (other == id || find(other) == null) {
                return false;
            }
            Sharers.add(object, id, id << NUMBER_BITS);
            object.reknit$mark(object.reknit$mark() | SHARED);
            return true;
        }
    }

    /** Makes this keeper and the sharers of an object the sharers of something in it that bears no mark. */
    public final void shareUnmarked(Object part, Marked holder) {
        List<Keeper> all = new ArrayList<>(sharing(holder));
        all.add(this);
        synchronized (lock(part)) {
            for (Keeper each : all) {
                Sharers.add(part, each.id, each.id << NUMBER_BITS);
                each.sharesUnmarked = true;
            }
        }
    }

    /** Gives up an object that the state does not have any more. If this keeper owns it, a sharer succeeds it. */
    public final void release(Object part) {
        synchronized (lock(part)) {
            boolean isShared = Sharers.remove(part, id);
            if (part instanceof Marked object) {
                long mark = object.reknit$mark();
                List<Keeper> heirs = keeps(object) ? Sharers.of(object) : List.of();
                if (!heirs.isEmpty()) {
                    long heir = heirs.get(0).id;
                    mark = (mark & FLAGS) | bound(object, Sharers.claim(object, heir));
                    isShared = Sharers.remove(object, heir);
                }
                object.reknit$mark(isShared ? mark : mark & ~SHARED);
            }
        }
    }

    /** Returns whether an object may have sharers. */
    public static boolean isShared(Marked object) {
        return (object.reknit$mark() & SHARED) != 0;
    }

    /** Returns the open keepers that may have an object besides its owner. They may have given it away. */
    public static List<Keeper> sharing(Object object) {
        if (!(object instanceof Marked marked && isShared(marked))) {
            return List.of();
        }
        synchronized (lock(marked)) {
            List<Keeper> open = Sharers.of(marked);
            if (open.isEmpty()) {
                marked.reknit$mark(marked.reknit$mark() & ~SHARED);
            }
            return open;
        }
    }

    /** Notifies the other keepers that may have an object, after a call on this one's state has changed it. */
    public final void notifyOthers(Object part) {
        if (part instanceof Marked marked ? isShared(marked) : sharesUnmarked) {
            for (Keeper each : all(part)) {
                if (each != this) {
                    each.sharedWritten(part);
                }
            }
        }
    }

    /** Returns the sharers of an object, and then its owner. */
    private static List<Keeper> all(Object part) {
        synchronized (lock(part)) {
            List<Keeper> all = new ArrayList<>(part instanceof Marked ? sharing(part) : Sharers.of(part));
            Keeper owner = of(part);
            if (owner != null) {
                all.add(owner);
            }
            return all;
        }
    }

    /** Restores the mark of a numbered object, if reflection has replaced it with the mark of another object. */
    static void restore(Marked object, long mark) {
        if (object.reknit$mark() != mark) {
            synchronized (lock(object)) {
                if (isNumbered(object, mark) && !isNumbered(object, object.reknit$mark())) {
                    object.reknit$mark(mark);
                }
            }
        }
    }

    private static boolean isNumbered(Marked object, long mark) {
        long claim = bound(object, mark);
        Keeper keeper = find(keeper(claim));
        return keeper != null && keeper.numberIn(claim) != 0;
    }

    /** Is not in use any more: other keepers may have its objects. */
    public final void retire() {
        ALL.computeIfPresent(id, (any, known) -> known.refersTo(this) ? null : known);
    }

    // ---- what is told

    /** A watched object was written outside of a scope. Called by what writes, after the write. */
    public static void written(Marked object) {
        Keeper keeper = null;
        long mark;
        synchronized (lock(object)) {
            mark = object.reknit$mark();
            if (mark < 0) {
                keeper = of(object);
                if (keeper != null && UndoLog.isTakingBack(keeper)) {
                    return;
                }
                object.reknit$mark(mark & ~WATCHED);
            }
        }
        if (mark < 0 && (mark & SHARED) != 0) {
            all(object).forEach(each -> each.sharedWritten(object));
        } else if (keeper != null) {
            keeper.told(object);
        } else if (mark < 0 && (mark & NUMBERS) != 0 && wasIssued(bound(object, mark))) {
            Orphans.tell(object);
        }
    }

    /** Returns whether any keeper can have made a claim. A mark that reflection has copied decodes to random bits. */
    private static boolean wasIssued(long claim) {
        long last = LAST.get();
        return last > KEEPERS || (keeper(claim) <= last && (claim & NUMBERS) <= HIGHEST.get());
    }

    /**
     * The same for woven code.
     *
     * @param known whether the {@link UndoLog} knows of the write if a scope is open; then it is not told
     */
    public static void written(Marked object, boolean known) {
        UndoLog log = UndoLog.current();
        if (log == null || !(known || log.repeatsWritesOf(object))) {
            written(object);
        }
    }

    /**
     * What a watched map has for a key was changed outside of a scope, or whether a watched set has an element. Called by what writes, after the change: a
     * checkpoint may be taken in the moment when it is told, and would not have what comes later.
     */
    public static void written(Marked collection, @Nullable Object key) {
        Keeper keeper = isShared(collection) ? null : of(collection);
        if (keeper == null || (!UndoLog.isTakingBack(keeper) && !keeper.told(collection, key))) {
            written(collection);
        }
    }

    /**
     * A rollback has left a hash table in another iteration order, to which the calls that stand do not lead. The keeper of one that is foreign to the call is
     * {@linkplain #takingBack told of the change} anyway.
     */
    public static void reordered(Marked table) {
        Keeper keeper = of(table);
        if (keeper != null && UndoLog.ofThread().isIn(keeper)) {
            keeper.toldOfOrder(table);
        }
    }

    /**
     * Outside of scopes, code took something out of an object that cannot tell by itself when it is changed: an array, a date, an object that
     * is not woven.
     *
     * @param part what it is; null if it may be any
     */
    public static void met(Marked holder, @Nullable Object part) {
        long mark = holder.reknit$mark();
        if ((mark & ASKED) != 0 && (mark & SHARED) != 0) {
            all(holder).forEach(each -> each.handedOut(holder, part));
        } else if ((mark & ASKED) != 0) {
            Keeper keeper = of(holder);
            if (keeper == null || !keeper.handedOut(holder, part)) {
                synchronized (lock(holder)) {
                    holder.reknit$mark(holder.reknit$mark() & ~ASKED);
                }
            }
        }
    }

    /** The same for what collections hand out, of whatever kind. */
    public static void handingOut(Marked holder, @Nullable Object part) {
        if ((holder.reknit$mark() & ASKED) != 0 && !(part instanceof TrackedCollection) && CopyRules.isCopied(part)) {
            met(holder, part);
        }
    }

    /** As {@link #handingOut} in a scope, where it counts only if no call on the object is open that the holder is a part of. */
    public static void reading(Marked holder, @Nullable Object part) {
        if (mayBeOfAnother(holder) && !(part instanceof TrackedCollection) && CopyRules.isCopied(part)) {
            metIfOfAnother(holder, part);
        }
    }

    /** The same for all that it holds. */
    public static void reading(Marked holder) {
        if (mayBeOfAnother(holder)) {
            metIfOfAnother(holder, null);
        }
    }

    private static boolean mayBeOfAnother(Marked holder) {
        long mark = holder.reknit$mark();
        return (mark & ASKED) != 0 && keeper(bound(holder, mark)) != keeper(UndoLog.newborn());
    }

    private static void metIfOfAnother(Marked holder, @Nullable Object part) {
        UndoLog log = UndoLog.current();
        if (log == null || isForeign(holder, log)) {
            met(holder, part);
        }
    }

    /** The same as {@link #handingOut} for all that an object holds of such kinds. */
    public static void met(Marked holder) {
        met(holder, null);
    }

    /**
     * Tells the keepers of objects that a thread has changed in scopes of which none is on the object that the keeper is for. Does not throw.
     *
     * @param from a mark of the log; entries from there on count
     */
    static void committed(UndoLog log, int from) {
        if (!ALL.isEmpty() && log.mark() > from) {
            log.changedSince(from, new ChangedObjects() {
                @Override
                public void changed(Object object) {
                    if (isWatched(object) && isForeign(object, log)) {
                        written((Marked) object);
                    }
                }

                @Override
                public void changed(Object collection, @Nullable Object key) {
                    if (isWatched(collection) && isForeign(collection, log)) {
                        written((Marked) collection, key);
                    }
                }
            });
        }
    }

    /**
     * The same for what is about to be taken back: a checkpoint may have been taken of it, or be taken before all is as it was. Does not throw.
     *
     * @return what to do when it was taken back
     */
    static List<Runnable> takingBack(UndoLog log, int from) {
        if (ALL.isEmpty() || log.mark() == from) {
            return List.of();
        }
        try {
            List<Runnable> told = new ArrayList<>();
            Set<@Nullable Keeper> keepers = Collections.newSetFromMap(new IdentityHashMap<>(0));
            log.changedSince(from, new ChangedObjects() {
                @Override
                public void changed(Object object) {
                    if (isForeign(object, log)) {
                        told.add(() -> tell((Marked) object));
                        keepers.add(of(object));
                    }
                }

                @Override
                public void changed(Object collection, @Nullable Object key) {
                    if (isForeign(collection, log)) {
                        told.add(() -> tell((Marked) collection, key));
                        keepers.add(of(collection));
                    }
                }
            });
            for (Keeper each : keepers) {
                if (each != null) {
                    log.afterwards(each::takenBack);
                }
            }
            return told;
        } catch (VirtualMachineError exhausted) {
            committed(log, from);
            return List.of();
        }
    }

    /**
     * Whose mark an object bears: it is a part of that state, or a call on it has created the object, which may have become a part since. Null if nobody's
     * who is still in use.
     */
    public static @Nullable Keeper of(Object object) {
        return object instanceof Marked marked ? find(owner(marked)) : null;
    }

    private static boolean isWatched(Object object) {
        return object instanceof Marked marked && marked.reknit$mark() < 0;
    }

    private static boolean isForeign(Object object, UndoLog log) {
        if (!(object instanceof Marked marked) || marked.reknit$mark() == 0) {
            return false;
        }
        if (isShared(marked)) {
            return all(marked).stream().anyMatch(each -> !log.isIn(each));
        }
        Keeper keeper = of(marked);
        return keeper != null && !log.isIn(keeper);
    }

    private static void tell(Marked object) {
        if (object.reknit$mark() < 0) {
            written(object);
        }
    }

    private static void tell(Marked collection, @Nullable Object key) {
        if (collection.reknit$mark() < 0) {
            written(collection, key);
        }
    }

    /**
     * An object was written, for the first time since it was watched. Called by whichever thread wrote it, with whatever locks that holds: must not
     * wait. May throw, to refuse the write, only if the thread is {@linkplain UndoLog#isOutside in no scope}.
     */
    protected abstract void told(Marked object);

    /**
     * What a watched map has for a key was changed, or whether a watched set has an element. Called for each change, as {@link #told(Marked)} is.
     *
     * @return whether that is known now, and the next key is to be told, too; if not, the collection is told as a whole, and not watched any more
     */
    protected boolean told(Marked collection, @Nullable Object key) {
        return false;
    }

    /**
     * Something that cannot tell by itself when it is changed was taken out of an object, outside of scopes. Whoever has it may change it from now on, so it has to
     * be compared. Called as {@link #told(Marked)} is.
     *
     * @param part what it is; null if it may be anything that the object holds, as the arrays that its fields refer to
     * @return whether the next one is to be told, too; if not, none is until the object is {@linkplain #keep kept} again
     */
    protected boolean handedOut(Marked holder, @Nullable Object part) {
        return false;
    }

    /**
     * An object was written that several keepers may have. Called as {@link #told(Marked)} is, but possibly for each
     * write, and also for those in calls on another state.
     */
    protected void sharedWritten(Object part) {
        if (part instanceof Marked marked) {
            told(marked);
        }
    }

    /** Returns whether it exchanges objects with other keepers. Called by any thread; must not wait. */
    protected boolean allowsTakeover() {
        return false;
    }

    /** Returns whether its state will never be saved again. Called by any thread; must not wait. */
    protected boolean isClosed() {
        return false;
    }

    /** As {@link #reordered}, in a call on the object that this keeper is for. */
    protected void toldOfOrder(Marked table) {}

    /** A call on another object has failed, and taken back what it had written to those of this keeper. Called when its thread has no scope open any more; must not throw. */
    protected void takenBack() {}

    private static Object lock(Object object) {
        return LOCKS[object.getClass().hashCode() & (LOCKS.length - 1)];
    }

    /** Converts between a mark and the claim in it, in both directions, and drops the flags. */
    private static long bound(Marked object, long mark) {
        long bits = mark & ~FLAGS;
        return (bits & NUMBERS) == 0 ? bits : bits ^ (System.identityHashCode(object) * GOLDEN_RATIO >>> FLAG_BITS);
    }

    private static long owner(Marked object) {
        return keeper(bound(object, object.reknit$mark()));
    }

    private static long keeper(long claim) {
        return (claim & ~FLAGS) >>> NUMBER_BITS;
    }

    /** Returns null if the keeper is closed or not in use. */
    static @Nullable Keeper open(long id) {
        Keeper keeper = find(id);
        return keeper == null || keeper.isClosed() ? null : keeper;
    }

    private static @Nullable Keeper find(long id) {
        Reference reference = ALL.get(id);
        return reference == null ? null : reference.get();
    }
}
