package dev.reknit.runtime.durable.changes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.runtime.durable.context.ObjectContext;
import dev.reknit.runtime.encoding.write.Elements;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.event.StoreCode;
import dev.reknit.runtime.internal.Unloading;
import dev.reknit.runtime.state.ChangeTracker;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which {@linkplain dev.reknit.runtime.durable untracked parts} of one durable object callers have recently
 * obtained: arrays, dates, library collections and the like. Such a part cannot report a write, and comparing all of
 * them at each call would be too slow, so calls compare only these. Guarded by the object's lock, unless stated
 * otherwise.
 *
 * <p>A part that a caller has read or received is <i>handed out</i>. An object is <i>known</i> once an encoding has
 * found it in the state, and numbered it. To <i>compare</i> a part is to take a new fingerprint of its contents, and to
 * test that against the last one, as {@code table.isChanged} does. The table also answers whether an object is
 * untracked and mutable ({@code changesUnnoticed}), whether the state has any such parts ({@code compares}), and
 * whether those are so few that each call compares them all ({@code comparesLittle}).
 *
 * <p>There are three queues, which hold their parts weakly. The next call compares each new entry. Only then does it
 * <i>evict</i> the oldest entries that exceed the limits:
 *
 * <table class="striped">
 *   <caption>Queues</caption>
 *   <tr><th>queue</th><th>the part was</th><th>limits</th></tr>
 *   <tr><td>{@link #handedOut}</td><td>read from the state, or returned</td>
 *       <td>{@value #MAX_HANDED_OUT} parts</td></tr>
 *   <tr><td>{@link #contained}</td><td>within a returned copy</td>
 *       <td>{@value #MAX_HANDED_OUT} parts, {@value #MAX_CONTAINED_BYTES} bytes</td></tr>
 *   <tr><td>{@link #arguments}</td><td>passed to a call</td>
 *       <td>{@value #MAX_ARGUMENTS} parts, {@value #MAX_ARGUMENT_BYTES} bytes</td></tr>
 * </table>
 *
 * <p>For example, a getter returns an array of the state:
 *
 * <ol>
 *   <li>{@link #addResult} queues the array, and has the listener schedule a comparison in case no call follows.
 *   <li>The caller writes an element. {@link #compareHandedOut} finds that, in the next call or in the background.
 *   <li>A later call evicts the array, which the caller may still hold. From then on, {@link LateChanges} compares all
 *       untracked parts in the background after calls, so a limit only delays the saving of a write.
 * </ol>
 *
 * <p>The last two sections of this class keep objects that are never compared: the parts that each thread has obtained,
 * by which a transaction finds their owners, and the objects that may have become parts.
 */
public final class WatchList {
    private static final int MAX_HANDED_OUT = 64;
    private static final int MAX_CONTAINED_BYTES = 1 << 12;
    private static final int MAX_ARGUMENTS = 8;
    private static final int MAX_ARGUMENT_BYTES = 1 << 10;

    /** The limit of {@link #HELD_BY_THREAD} outside of transactions. Within one, there is no limit. */
    private static final int MAX_PER_THREAD = 16;

    /** The limit on the elements of a part; a larger part takes too long to compare before each call. */
    private static final int MAX_ELEMENTS = 1 << 16;

    /**
     * The parts of any durable object that each thread has obtained or passed, oldest first. An untracked part does not
     * refer to its owner, so a transaction looks up the owner here.
     */
    private static final ThreadLocal<@Nullable Deque<HeldEntry>> HELD_BY_THREAD = Unloading.threadLocal();

    private final ObjectTable table;
    private final StateBinding binding;
    private final Consumer<Object> addArgument = this::addArgument;

    // Any thread can add a part that it has read, so this queue has its own monitor.

    /** The parts that were handed out, oldest first. May contain duplicates until {@link #removeDuplicates}. */
    @GuardedBy("handedOut")
    private final Deque<Entry> handedOut = new ArrayDeque<>(0);

    /** The size of {@link #handedOut} above which an addition removes the duplicates. */
    @GuardedBy("handedOut")
    private int deduplicateAt = MAX_HANDED_OUT;

    /** Counts the additions to {@link #handedOut}, so that {@link LateChanges} notices concurrent ones. */
    @GuardedBy("handedOut")
    private int additions;

    /** The last of {@link #handedOut}, or null if that is empty. Can be read without the monitor. */
    private volatile @Nullable Entry newest;

    /**
     * The parts within handed-out objects that are not parts themselves, such as a returned copy of a list; oldest
     * first. Callers rarely change them, so they displace no other part, and their size is limited.
     */
    private final Deque<Entry> contained = new ArrayDeque<>(0);

    /**
     * The watched arguments, oldest first. The table has no fingerprints of them, since they need not be in the state.
     */
    private final Deque<Entry> arguments = new ArrayDeque<>(0);

    /**
     * Objects that have no number yet, that calls have copied, and that those calls may have added to the state.
     * Compared by identity.
     */
    private @Nullable Cache<Object, Boolean> candidates;

    /**
     * Whether another thread has read a part during a call, perhaps on behalf of that call. Set by {@link #addRead};
     * the next {@link #compareHandedOut} of a call clears it, and includes the large parts.
     */
    private volatile boolean readDuringCall;

    /**
     * Whether a caller may hold a part that calls do not compare. Such a part was evicted, or is {@linkplain #isLarge
     * large} and so counts as evicted from the start. A caller can hold it indefinitely, so only {@link #forgetEvicted}
     * clears this flag.
     */
    private volatile boolean hasUncomparedParts;

    /** Created on demand, so that opening a store and committing do not load the class. */
    private @Nullable LateChanges lateChanges;

    /** Whether {@link #suspend} is running, so that the reads of the lock holder are not those of a caller. */
    private boolean isSuspended;

    /** Whether {@link #reportLarge} has run for this object. */
    private boolean reportedLarge;

    /** A queued part. Only arguments have a fingerprint here; the table has those of the other parts. */
    private static class Entry extends WeakReference<Object> {
        private long fingerprint;

        /** The encoded size, which counts towards the byte limit of the queue; 0 in {@link #handedOut}. */
        private int bytes;

        Entry(Object part) {
            super(part);
        }

        /** Takes a new fingerprint, and returns whether it differs from the previous one. */
        final boolean refresh(Object part, ObjectTable table) {
            long before = fingerprint;
            fingerprint = table.fingerprint(part);
            bytes = table.printedBytes();
            return fingerprint != before;
        }
    }

    /** A part in {@link #HELD_BY_THREAD}, with the change tracker of its state. */
    private static final class HeldEntry extends WeakReference<Object> {
        private final WeakReference<ChangeTracker> owner;

        HeldEntry(Object part, ChangeTracker owner) {
            super(part);
            this.owner = new WeakReference<>(owner);
        }
    }

    WatchList(ObjectTable table, StateBinding binding) {
        this.table = table;
        this.binding = binding;
    }

    // ---- adding

    /** Adds a part that code outside of calls has read from the state. Called by any thread. */
    void addRead(Object part) {
        InstanceLock lock = binding.object().lock();
        boolean hasLock = lock.isHeldByCurrentThread();
        boolean isReadByRuntime = UndoLog.isPaused() || (hasLock && isSuspended);
        if (isReadByRuntime) {
            return;
        }
        addHandedOut(part);
        if (!hasLock) {
            if (!readDuringCall && lock.isLocked()) {
                readDuringCall = true;
            }
            noteHeldAndScheduleComparison(part);
        }
    }

    /** Adds the result of a call. */
    public void addResult(Object part) {
        addHandedOut(part);
        noteHeldAndScheduleComparison(part);
    }

    /** Adds an argument of a journaled call that has ended, if it is untracked: the call may have stored it. */
    void addArgument(Object argument) {
        if (!(argument instanceof TrackedCollection) && table.changesUnnoticed(argument)) {
            Entry entry = new Entry(argument);
            entry.refresh(argument, table);
            arguments.add(entry);
            noteHeldAndScheduleComparison(argument);
        }
    }

    /** Adds the new parts of a commit, since they may have been arguments. */
    public void addNewParts(EncodedCheckpoint changes) {
        if (table.compares()) { // The state has untracked parts.
            if (!isSuspended) {
                changes.encoding().forEachNew(addArgument);
            }
            table.release(); // Holds the new parts weakly from now on.
        }
        if (hasHandedOut()) {
            removeUnknown();
        }
    }

    /** Queues a part, unless it is the newest entry already, as in a loop over the elements of an array. */
    private void addHandedOut(Object part) {
        Entry last = newest;
        if (last != null && last.refersTo(part)) {
            return;
        }
        synchronized (handedOut) {
            Entry entry = new Entry(part);
            handedOut.add(entry);
            newest = entry;
            additions++;
            if (handedOut.size() > deduplicateAt) {
                removeDuplicates(identitySet());
                deduplicateAt = Math.max(MAX_HANDED_OUT, 2 * handedOut.size());
            }
        }
    }

    /**
     * Runs code that saves or compares the state, without watching the parts that it reads. They must not displace
     * those that callers hold.
     */
    public boolean suspend(BooleanSupplier reading) {
        boolean before = isSuspended;
        isSuspended = true;
        try {
            return reading.getAsBoolean();
        } finally {
            isSuspended = before;
        }
    }

    // ---- comparing

    /**
     * Renews the fingerprint of an object that a call may have changed, if it is among the {@link #arguments}, so that
     * the change is not later mistaken for one made outside of calls.
     */
    void refreshIfArgument(Object object) {
        if (arguments.isEmpty()) {
            return;
        }
        // The queue exceeds its limit only by the entries that were added since the last trim. They are not searched.
        Iterator<Entry> all = arguments.iterator();
        for (int i = 0; i < MAX_ARGUMENTS && all.hasNext(); i++) {
            Entry each = all.next();
            if (each.refersTo(object)) {
                each.refresh(object, table);
            }
        }
    }

    /**
     * Passes the arguments that have changed to {@code changed}.
     *
     * @param byCall whether a call triggers the comparison; if so, the limits are applied afterwards
     */
    void compareArguments(boolean byCall, Consumer<Object> changed) {
        if (arguments.isEmpty()) {
            return;
        }
        for (Entry each : arguments) {
            Object part = each.get();
            if (part != null && each.refresh(part, table)) {
                changed.accept(part);
            }
        }
        if (byCall) {
            trim(arguments, MAX_ARGUMENTS, MAX_ARGUMENT_BYTES);
        }
    }

    /**
     * Compares the parts that were handed out, and the untracked parts in them.
     *
     * @param byCall whether a call triggers the comparison; if so, the limits are applied afterwards
     * @return whether one of the parts was never saved, so that there is nothing to compare it with
     */
    boolean compareHandedOut(boolean byCall, Consumer<Object> changed, Consumer<Object> unchanged) {
        // Large parts are normally skipped, but not if another thread may have changed them on behalf of the call.
        boolean withLarge = byCall && readDuringCall;
        if (withLarge) {
            readDuringCall = false;
        }
        boolean[] anyUnknown = {false};
        forEachHandedOut(byCall, each -> {
            if (!table.isKnown(each)) { // There is no fingerprint to compare it with.
                anyUnknown[0] |= table.changesUnnoticed(each);
            } else if (!withLarge && isLarge(each)) {
                reportLarge(each);
                hasUncomparedParts = true;
            } else if (table.isChanged(each, /* otherwise= */ false)) {
                changed.accept(each);
            } else {
                unchanged.accept(each);
            }
        });
        if (byCall) {
            scheduleIfEvicted();
        }
        return anyUnknown[0];
    }

    /**
     * Visits the handed-out parts, the untracked parts within them, and {@link #contained}, each once.
     *
     * @param trims whether to apply the limits too; an evicted part is still visited this time. The consumer must then
     *     compare each part that is not large, because only that comparison measures the part
     */
    private void forEachHandedOut(boolean trims, Consumer<Object> to) {
        Set<Object> seen = identitySet();
        walk(compactHandedOut(trims, seen), seen, table, to);
        for (Entry each : contained) {
            Object part = each.get();
            if (part != null && seen.add(part)) {
                to.accept(part);
                if (trims) {
                    each.bytes = bytesOfJustCompared(part);
                }
            }
        }
        if (trims) {
            trim(contained, MAX_HANDED_OUT, MAX_CONTAINED_BYTES);
        }
    }

    /**
     * Returns the size of the part that the table has just compared. A large part was skipped, and exceeds any limit.
     */
    private int bytesOfJustCompared(Object part) {
        return isLarge(part) ? Integer.MAX_VALUE : table.printedBytes();
    }

    /**
     * Removes the duplicates from {@link #handedOut}, and with {@code trims} also the entries beyond its limit. Returns
     * all distinct parts that the queue had, and adds them to the empty set {@code seen}.
     */
    private Deque<Object> compactHandedOut(boolean trims, Set<Object> seen) {
        synchronized (handedOut) {
            removeDuplicates(seen);
            Deque<Object> parts = new ArrayDeque<>(handedOut.size());
            for (Entry each : handedOut) {
                Object part = each.get();
                if (part != null) {
                    parts.add(part);
                }
            }
            if (trims) {
                trim(handedOut, MAX_HANDED_OUT, /* maxBytes= */ 0); // These entries all have the size 0.
            }
            newest = handedOut.peekLast();
            return parts;
        }
    }

    /** Passes a part, and the untracked parts that it contains, to a consumer. */
    public static void forEachWithin(Object part, ObjectTable table, Consumer<Object> to) {
        Set<Object> seen = identitySet();
        seen.add(part);
        walk(new ArrayDeque<>(seen), seen, table, to);
    }

    /** Visits the given objects, and the untracked parts that they lead to and that are not in {@code seen}. */
    private static void walk(Deque<Object> unvisited, Set<Object> seen, ObjectTable table, Consumer<Object> to) {
        Consumer<Object> follow = inner -> {
            if (seen.add(inner)) {
                unvisited.add(inner);
            }
        };
        for (Object next = unvisited.poll(); next != null; next = unvisited.poll()) {
            to.accept(next);
            table.forEachCompared(next, follow); // The untracked objects that this one refers to.
        }
    }

    /** Returns whether a part takes too long to compare before each call. */
    static boolean isLarge(Object part) {
        return !(part instanceof TrackedCollection) && Elements.count(part) > MAX_ELEMENTS;
    }

    /** Warns that calls do not compare a large part; once for each durable class and class of part. */
    private void reportLarge(Object part) {
        ObjectContext owner = binding.object();
        if (!reportedLarge
                && owner.store().isFirst(List.of(WatchList.class, owner.type().type(), part.getClass()))) {
            owner.store()
                    .report(
                            StoreCode.LARGE_OBJECT_UNTRACKED,
                            owner,
                            part.getClass().getTypeName(),
                            MAX_ELEMENTS);
        }
        reportedLarge = true;
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    // ---- removing entries

    /**
     * Removes the objects that were handed out but that the last encoding did not reach: they are not in the state. The
     * parts that such an object contains, such as the elements of a returned copy, move to {@link #contained}.
     */
    public void removeUnknown() {
        Deque<Object> unknown = takeUnknown();
        if (unknown != null && table.compares()) {
            Set<Object> seen = identitySet();
            seen.addAll(unknown);
            List<Entry> found = new ArrayList<>();
            walk(unknown, seen, table, each -> {
                if (table.isKnown(each) && table.changesUnnoticed(each)) {
                    found.add(new Entry(each));
                }
            });
            contained.removeIf(each -> each.refersTo(null) || seen.contains(each.get()));
            contained.addAll(found);
        }
    }

    /** Removes the handed-out objects that have no number, and returns them; null if there are none. */
    private @Nullable Deque<Object> takeUnknown() {
        Deque<Object> unknown = null;
        synchronized (handedOut) {
            for (int i = handedOut.size(); i > 0; i--) { // Rotates the queue once, which preserves its order.
                Entry each = handedOut.remove();
                Object part = each.get();
                if (part != null && table.isKnown(part)) {
                    handedOut.add(each);
                } else if (part != null) {
                    if (unknown == null) {
                        unknown = new ArrayDeque<>();
                    }
                    unknown.add(part);
                }
            }
            newest = handedOut.peekLast();
        }
        return unknown;
    }

    /** Keeps the newest entry of each part that is still reachable, and adds those parts to an empty set. */
    @GuardedBy("handedOut")
    private void removeDuplicates(Set<Object> seen) {
        for (int i = handedOut.size(); i > 0; i--) {
            Entry each = handedOut.removeLast();
            Object part = each.get();
            if (part != null && seen.add(part)) {
                handedOut.addFirst(each);
            }
        }
    }

    /** Keeps the newest entries that fit into the limits. Evicting a known part sets {@link #hasUncomparedParts}. */
    private void trim(Deque<Entry> entries, int maxCount, long maxBytes) {
        int count = 0;
        long bytes = 0;
        for (int i = entries.size(); i > 0; i--) {
            Entry each = entries.removeLast();
            if (!each.refersTo(null) && count < maxCount && bytes + each.bytes <= maxBytes) {
                entries.addFirst(each);
                count++;
                bytes += each.bytes;
            } else if (!hasUncomparedParts) {
                Object part = each.get();
                hasUncomparedParts = part != null && table.isKnown(part);
            }
        }
    }

    // ---- parts that calls no longer compare

    /** Schedules a background comparison if a part was evicted, unless each call compares all parts anyway. */
    void scheduleIfEvicted() {
        if (hasUncomparedParts && !table.comparesLittle()) {
            binding.listener().partWatched();
        }
    }

    /** Leaves the evicted parts to checkpoints, so that calls no longer schedule a comparison. Needs no lock. */
    void forgetEvicted() {
        hasUncomparedParts = false;
    }

    /** Runs one step of the background comparison, if one is needed or running. Returns whether more steps remain. */
    boolean compareEvictedStep(PendingChanges pending) {
        boolean hasWork = hasUncomparedParts || (lateChanges != null && lateChanges.isComparing());
        return hasWork && lateChanges().compareStep(pending);
    }

    /**
     * Returns a consumer for the changed parts that a checkpoint or a background comparison finds. The consumer warns
     * about a part that is in none of the queues, because no call would have detected its change.
     */
    Consumer<Object> lateChangeReporter() {
        // If each call compares all parts, no change is late.
        return table.comparesLittle() ? _ -> {} : lateChanges().reporter();
    }

    private LateChanges lateChanges() {
        if (lateChanges == null) {
            lateChanges = new LateChanges(this, table, binding);
        }
        return lateChanges;
    }

    /** Adds the parts of all three queues to a set, with the untracked parts within the handed-out ones. */
    void collectWatched(Set<Object> watched) {
        arguments.forEach(each -> watched.add(each.get()));
        forEachHandedOut(/* trims= */ false, watched::add);
    }

    int additions() {
        synchronized (handedOut) {
            return additions;
        }
    }

    // ---- the parts that this thread holds

    /** Adds a part to {@link #HELD_BY_THREAD}, and has the listener schedule a comparison. */
    private void noteHeldAndScheduleComparison(Object part) {
        Deque<HeldEntry> held = HELD_BY_THREAD.get();
        if (held == null) {
            held = new ArrayDeque<>();
            HELD_BY_THREAD.set(held);
        }
        if (held.isEmpty() || !held.getLast().refersTo(part)) {
            while (held.size() >= MAX_PER_THREAD && HeldLocks.current() == null) { // Not in a transaction.
                held.remove();
            }
            held.add(new HeldEntry(part, table.changeTracker()));
        }
        binding.listener().partWatched();
    }

    /** Returns whether this thread holds parts of any state. */
    public static boolean isAnyHeldByThread() {
        return HELD_BY_THREAD.get() != null;
    }

    /**
     * Passes the parts that this thread holds to a consumer, with the change trackers of their states. Then forgets
     * them, unless the consumer has thrown.
     */
    public static void drainHeldByThread(BiConsumer<Object, ChangeTracker> to) {
        Deque<HeldEntry> held = HELD_BY_THREAD.get();
        if (held != null) {
            for (HeldEntry each : List.copyOf(held)) {
                Object part = each.get();
                ChangeTracker owner = each.owner.get();
                if (part != null && owner != null) {
                    to.accept(part, owner);
                }
            }
            HELD_BY_THREAD.remove();
        }
    }

    // ---- objects that may be parts, and queries

    void addCandidate(Object object) {
        if (candidates == null) {
            candidates = Caffeine.newBuilder().weakKeys().build();
        }
        candidates.put(object, true);
    }

    /** Clears the candidates, because an encoding has now numbered all of them that are in the state. */
    void clearCandidates() {
        candidates = null;
    }

    boolean hasHandedOut() {
        return newest != null || !contained.isEmpty();
    }

    public boolean isEmpty() {
        return !hasHandedOut() && arguments.isEmpty();
    }

    /** Returns whether a caller may hold an untracked part. */
    public boolean mayBeAnyHeld() {
        return table.compares() || candidates != null || !isEmpty();
    }

    /** Returns whether an object may be a part of the state, or was one until a reload replaced it. */
    public boolean mayBePart(Object object) {
        return (object instanceof Marked marked && table.changeTracker().keeps(marked))
                || table.isKnown(object)
                || table.wasReplaced(object)
                || (candidates != null && candidates.getIfPresent(object) != null);
    }
}
