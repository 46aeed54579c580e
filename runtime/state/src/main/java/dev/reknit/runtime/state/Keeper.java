package dev.reknit.runtime.state;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
 * the writes after it cost nothing. An object has one keeper; another state that holds it, too, has to compare it.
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
    static final long KEEPERS = (1L << Long.SIZE - 2 - NUMBER_BITS) - 1;

    static final AtomicLong LAST = new AtomicLong();
    private static final Map<Long, Reference> ALL = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Keeper> COLLECTED = new ReferenceQueue<>();

    /** Held by who gives an object a number, or ends that it is watched: else the number may be lost. By the hash of its class. */
    private static final Object[] LOCKS = new Object[64];

    static {
        for (int i = 0; i < LOCKS.length; i++) {
            LOCKS[i] = new Object();
        }
    }

    /** The numbers of those who have an object that bears the mark of another one. By identity. */
    private static final class Sharers {
        // In a class of its own, so that Caffeine is loaded only if it is needed.
        static final Cache<Object, Set<Long>> CACHE =
                Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();
    }

    /** Whether there was ever such an object. */
    private static volatile boolean anyShared;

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

    /** Whether an object bears a mark of this keeper. */
    public final boolean keeps(Marked object) {
        return keeper(object.reknit$mark()) == id;
    }

    /** The number that this keeper gave to an object; 0 if it gave none. */
    public final long number(Marked object) {
        long mark = object.reknit$mark();
        long number = (mark & NUMBERS) ^ salt;
        return keeper(mark) == id && number != salt && number <= highest ? number : 0;
    }

    /**
     * Gives an object a number, or 0 for none yet, and watches it from now on.
     *
     * @return false if another keeper has given it a number and is still in use, or the number is too large: the object is not marked then
     */
    public final boolean keep(Marked object, long number) {
        if (number > NUMBERS || (number != 0 && number == salt)) {
            return false;
        }
        if (number > highest) {
            highest = number;
        }
        long kept = unnumbered() | (number == 0 ? 0 : number ^ salt);
        if ((object.reknit$mark() | WATCHED | ASKED) == kept) {
            object.reknit$mark(kept);
            return true;
        }
        synchronized (lock(object)) {
            long mark = object.reknit$mark();
            long other = keeper(mark);
            if (other != 0 && other != id && (other != gone || LAST.get() > KEEPERS) && (mark & NUMBERS) != 0) {
                if (find(other) != null) {
                    return false;
                }
                gone = other;
            }
            object.reknit$mark(kept);
            return true;
        }
    }

    /** The mark of an object that is watched, and has no number yet. */
    final long unnumbered() {
        return WATCHED | ASKED | id << NUMBER_BITS;
    }

    /**
     * Notes that this state has an object, too, which may bear the mark of another keeper.
     *
     * @return whether it does
     */
    public final boolean share(Marked object) {
        long other = keeper(object.reknit$mark());
        if (other == id || find(other) == null) {
            return false;
        }
        Sharers.CACHE.get(object, any -> ConcurrentHashMap.newKeySet()).add(id);
        anyShared = true;
        return true;
    }

    /** Who has {@linkplain #share noted} that they have an object that bears the mark of another one, and are still in use. They may have given it away since. */
    public static List<Keeper> sharing(Object object) {
        Set<Long> ids = anyShared ? Sharers.CACHE.getIfPresent(object) : null;
        return ids == null
                ? List.of()
                : ids.stream().map(Keeper::find).filter(Objects::nonNull).toList();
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
                keeper = find(keeper(mark));
                if (keeper != null && UndoLog.isTakingBack(keeper)) {
                    return;
                }
                object.reknit$mark(mark & ~WATCHED);
            }
        }
        if (keeper != null) {
            keeper.told(object);
        } else if (mark < 0 && (mark & NUMBERS) != 0) {
            Orphans.tell(object);
        }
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
        Keeper keeper = find(keeper(collection.reknit$mark()));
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
        if ((mark & ASKED) != 0) {
            Keeper keeper = find(keeper(mark));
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
        return (mark & ASKED) != 0 && keeper(mark) != keeper(UndoLog.newborn());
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
        return object instanceof Marked marked ? find(keeper(marked.reknit$mark())) : null;
    }

    private static boolean isWatched(Object object) {
        return object instanceof Marked marked && marked.reknit$mark() < 0;
    }

    private static boolean isForeign(Object object, UndoLog log) {
        if (!(object instanceof Marked marked) || marked.reknit$mark() == 0) {
            return false;
        }
        Keeper keeper = find(keeper(marked.reknit$mark()));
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

    /** As {@link #reordered}, in a call on the object that this keeper is for. */
    protected void toldOfOrder(Marked table) {}

    /** A call on another object has failed, and taken back what it had written to those of this keeper. Called when its thread has no scope open any more; must not throw. */
    protected void takenBack() {}

    private static Object lock(Marked object) {
        return LOCKS[object.getClass().hashCode() & (LOCKS.length - 1)];
    }

    private static long keeper(long mark) {
        return (mark & ~(WATCHED | ASKED)) >>> NUMBER_BITS;
    }

    private static @Nullable Keeper find(long id) {
        Reference reference = ALL.get(id);
        return reference == null ? null : reference.get();
    }
}
