package dev.reknit.runtime.state.threads;

import dev.reknit.OwnsState;
import dev.reknit.runtime.state.LogScope;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.SavedContents;
import dev.reknit.runtime.state.copy.GraphSnapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Exempts the copies that {@link OwnsState} declares from the inference of {@link CallUses}. They are not
 * watched, and so are restored whole. The use barriers keep running, for the objects that other calls watch.
 *
 * <p>An enclosing call may watch the same objects already, and its older copy then decides about its rollback. So one
 * window covers those objects until the declared scope ends, which makes all their changes the thread's own.
 */
final class OwnedState {
    private final CallUses uses;

    /** The open windows, the newest last. They outlast the windows of the methods in which they open. */
    private final List<Cover> covers = new ArrayList<>(0);

    /** A window that ends with the scope at a depth. */
    private record Cover(int depth, List<WatchedSlot> slots) {}

    OwnedState(CallUses uses) {
        this.uses = uses;
    }

    private static boolean isDeclared(@Nullable Object receiver) {
        return receiver != null && receiver.getClass().isAnnotationPresent(OwnsState.class);
    }

    /** Returns whether a scope owns an object that it has read from a holder, which may be unknown. */
    static boolean owns(LogScope scope, @Nullable Object holder) {
        return isDeclared(scope.actsFor()) && (holder == null || !isOfAnother(holder, scope));
    }

    /** Returns whether a scope owns any object of a snapshot, by its class or by a field. */
    static boolean ownsAny(GraphSnapshot snapshot, LogScope scope, @Nullable Object holder) {
        return snapshot.owned == null ? owns(scope, holder) : holder == null || !isOfAnother(holder, scope);
    }

    private static boolean isOfAnother(Object object, LogScope scope) {
        return object != scope.actsFor()
                && (ThreadTraits.of(object.getClass()).hasCalls()
                        || scope.log.scopes().isForeign(object));
    }

    /** Notes that a call on another object has read these watched objects from their owner, as by a plain getter. */
    static void readByOtherCall(GraphSnapshot snapshot, CallUses uses) {
        snapshot.forEach(each -> {
            WatchedObject watched = uses.find(each);
            if (watched != null) {
                watched.slots.forEach(slot -> slot.hasOwner = true);
            }
        });
    }

    /** Covers a new snapshot. Returns the part that is not declared, or lies within other checkpointed objects. */
    GraphSnapshot take(GraphSnapshot snapshot, LogScope scope) {
        Set<@Nullable ObjectPath> placesOfOthers = Collections.newSetFromMap(new IdentityHashMap<>(0));
        List<SavedContents<?, ?>> ofOthers = new ArrayList<>(0);
        List<WatchedSlot> slots = new ArrayList<>(0);
        Set<Object> declared = isDeclared(scope.actsFor()) ? null : snapshot.owned;
        UndoLog paused = UndoLog.pause(); // A comparison may run application code.
        try {
            for (SavedContents<?, ?> each :
                    snapshot.contents()) { // A referrer precedes the objects that it has led to.
                WatchedObject watched = uses.find(each.object());
                if (isOfAnother(each.object(), scope)
                        || placesOfOthers.contains(each.place().owner())) {
                    placesOfOthers.add(each.place());
                    ofOthers.add(each);
                } else if (declared != null && !declared.contains(each.object())) {
                    ofOthers.add(each);
                } else if (watched != null) {
                    watched.isCovered = true;
                    slots.addAll(watched.allSlots(uses.tick()));
                }
            }
        } finally {
            UndoLog.resume(paused);
        }
        if (!slots.isEmpty()) {
            uses.open(slots);
            covers.add(new Cover(scope.depth, slots));
        }
        return new GraphSnapshot(ofOthers, List.of(), ofOthers.size());
    }

    /** Closes the windows of the scope that ends at a depth. */
    void ending(int depth) {
        while (!covers.isEmpty() && covers.getLast().depth >= depth) {
            List<WatchedSlot> slots = covers.removeLast().slots;
            UndoLog paused = UndoLog.pause();
            try {
                uses.close(slots, "");
            } finally {
                UndoLog.resume(paused);
            }
        }
    }
}
