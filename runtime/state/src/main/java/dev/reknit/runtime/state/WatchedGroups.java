package dev.reknit.runtime.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the <i>group</i> of a watched object: itself, and the watched objects that it leads to or has led to. Objects
 * that refer to each other have the same group, and share one list. No list is changed once it has been returned.
 */
final class WatchedGroups {
    private final Codec.References adding;
    private List<WatchedObject> found = new ArrayList<>(0);
    private List<WatchedObject> lastGroup = List.of();
    private @Nullable List<WatchedSlot> slotsOfLast;

    /** The number of the current traversal, with which it stamps the objects that it finds. */
    private long traversal;

    WatchedGroups(CallUses uses) {
        adding = Codec.References.to(target -> add(uses.find(target)));
    }

    List<WatchedObject> of(WatchedObject root) {
        traversal++;
        found.clear();
        for (WatchedObject each : root.group == null ? List.of(root) : root.group) {
            add(each);
        }
        for (int i = 0; i < found.size(); i++) {
            List<WatchedSlot> slots = found.get(i).slots;
            for (int slot = 0; slot < slots.size(); slot++) {
                slots.get(slot).last.references(adding);
            }
        }
        if (!hasFoundLastGroup()) {
            lastGroup = found;
            slotsOfLast = null;
            found = new ArrayList<>(0);
        }
        return lastGroup;
    }

    private boolean hasFoundLastGroup() {
        boolean isSame = found.size() == lastGroup.size();
        for (int i = 0; isSame && i < lastGroup.size(); i++) {
            isSame = lastGroup.get(i).traversal == traversal;
        }
        return isSame;
    }

    /** Returns the slots of all members of a group. */
    @SuppressWarnings("ReferenceEquality") // Comparing the members would cost as much as listing their slots.
    List<WatchedSlot> slotsOf(List<WatchedObject> group) {
        if (group == lastGroup && slotsOfLast != null) {
            return slotsOfLast;
        }
        List<WatchedSlot> slots = new ArrayList<>(group.size());
        for (WatchedObject each : group) {
            for (int i = 0; i < each.slots.size(); i++) {
                slots.add(each.slots.get(i));
            }
        }
        lastGroup = group;
        slotsOfLast = slots;
        return slots;
    }

    private void add(@Nullable WatchedObject object) {
        if (object != null && object.traversal != traversal) {
            object.traversal = traversal;
            found.add(object);
        }
    }
}
