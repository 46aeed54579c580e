package dev.reknit.runtime.state;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The change tracker of one durable object. It is notified of writes to the state that happen outside a checkpointed
 * call (a {@linkplain dev.reknit.runtime.state scope}), so that the next checkpoint can save them: writes by another
 * thread, by code that obtained a reference into the state, or by an unguarded call. Writes within a scope are in the
 * {@link UndoLog} instead.
 *
 * <h2>The life of a tracked object</h2>
 *
 * <ol>
 *   <li>When the object is saved or loaded, {@link #takeOver} gives it a number and <i>watches</i> it. The tracker is
 *       now its <i>owner</i>.
 *   <li>On the first write, the woven write barrier calls {@link #written(Marked)}. That ends the watch, so later
 *       writes cost nothing, and notifies the owner by {@link #notified(Marked)}.
 *   <li>The next checkpoint saves the object, and {@link #keep} watches it again.
 *   <li>If another tracker takes the object over, the former owner cannot know at once whether its own state still
 *       refers to it. It stays a {@linkplain Sharers sharer}, keeps its number, and is notified by
 *       {@link #sharedWritten} until it has searched its state and {@linkplain #release released} the object.
 *   <li>When the tracker's state will not be saved again, it is the <i>final state</i>, and {@link #noteInFinalState}
 *       flags its objects. Once the tracker is {@linkplain #retire retired} or garbage collected, they are
 *       {@link Orphans}: a write causes a warning, because nothing will save it.
 * </ol>
 *
 * <h2>Notifications</h2>
 *
 * <p>Woven code and tracked collections call the static methods, which find the trackers and invoke their callbacks:
 *
 * <ul>
 *   <li>{@code written} reports a write. The callback is {@code notified}, or {@code sharedWritten} for a shared
 *       object.
 *   <li>{@code met} reports an <i>exposure</i>: code has obtained an untracked object, such as a date, and can change
 *       it unnoticed. The callback is {@code handedOut}. For a single element, collections call {@code met}
 *       through a filter, which is {@code handingOut} outside a scope, and {@code reading} within one.
 * </ul>
 *
 * <h2>Numbers, claims and marks</h2>
 *
 * <p>Each tracked object has a {@code long} field, its {@linkplain Marked mark}:
 *
 * <pre>
 * | WATCHED | REPORTS_EXPOSURE | SHARED | IN_FINAL_STATE | tracker id: 25 bits | number: 35 bits, 0 for none |
 * </pre>
 *
 * <p>The object's <i>number</i> is encoded in two steps, so that a mark which is not valid decodes to no number:
 *
 * <ol>
 *   <li>A <i>claim</i> is the tracker's id, and the number XOR the tracker's {@code salt}. That invalidates the marks
 *       of an earlier tracker with the same id. {@link #claimFor} encodes a claim, and {@link #numberIn} decodes it.
 *   <li>A <i>mark</i> is the flags, and the owner's claim XOR the object's identity hash. That invalidates a mark that
 *       reflection has copied to another object. {@link #markFor} encodes a mark, and {@link #claimIn} decodes it.
 * </ol>
 *
 * <p>A write races with setting the watched flag: a write that happens while the object is being read may go
 * unreported. Code that reads objects just after it has begun to watch them therefore reads them once more, later. Any
 * write after that is reported: the mark is volatile, so the compiler cannot hoist the test out of a loop.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public abstract class ChangeTracker {
    private static final int NUMBER_BITS = 35;
    private static final long NUMBER_MASK = (1L << NUMBER_BITS) - 1;

    /** The next write is reported. This is the sign bit, so a write barrier only tests whether the mark is negative. */
    private static final long WATCHED = Long.MIN_VALUE;

    /** The tracker is notified when the object hands out an untracked object; see {@link #met(Marked, Object)}. */
    private static final long REPORTS_EXPOSURE = WATCHED >>> 1;

    /** The object may have sharers. */
    static final long SHARED = REPORTS_EXPOSURE >>> 1;

    /** The object was in its owner's final state. */
    private static final long IN_FINAL_STATE = SHARED >>> 1;

    private static final long FLAGS = WATCHED | REPORTS_EXPOSURE | SHARED | IN_FINAL_STATE;
    private static final int FLAG_BITS = 4;
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    /** The highest tracker id, and the mask that makes an id from the counter {@code LAST}. */
    static final long TRACKERS = (1L << Long.SIZE - FLAG_BITS - NUMBER_BITS) - 1;

    /** The mark of a collection that a woven library has created. No tracker gets the highest id. */
    static final long OF_LIBRARY = TRACKERS << NUMBER_BITS;

    /** The mark of a collection that was created for a transient field. No tracker gets this id either. */
    static final long OF_TRANSIENT = (TRACKERS - 1) << NUMBER_BITS;

    /** Counts the trackers that were ever created. Beyond {@link #TRACKERS}, ids are reused. */
    static final AtomicLong LAST = new AtomicLong();

    /** The highest number that any tracker has assigned. */
    private static final AtomicLong HIGHEST_NUMBER = new AtomicLong();

    /** The trackers in use, by id. */
    private static final Map<Long, Reference> BY_ID = new ConcurrentHashMap<>();

    private static final ReferenceQueue<ChangeTracker> COLLECTED = new ReferenceQueue<>();

    /**
     * The locks that guard updates of marks, so that clearing a flag cannot overwrite a new number. Striped by the
     * object's class.
     */
    private static final Object[] MARK_LOCKS = new Object[64];

    static {
        for (int i = 0; i < MARK_LOCKS.length; i++) {
            MARK_LOCKS[i] = new Object();
        }
    }

    private static final class Reference extends WeakReference<ChangeTracker> {
        private final long id;

        Reference(ChangeTracker tracker, long id) {
            super(tracker, COLLECTED);
            this.id = id;
        }
    }

    /** Unique among the trackers in use. Each load of an object consumes an id, so the ids eventually wrap around. */
    private final long id;

    /** Differs after each wraparound, so that an earlier tracker's number decodes to far beyond the highest one. */
    private final long salt;

    /** The highest number that this tracker has assigned. */
    private long highestNumber;

    /**
     * Caches the id of one tracker that no longer exists, so that its objects can be claimed without a lookup; 0 if no
     * id is cached.
     */
    private long goneTrackerId;

    /** Whether this tracker has become a sharer of an object that has no mark, such as an array. */
    private volatile boolean sharesUnmarked;

    /** Creates a tracker that tracks no objects. */
    protected ChangeTracker() {
        for (Object each = COLLECTED.poll(); each != null; each = COLLECTED.poll()) {
            BY_ID.remove(((Reference) each).id, each);
        }
        long count = register();
        id = count & TRACKERS;
        if (count > TRACKERS) { // The id is reused, so forget what is known about its earlier tracker.
            Orphans.setSearched(id, false);
        }
        long wraparounds = count / (TRACKERS + 1);
        salt = Long.reverse(wraparounds) >>> (Long.SIZE - NUMBER_BITS); // Fills the highest bits of a number first.
    }

    /** Registers this tracker under the next free id, and returns the count that yields it. */
    private long register() {
        while (true) {
            long count = LAST.incrementAndGet();
            long candidate = count & TRACKERS;
            if (candidate != 0
                    && candidate < TRACKERS - 1
                    && BY_ID.putIfAbsent(candidate, new Reference(this, candidate)) == null) {
                return count;
            }
        }
    }

    // ---- numbering and watching objects

    /** Returns whether this tracker is the owner of an object. */
    public final boolean keeps(Marked object) {
        return ownerId(object) == id;
    }

    /**
     * Returns the tracker whose mark an object carries, or null if no live tracker has marked it. The object is a part
     * of that tracker's state, or was created in a call on that state and may have become a part.
     */
    public static @Nullable ChangeTracker of(Object object) {
        return object instanceof Marked marked ? find(ownerId(marked)) : null;
    }

    /** Returns the number that this tracker gave to an object, as its owner or a sharer; 0 if it gave none. */
    public final long number(Marked object) {
        long mark = object.reknit$mark();
        long claim = claimIn(object, mark);
        if (trackerId(claim) == id || !has(mark, SHARED)) {
            return numberIn(claim);
        }
        synchronized (markLock(object)) {
            return numberIn(claimOn(object));
        }
    }

    /** Returns this tracker's claim as the owner or a sharer; 0 if it is neither. The caller holds the mark's lock. */
    final long claimOn(Marked object) {
        return keeps(object) ? ownersClaim(object) : Sharers.claim(object, id);
    }

    private long claimFor(long number) {
        return id << NUMBER_BITS | (number == 0 ? 0 : number ^ salt);
    }

    /** Returns the number in a claim; 0 if the claim has none, or this tracker cannot have issued it. */
    final long numberIn(long claim) {
        long number = (claim & NUMBER_MASK) ^ salt; // A claim without a number yields the salt itself.
        return trackerId(claim) == id && number != salt && number <= highestNumber ? number : 0;
    }

    /**
     * Assigns a number to an object, or 0 for none yet, and starts watching it. A sharer only renews the watch.
     *
     * @return false if another live tracker has numbered the object, or the mark cannot hold the number
     */
    public final boolean keep(Marked object, long number) {
        return assignClaim(object, number, /* takesOver= */ false);
    }

    /**
     * As {@link #keep}, but takes the object from another tracker if both {@linkplain #allowsTakeover allow} that. The
     * former owner becomes a sharer, unless it is closed.
     */
    public final boolean takeOver(Marked object, long number) {
        return assignClaim(object, number, allowsTakeover());
    }

    private boolean assignClaim(Marked object, long number, boolean takesOver) {
        long claim = claimFor(number);
        if (number != 0 && !fitsInMark(object, number, claim)) {
            return false;
        }
        if (number > highestNumber) {
            highestNumber = number;
            if (number > HIGHEST_NUMBER.get()) {
                HIGHEST_NUMBER.accumulateAndGet(number, Math::max);
            }
        }
        if (object.reknit$mark() == watchedMark(object, claim, /* isShared= */ false)) {
            return true; // The object has this number and is watched already.
        }
        synchronized (markLock(object)) {
            long mark = object.reknit$mark();
            long formerClaim = claimIn(object, mark);
            ChangeTracker owner = otherOwner(formerClaim);
            if (owner != null && !(takesOver && owner.allowsTakeover())) {
                return watchAsSharer(object, mark, claim);
            }
            boolean ownerBecomesSharer = owner != null && !owner.isClosed();
            if (ownerBecomesSharer) {
                Sharers.add(object, trackerId(formerClaim), formerClaim);
            }
            // The new owner is no longer a sharer. remove() returns whether other sharers remain.
            boolean isShared = (ownerBecomesSharer || has(mark, SHARED)) && Sharers.remove(object, id);
            object.reknit$mark(watchedMark(object, claim, isShared));
            return true;
        }
    }

    /** A number does not fit if it is too large, or if salting or scrambling turns it into 0, which means none. */
    private boolean fitsInMark(Marked object, long number, long claim) {
        return number <= NUMBER_MASK && number != salt && (markFor(object, claim) & NUMBER_MASK) != 0;
    }

    /** Renews the watch on another tracker's object. Returns false unless this tracker shares it with this claim. */
    private boolean watchAsSharer(Marked object, long mark, long claim) {
        boolean isSharer = has(mark, SHARED) && Sharers.claim(object, id) == claim;
        if (isSharer) {
            object.reknit$mark(mark | WATCHED | REPORTS_EXPOSURE);
        }
        return isSharer;
    }

    /**
     * Returns the tracker that a claim identifies, provided that it is another tracker, is in use, and has assigned a
     * number to the object; otherwise returns null.
     */
    private @Nullable ChangeTracker otherOwner(long claim) {
        long other = trackerId(claim);
        if (other == id || (claim & NUMBER_MASK) == 0) {
            return null;
        }
        if (other == goneTrackerId && LAST.get() <= TRACKERS) { // The cache is reliable only until the ids wrap around.
            return null;
        }
        ChangeTracker owner = find(other);
        if (owner == null && other <= LAST.get()) {
            goneTrackerId = other;
        }
        return owner == null || owner.numberIn(claim) == 0 ? null : owner;
    }

    /** Returns the mark for a watched object that has no number yet. */
    final long unnumbered() {
        return WATCHED | REPORTS_EXPOSURE | id << NUMBER_BITS;
    }

    // ---- reports of writes, by barriers and tracked collections

    /** Reports a write to a watched object outside a scope. Called by the writer, after the write. */
    public static void written(Marked object) {
        ChangeTracker owner;
        long mark;
        synchronized (markLock(object)) {
            mark = object.reknit$mark();
            if (!has(mark, WATCHED)) {
                return; // Another writer has reported the object already.
            }
            owner = of(object);
            if (owner != null && UndoLog.isRollingBack(owner)) {
                return; // The write only restores the owner's state, so the object stays watched.
            }
            object.reknit$mark(mark & ~WATCHED);
        }
        if (has(mark, SHARED)) {
            List<ChangeTracker> all = sharersAndOwner(object);
            all.forEach(each -> each.sharedWritten(object));
            if (all.isEmpty() && has(mark, IN_FINAL_STATE)) {
                reportOrphan(object, mark);
            }
        } else if (owner != null) {
            owner.notified(object);
        } else {
            reportOrphan(object, mark);
        }
    }

    /** Reports a write to an object whose tracker is gone, unless the object is known to have left the state. */
    private static void reportOrphan(Marked object, long mark) {
        long claim = claimIn(object, mark);
        if (!wasIssued(claim)) {
            return;
        }
        // If the final state was never searched, any object with a number may have been in it.
        boolean hasNumber = (mark & NUMBER_MASK) != 0;
        if (has(mark, IN_FINAL_STATE) || (hasNumber && !Orphans.wasSearched(trackerId(claim)))) {
            Orphans.report(object);
        }
    }

    /**
     * Returns whether any tracker can have issued a claim. A mark that reflection has copied decodes to random bits.
     */
    private static boolean wasIssued(long claim) {
        long last = LAST.get();
        return last > TRACKERS || (trackerId(claim) <= last && (claim & NUMBER_MASK) <= HIGHEST_NUMBER.get());
    }

    /**
     * Like {@link #written(Marked)}, for woven code. A write to an object that the running replayable call has created
     * is not reported, because recovery replays it.
     *
     * @param known whether an open scope logs this write; if so, the tracker is not notified
     */
    public static void written(Marked object, boolean known) {
        UndoLog log = UndoLog.current();
        if (log == null || !(known || log.repeatsWritesOf(object))) {
            written(object);
        }
    }

    /**
     * Reports a change to one key of a watched map, or one element of a watched set, outside a scope. The writer calls
     * this after the change: the notification may trigger a checkpoint, which would miss a later change.
     */
    public static void written(Marked collection, @Nullable Object key) {
        ChangeTracker tracker = isShared(collection) ? null : of(collection);
        if (tracker != null && UndoLog.isRollingBack(tracker)) {
            return;
        }
        boolean isKeyRecorded = tracker != null && tracker.notified(collection, key);
        if (!isKeyRecorded) {
            written(collection);
        }
    }

    /**
     * Reports that a rollback has left a hash table in an iteration order that replaying the committed calls would not
     * produce. If the table belongs to another state, its tracker is {@linkplain #rollingBack notified of the change}
     * anyway.
     */
    public static void reordered(Marked table) {
        ChangeTracker tracker = of(table);
        if (tracker != null && UndoLog.ofThread().scopes().isIn(tracker)) {
            tracker.notifiedOfOrder(table);
        }
    }

    // ---- reports of exposed objects, which cannot report their own writes

    /**
     * Reports an exposure: code outside a scope has obtained an untracked object, such as an array or a date, from the
     * tracked <i>holder</i> that refers to it. Such an object cannot report its own changes.
     *
     * @param part the exposed object; null if it may be any object in the holder
     */
    public static void met(Marked holder, @Nullable Object part) {
        long mark = holder.reknit$mark();
        if (!has(mark, REPORTS_EXPOSURE)) {
            return;
        }
        ReadLog.exposing(holder, part);
        if (has(mark, SHARED)) {
            sharersAndOwner(holder).forEach(each -> each.handedOut(holder, part));
            return;
        }
        ChangeTracker tracker = of(holder);
        boolean wantsNextExposure = tracker != null && tracker.handedOut(holder, part);
        if (!wantsNextExposure) {
            synchronized (markLock(holder)) {
                holder.reknit$mark(holder.reknit$mark() & ~REPORTS_EXPOSURE);
            }
        }
    }

    /** Like {@link #met(Marked, Object)}, for all untracked objects in the holder. */
    public static void met(Marked holder) {
        met(holder, null);
    }

    /** Like {@link #met(Marked, Object)}, for any value that a collection returns. Tracked values are ignored. */
    public static void handingOut(Marked holder, @Nullable Object part) {
        if (has(holder.reknit$mark(), REPORTS_EXPOSURE)
                && !(part instanceof TrackedCollection)
                && CopyRules.isCopied(part)) {
            met(holder, part);
        }
    }

    /**
     * Like {@link #handingOut}, but within a scope. The tracker is notified only if this thread has no call open on the
     * durable object that contains the holder.
     */
    public static void reading(Marked holder, @Nullable Object part) {
        if (mayBelongToOtherState(holder) && !(part instanceof TrackedCollection) && CopyRules.isCopied(part)) {
            reportIfForeign(holder, part);
        }
    }

    /** Like {@link #reading(Marked, Object)}, for all contents of the holder. */
    public static void reading(Marked holder) {
        if (mayBelongToOtherState(holder)) {
            reportIfForeign(holder, null);
        }
    }

    /**
     * A quick test: the holder reports exposure, and its owner is not the tracker of the running call. That tracker's
     * id is in the mark that the call gives to new objects, {@link UndoLog#initialMark()}.
     */
    private static boolean mayBelongToOtherState(Marked holder) {
        long mark = holder.reknit$mark();
        return has(mark, REPORTS_EXPOSURE) && trackerId(claimIn(holder, mark)) != trackerId(UndoLog.initialMark());
    }

    private static void reportIfForeign(Marked holder, @Nullable Object part) {
        UndoLog log = UndoLog.current();
        if (log == null || log.scopes().isForeign(holder)) {
            met(holder, part);
        }
    }

    // ---- writes that a scope has made to the state of another durable object

    /**
     * Notifies the trackers of changed objects that belong to a state on which this thread has no scope. Does not
     * throw.
     *
     * @param from the position of the first log entry to consider
     */
    static void committed(UndoLog log, int from) {
        if (!BY_ID.isEmpty() && log.endPosition() > from) { // The mark of a log is the position of its end.
            ForeignWriteScan.reportCommitted(log, from);
        }
    }

    /**
     * Like {@link #committed}, for changes that are about to be rolled back. A checkpoint may already contain them, or
     * may be taken before the rollback completes. Does not throw.
     *
     * @return the notifications to run after the rollback
     */
    static List<Runnable> rollingBack(UndoLog log, int from) {
        if (BY_ID.isEmpty() || log.endPosition() == from) {
            return List.of();
        }
        try {
            return ForeignWriteScan.prepareRollback(log, from);
        } catch (VirtualMachineError exhausted) {
            committed(log, from);
            return List.of();
        }
    }

    // ---- sharing objects with other trackers

    /**
     * Makes this tracker a sharer without a number, if another tracker owns an object.
     *
     * @return whether another tracker owns the object
     */
    public final boolean share(Marked object) {
        synchronized (markLock(object)) {
            long other = ownerId(object);
            if (other == id || find(other) == null) {
                return false;
            }
            Sharers.add(object, id, claimFor(/* number= */ 0));
            object.reknit$mark(object.reknit$mark() | SHARED);
            return true;
        }
    }

    /** Returns whether the state of another tracker may contain an object of this tracker's state. */
    public final boolean sharesWithOthers(Object part) {
        return mayBeShared(part) && sharersAndOwner(part).stream().anyMatch(each -> each != this);
    }

    private boolean mayBeShared(Object part) {
        return part instanceof Marked marked ? isShared(marked) : sharesUnmarked;
    }

    /**
     * Registers this tracker and the other trackers of a holder as sharers of an unmarked object within that holder.
     *
     * @return false if all of them were registered already
     */
    public final boolean shareUnmarked(Object part, Object holder) {
        List<ChangeTracker> all = sharersAndOwner(holder);
        all.add(this);
        boolean added = false;
        synchronized (markLock(part)) {
            for (ChangeTracker each : all) {
                if (!each.isClosed() && Sharers.claim(part, each.id) == 0) {
                    Sharers.add(part, each.id, each.claimFor(/* number= */ 0));
                    each.sharesUnmarked = true;
                    added = true;
                }
            }
        }
        return added;
    }

    /** Releases an object that the state no longer refers to. If this tracker owns it, a sharer becomes the owner. */
    public final void release(Object part) {
        synchronized (markLock(part)) {
            boolean isShared = Sharers.remove(part, id); // Whether other sharers remain.
            if (part instanceof Marked object) {
                long mark = object.reknit$mark();
                List<ChangeTracker> sharers = keeps(object) ? Sharers.of(object) : List.of();
                if (!sharers.isEmpty()) { // The claim of the first sharer moves into the mark.
                    long nextOwner = sharers.get(0).id;
                    long flags = mark & FLAGS & ~IN_FINAL_STATE;
                    mark = flags | markFor(object, Sharers.claim(object, nextOwner));
                    isShared = Sharers.remove(object, nextOwner);
                }
                object.reknit$mark(isShared ? mark : markWithoutSharers(object, mark));
            }
        }
    }

    /**
     * Returns the mark for an object that has lost its last sharer. If its owner is gone too, the watch ends: the
     * object has probably moved from the owner's state to the sharer's, and a write must not be reported as a lost
     * change of the owner. An object that is known to have been in the owner's final state stays watched.
     */
    private static long markWithoutSharers(Marked object, long mark) {
        boolean isAbandoned =
                has(mark, SHARED) && !has(mark, IN_FINAL_STATE) && find(trackerId(claimIn(object, mark))) == null;
        return mark & ~(isAbandoned ? SHARED | WATCHED : SHARED);
    }

    /** Returns whether any tracker has given an object a number. */
    public static boolean hasNumber(Marked object) {
        return (object.reknit$mark() & NUMBER_MASK) != 0;
    }

    /** Returns whether an object may have sharers. */
    public static boolean isShared(Marked object) {
        return has(object.reknit$mark(), SHARED);
    }

    /**
     * Returns the sharers of an object that are not closed. If none is left, the object's {@code SHARED} flag is
     * cleared. The list may be out of date.
     */
    public static List<ChangeTracker> sharing(Object object) {
        if (!(object instanceof Marked marked && isShared(marked))) {
            return List.of();
        }
        synchronized (markLock(marked)) {
            List<ChangeTracker> open = Sharers.of(marked);
            if (open.isEmpty()) {
                marked.reknit$mark(markWithoutSharers(marked, marked.reknit$mark()));
            }
            return open;
        }
    }

    /**
     * Notifies the other trackers whose states may contain an object, after a call on this tracker's state has changed
     * it.
     */
    public final void notifyOthers(Object part) {
        if (mayBeShared(part)) {
            for (ChangeTracker each : sharersAndOwner(part)) {
                if (each != this) {
                    each.sharedWritten(part);
                }
            }
        }
    }

    /** Returns the sharers of an object, and then its owner. */
    public static List<ChangeTracker> sharersAndOwner(Object part) {
        synchronized (markLock(part)) {
            List<ChangeTracker> all = new ArrayList<>(part instanceof Marked ? sharing(part) : Sharers.of(part));
            ChangeTracker owner = of(part);
            if (owner != null) {
                all.add(owner);
            }
            return all;
        }
    }

    // ---- the end of a tracker

    /**
     * Notes that an object of this tracker is in a state that will not be saved again. The mark records this, because
     * the object may outlive the tracker.
     */
    public final void noteInFinalState(Marked object) {
        synchronized (markLock(object)) {
            if (keeps(object)) {
                object.reknit$mark(object.reknit$mark() | IN_FINAL_STATE);
            }
        }
    }

    /** Returns whether an object was in the final state of a tracker that is gone, and has had no tracker since. */
    public static boolean isOrphan(Object object) {
        return object instanceof Marked part
                && (part.reknit$mark() & (IN_FINAL_STATE | SHARED)) == IN_FINAL_STATE
                && of(part) == null;
    }

    /** Declares that only the {@linkplain #noteInFinalState noted} objects are parts, so no other write can be lost. */
    public final void endFinalState() {
        Orphans.setSearched(id, true);
    }

    /** Unregisters this tracker, so that other trackers may claim its objects. */
    public final void retire() {
        BY_ID.computeIfPresent(id, (_, known) -> known.refersTo(this) ? null : known);
    }

    /**
     * Retires this tracker, and runs a task that fills its objects with new state. The task's writes are not reported
     * as lost changes.
     */
    public final void retireAndRefill(Runnable refill) {
        retire();
        Boolean before = Orphans.REFILLING.get();
        Orphans.REFILLING.set(true);
        try {
            refill.run();
        } finally {
            Orphans.REFILLING.set(before);
        }
    }

    // ---- callbacks for subclasses

    /**
     * Called on the first write to an object since it was watched. Runs on the writing thread, under whatever locks
     * that thread holds, so it must not block. May throw to reject the write, but only if the thread is
     * {@linkplain UndoLog#isOutside in no scope}.
     */
    protected abstract void notified(Marked object);

    /**
     * Called for each change to one key of a watched map, or one element of a watched set, under the same conditions as
     * {@link #notified(Marked)}.
     *
     * @return true if the key was recorded and further keys should be reported; if false, the whole collection is
     *     reported as written, and is no longer watched
     */
    protected boolean notified(Marked collection, @Nullable Object key) {
        return false;
    }

    /**
     * Called when code outside a scope has obtained an untracked object from a holder. That code may change the object
     * at any time, so it has to be compared. The conditions of {@link #notified(Marked)} apply.
     *
     * @param part the exposed object; null if it may be any object in the holder, such as an array in a field
     * @return whether to report the next one too; if false, none is reported until {@link #keep} is called for the
     *     holder again
     */
    protected boolean handedOut(Marked holder, @Nullable Object part) {
        return false;
    }

    /**
     * Called when an object that several trackers may share was written. The conditions of {@link #notified(Marked)}
     * apply, but this may be called for every write, also within calls on another state.
     */
    protected void sharedWritten(Object part) {
        if (part instanceof Marked marked) {
            notified(marked);
        }
    }

    /** Returns whether objects may move between this tracker and others. Called by any thread; must not block. */
    protected boolean allowsTakeover() {
        return false;
    }

    /** Returns whether this tracker's state will never be saved again. Called by any thread; must not block. */
    protected boolean isClosed() {
        return false;
    }

    /** Receives the report of {@link #reordered}, during a call on this tracker's object. */
    protected void notifiedOfOrder(Marked table) {}

    /**
     * Called after a failed call on another object has rolled back its writes to this tracker's objects. The thread has
     * no open scope by then. Must not throw.
     */
    protected void rolledBack() {}

    /** Called if the state may be half rolled back, and must not be saved. Must neither block nor depend on heap. */
    protected void rollbackFailed() {}

    // ---- locking and decoding marks

    static Object markLock(Object object) {
        return MARK_LOCKS[object.getClass().hashCode() & (MARK_LOCKS.length - 1)];
    }

    static long claimIn(Marked object, long mark) {
        return bound(object, mark);
    }

    /** Returns the mark, without flags, that stores a claim. */
    private static long markFor(Marked object, long claim) {
        return bound(object, claim);
    }

    /** Drops the flags, and XORs the rest with the identity hash if there is a number. Both encodes and decodes. */
    private static long bound(Marked object, long mark) {
        long bits = mark & ~FLAGS;
        return (bits & NUMBER_MASK) == 0 ? bits : bits ^ (System.identityHashCode(object) * GOLDEN_RATIO >>> FLAG_BITS);
    }

    private static long ownersClaim(Marked object) {
        return claimIn(object, object.reknit$mark());
    }

    private static boolean has(long mark, long flag) {
        return (mark & flag) != 0;
    }

    /** Returns the mark of a watched object with the given owner's claim. */
    static long watchedMark(Marked object, long claim, boolean isShared) {
        return WATCHED | REPORTS_EXPOSURE | (isShared ? SHARED : 0) | markFor(object, claim);
    }

    static long ownerId(Marked object) {
        return trackerId(ownersClaim(object));
    }

    static long trackerId(long claim) {
        return (claim & ~FLAGS) >>> NUMBER_BITS;
    }

    /** Returns the tracker with this id, or null if that tracker is closed or not in use. */
    public static @Nullable ChangeTracker open(long id) {
        ChangeTracker tracker = find(id);
        return tracker == null || tracker.isClosed() ? null : tracker;
    }

    static @Nullable ChangeTracker find(long id) {
        Reference reference = id == TRACKERS ? null : BY_ID.get(id);
        return reference == null ? null : reference.get();
    }
}
