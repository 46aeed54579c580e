package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.CopyRules;
import dev.reknit.runtime.state.NewObjects;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.codecs.CacheCodec;
import dev.reknit.runtime.state.codecs.MapCodec;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.codecs.ValueCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A copied object that other threads may change during a call, with the {@linkplain WatchedSlot slots} that tell their
 * changes from the call's. A woven object has a slot for each copied field, and a concurrent map a further one for each
 * key that the call writes.
 */
final class WatchedObject {
    final Object object;
    final ThreadTraits traits;
    final List<WatchedSlot> slots;

    /** The map of a cache or concurrent map; otherwise null. */
    final @Nullable ConcurrentMap<Object, Object> map;

    private Map<Object, WatchedSlot> keys = Map.of();

    /** The keys that were absent when they got their slots, since the newest copy; null if there are none. */
    private @Nullable List<Object> inserted;

    private int insertedAfterPruning;

    /** Whether a window has covered all keys of the map. From then on, all windows do. */
    private boolean isWrittenWhole;

    /** Whether the call has obtained this object, or one that leads to it. */
    boolean isRead;

    /** The {@linkplain NewObjects creation} of the oldest collection from which it was read; 0 for any other source. */
    long holderCreation;

    /** The source to which {@link #holderCreation} belongs. */
    @Nullable
    Object holder;

    /** The number of reads after which the call has neither written this object nor passed it as an operand. */
    int indirectReads;

    /** Whether a snapshot has begun at this object, in a holder that is open to other threads. */
    boolean hasSharedHolder;

    /** Whether a snapshot has begun at this object. */
    boolean isRoot;

    /** Whether a window stays open until the outermost call ends. */
    boolean isPinned;

    /** Whether a call that {@linkplain OwnedState owns this object} has opened a window on it. */
    boolean isCovered;

    /** The cost of this object's windows so far, in references. */
    long work;

    /** This object and those that it leads to; null until code without barriers has received it. */
    @Nullable
    List<WatchedObject> group;

    boolean isGroupOpen;

    /** Whether this object is in the group of one that the call has read, and so may share the window of a walk. */
    boolean isWalkable;

    /** The time of the last search for a group that has found this object. */
    long traversal;

    WatchedObject(List<SavedContents<?, ?>> copy) {
        object = copy.get(0).object();
        traits = ThreadTraits.of(object.getClass());
        map = traits.isConcurrent() && !(object instanceof Number) ? CacheCodec.mapOf(object) : null;
        List<SavedContents<?, ?>> slices = slices(copy);
        WatchedSlot[] created = new WatchedSlot[slices.size()];
        for (int i = 0; i < created.length; i++) {
            created[i] = new WatchedSlot(slices.get(i));
        }
        slots = List.of(created);
    }

    private List<SavedContents<?, ?>> slices(List<SavedContents<?, ?>> copy) {
        if (traits.isJdk() || !ThreadTraits.has(ThreadTraits.bitsOf(object.getClass()), ThreadTraits.TRACKED)) {
            return copy;
        }
        List<SavedContents<?, ?>> slices = new ArrayList<>();
        copy.forEach(each -> each.addFieldsTo(slices));
        return slices;
    }

    /** Continues from the copy of a nested scope. */
    void copiedAgain(List<SavedContents<?, ?>> copy, long now) {
        observe(now);
        inserted = null;
        insertedAfterPruning = 0;
        List<SavedContents<?, ?>> slices = slices(copy);
        for (int i = 0; slices.size() == slots.size() && i < slots.size(); i++) {
            slots.get(i).reset(slices.get(i));
        }
    }

    /** Returns the slot of one key; null if the whole object must be compared. */
    @Nullable
    WatchedSlot slotOf(Object key, long now) {
        ConcurrentMap<Object, Object> entries = map;
        if (entries == null || isWrittenWhole || isSortedByComparator() || !CopyRules.isStable(key)) {
            return null;
        }
        keys = keys.isEmpty() ? new HashMap<>() : keys;
        if (!keys.containsKey(key) && !entries.containsKey(key)) {
            noteInsertion(key, entries);
        }
        return keys.computeIfAbsent(key, _ -> {
            ValueCodec<Object, MapCodec.Entries> codec = new ValueCodec<>(
                    _ -> MapCodec.Entries.of(key, entries.get(key)),
                    (_, saved) -> entries.get(key) == saved.values()[0],
                    (_, saved) -> entries.compute(key, (sameKey, value) -> saved.values()[0]));
            WatchedSlot slot = new WatchedSlot(new SavedContents<>(codec, object, codec.read(object), place()));
            slot.foreignAt = now; // The value may differ from that in the snapshot.
            return slot;
        });
    }

    /**
     * Drops the slots of inserted keys that are absent again, so that a loop over a bounded map needs bounded memory.
     */
    private void noteInsertion(Object key, Map<Object, Object> entries) {
        inserted = inserted == null ? new ArrayList<>() : inserted;
        if (inserted.size() > 2 * insertedAfterPruning) {
            inserted.removeIf(each -> !entries.containsKey(each)
                    && keys.computeIfPresent(each, (_, slot) -> slot.openWindows > 0 ? slot : null) == null);
            insertedAfterPruning = inserted.size();
        }
        inserted.add(key);
    }

    /** Keys that are not equal may then stand for the same entry. */
    private boolean isSortedByComparator() {
        return map instanceof SortedMap<?, ?> sorted && sorted.comparator() != null;
    }

    /** Returns the slots for a window on the whole object, which replace those of single keys. */
    List<WatchedSlot> allSlots(long now) {
        if (!keys.isEmpty()) {
            observe(now);
            WatchedSlot whole = slots.get(0);
            for (WatchedSlot each : keys.values()) {
                whole.ownAt = Math.max(whole.ownAt, each.openWindows > 0 ? now : each.ownAt);
                whole.overwrittenAt = Math.max(whole.overwrittenAt, each.overwrittenAt);
                whole.openWindows += each.openWindows;
            }
            whole.overwrittenAt = Math.max(whole.overwrittenAt, Math.min(whole.ownAt, whole.foreignAt));
            keys = Map.of();
        }
        isWrittenWhole = true;
        return slots;
    }

    void observe(long now) {
        if (!keys.isEmpty()) {
            keys.values().forEach(each -> each.observe(now, ""));
            WatchedSlot whole = slots.get(0);
            SavedContents<?, ?> current = whole.last.copyAgain();
            whole.foreignAt = hasSameOtherKeys(entriesOf(whole.last), entriesOf(current)) ? whole.foreignAt : now;
            whole.reset(current);
            return;
        }
        for (WatchedSlot each : slots) {
            each.observe(now, "");
        }
    }

    private boolean hasSameOtherKeys(Map<Object, Object> before, Map<Object, Object> now) {
        before.keySet().removeAll(keys.keySet());
        now.keySet().removeAll(keys.keySet());
        return before.size() == now.size()
                && now.entrySet().stream().allMatch(each -> before.get(each.getKey()) == each.getValue());
    }

    private static Map<Object, Object> entriesOf(SavedContents<?, ?> copy) {
        return ((MapCodec.Entries) copy.contents()).toMap();
    }

    // ---- the changes since a snapshot

    boolean hasOwnChange(long since) {
        return any(each -> each.ownAt > since);
    }

    boolean hasForeignChange(long since) {
        return slots.stream().anyMatch(each -> each.foreignAt > since) || hasConflict(since);
    }

    /** Returns whether an own change cannot be separated from a foreign one. */
    boolean hasConflict(long since) {
        return any(each -> each.overwrittenAt > since || (isPinned && Math.min(each.ownAt, each.foreignAt) > since));
    }

    private boolean any(Predicate<WatchedSlot> test) {
        for (WatchedSlot each : slots) {
            if (test.test(each)) {
                return true;
            }
        }
        return !keys.isEmpty() && keys.values().stream().anyMatch(test);
    }

    /** Returns the keys that the call has changed; empty if it has written the object as a whole. */
    List<Object> changedKeys(long since) {
        List<Object> changed = new ArrayList<>(0);
        keys.forEach((key, slot) -> {
            if (slot.ownAt > since) {
                changed.add(key);
            }
        });
        return changed;
    }

    /** Returns whether {@link #revert} must replace the restoring of the snapshot even without a foreign change. */
    boolean revertsBySlot() {
        boolean hasStableKeys =
                map != null && entriesOf(slots.get(0).last).keySet().stream().allMatch(CopyRules::isStable);
        return hasStableKeys
                || ConcurrentRestore.covers(object)
                || (object instanceof Tracked && !slots.getLast().last.dependsOnOthers());
    }

    /** Undoes the own changes since a copy, except for conflicts. Returns whether all were undone. */
    boolean revert(List<SavedContents<?, ?>> copy, long since) {
        boolean isComplete = true;
        Map<Object, Object> entries = keys.isEmpty() ? Map.of() : entriesOf(copy.get(0));
        for (Map.Entry<Object, WatchedSlot> each : keys.entrySet()) {
            WatchedSlot slot = each.getValue();
            isComplete &=
                    revert(slot, slot.last.with(MapCodec.Entries.of(each.getKey(), entries.get(each.getKey()))), since);
        }
        List<SavedContents<?, ?>> slices = slices(copy);
        for (int i = 0; i < Math.min(slots.size(), slices.size()); i++) {
            isComplete &= revert(slots.get(i), slices.get(i), since);
        }
        return isComplete;
    }

    private boolean revert(WatchedSlot slot, SavedContents<?, ?> copied, long since) {
        if (slot.ownAt <= since) {
            return true;
        }
        SavedContents<?, ?> earlier = slot.foreignAt > since ? slot.base : copied;
        if (map != null
                && !traits.isJdk()
                && slot != slots.get(0)
                && entriesOf(slot.last).isEmpty()
                && slot.overwrittenAt > since) {
            return true; // The cache has evicted the call's entry.
        }
        if (slot.overwrittenAt > since
                || (isPinned && slot.foreignAt > since)
                || !ConcurrentRestore.revert(slot.expected(), earlier)) {
            return false;
        }
        slot.reset(earlier);
        return true;
    }

    /** Continues from the contents that a snapshot has restored. */
    void restored() {
        slots.forEach(each -> each.reset(each.last.copyAgain()));
        keys.values().forEach(each -> each.reset(each.last.copyAgain()));
    }

    ObjectPath place() {
        return slots.get(0).last.place();
    }
}
