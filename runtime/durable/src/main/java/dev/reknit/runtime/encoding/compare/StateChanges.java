package dev.reknit.runtime.encoding.compare;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.DescriptorTable;
import dev.reknit.runtime.encoding.stored.EditEntries;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes, for tools, how further records change the existing objects of a {@link StateTree}. Takes time proportional
 * to those records. New objects appear as references in these changes.
 *
 * <p>This class observes the tree while it receives the records. Changes by key are reported from {@link #entry}, and
 * edits from {@link #splice}. For an object that is written again, or whose fields change, the earlier node is kept
 * and compared with the final one.
 */
public final class StateChanges implements StoredGraph.Observer {
    private final StateTree tree;
    private final StoredGraph stored;
    private final int oldObjectCount;
    private final List<Change> changes = new ArrayList<>();

    /** The earlier contents of the objects that are compared at the end. */
    private final Map<Long, StateNode> earlierNodes = new LinkedHashMap<>();

    /** The object that the current entry changes, as its index in {@link #stored}. New objects come last. */
    private int slot;

    /** The kinds of change. */
    public enum Operation {
        /** A field, key or index was assigned a value. */
        SET,
        /** An element was inserted. */
        ADD,
        /** A key or element was removed. */
        REMOVE
    }

    /**
     * One change of the object with a number.
     *
     * @param place the name of a field, an {@code Integer} index, or a {@link StateNode} that is a key or set element
     * @param before the previous value; null if there was none, or the record does not show it
     * @param after null for a removal
     */
    public record Change(
            long object,
            Operation operation,
            Object place,
            @Nullable StateNode before,
            @Nullable StateNode after) {}

    private StateChanges(StateTree tree) {
        this.tree = tree;
        this.stored = tree.stored();
        this.oldObjectCount = stored.slots().count();
    }

    /**
     * Returns the changes made by the records that an action passes to a tree.
     *
     * @throws StateReadException if the records are corrupt
     */
    public static List<Change> of(StateTree tree, Runnable records) {
        StateChanges found = new StateChanges(tree);
        found.stored.observe(found);
        try {
            records.run();
        } finally {
            found.stored.observe(null);
        }
        found.earlierNodes.forEach(found::compareObject);
        return found.changes;
    }

    /** Receives the stored bytes of one object or its changes, before the tree applies them. */
    @Override
    public void entry(int entrySlot, int entryType, ByteInput in) {
        slot = entrySlot;
        if (entryType == DescriptorTable.MORE || in.atEnd() || isSkipped()) {
            return;
        }
        // Changes begin with their kind, except plain changes by key: those begin with 0 for a removal or 1 for a put.
        byte kind = in.bytes[in.at];
        boolean isWholeObject = entryType != DescriptorTable.CHANGES;
        if (isWholeObject || kind == EditEntries.FIELDS) {
            earlierNodes.put(number(), tree.node(number()));
        } else if (kind == EditEntries.STORED_KEYS) {
            in.at++; // Skips the kind.
            readKeys(in);
        } else if (kind < EditEntries.EDITS) { // Plain changes by key. The edits of a collection arrive in splice().
            readKeys(in);
        }
    }

    private void readKeys(ByteInput in) {
        while (!in.atEnd()) {
            boolean isPresent = in.bool();
            StateNode key = tree.value('L', in);
            if (!isPresent) {
                changes.add(new Change(number(), Operation.REMOVE, key, null, null));
            } else if (type().contents() == Contents.ENTRIES) {
                changes.add(new Change(number(), Operation.SET, key, null, tree.value('L', in)));
            } else {
                changes.add(new Change(number(), Operation.ADD, key, null, key));
            }
        }
    }

    /** Receives one edit of the current collection: the elements removed and inserted at an index. */
    @Override
    public void splice(int index, ByteInput removed, ByteInput added) {
        if (isSkipped()) {
            return;
        }
        if (type().contents() == Contents.ENTRIES) {
            Map<StateNode, StateNode> before = new LinkedHashMap<>();
            Map<StateNode, StateNode> after = new LinkedHashMap<>();
            tree.entries(removed, before);
            tree.entries(added, after);
            compareByKey(number(), before, after, Operation.SET);
        } else {
            List<StateNode> before = new ArrayList<>();
            List<StateNode> after = new ArrayList<>();
            tree.elements(type(), removed, before);
            tree.elements(type(), added, after);
            compareElements(number(), type().name(), index, before, after);
        }
    }

    /** Returns whether the current object is new, or will be compared as a whole at the end. */
    private boolean isSkipped() {
        return slot >= oldObjectCount || earlierNodes.containsKey(number());
    }

    private long number() {
        return stored.slots().number(slot);
    }

    private Descriptor type() {
        return stored.stored(stored.slots().classes[slot]).descriptor;
    }

    /** Returns whether the elements of a stored class are identified by value instead of by index. */
    public static boolean isSet(String type) {
        return type.endsWith("Set") && !type.equals("java.util.BitSet");
    }

    private void compareObject(long object, StateNode before) {
        StateNode after = tree.node(object);
        if (before instanceof StateNode.Fields old && after instanceof StateNode.Fields now) {
            compareByKey(object, old.fields(), now.fields(), Operation.SET);
        } else if (before instanceof StateNode.Entries old && after instanceof StateNode.Entries now) {
            compareOwnFields(object, old.fields(), now.fields());
            compareByKey(object, old.entries(), now.entries(), Operation.SET);
        } else if (before instanceof StateNode.Elements old && after instanceof StateNode.Elements now) {
            compareOwnFields(object, old.fields(), now.fields());
            compareElements(object, now.type(), 0, old.elements(), now.elements());
        }
    }

    /** Compares the fields that a subclass adds to a JDK collection. */
    private void compareOwnFields(long object, Map<String, StateNode> before, Map<String, StateNode> after) {
        if (stored.typeOf(stored.slot(object)).descriptor.kind() == Kind.OBJECT) {
            compareByKey(object, before, after, Operation.SET);
        }
    }

    private <K> void compareByKey(long object, Map<K, StateNode> before, Map<K, StateNode> after, Operation put) {
        before.forEach((key, value) -> {
            if (!after.containsKey(key)) {
                changes.add(new Change(object, Operation.REMOVE, key, value, null));
            }
        });
        after.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                changes.add(new Change(object, put, key, before.get(key), value));
            }
        });
    }

    /**
     * Compares two lists of elements. The index of each reported change refers to the list after the preceding changes
     * have been applied.
     */
    private void compareElements(
            long object, String className, int index, List<StateNode> before, List<StateNode> after) {
        if (isSet(className)) {
            compareByKey(object, byValue(before), byValue(after), Operation.ADD);
            return;
        }
        // Skip the common prefix and suffix.
        int oldEnd = before.size();
        int newEnd = after.size();
        int from = 0;
        while (from < Math.min(oldEnd, newEnd) && before.get(from).equals(after.get(from))) {
            from++;
        }
        while (from < Math.min(oldEnd, newEnd) && before.get(oldEnd - 1).equals(after.get(newEnd - 1))) {
            oldEnd--;
            newEnd--;
        }
        for (int i = from; i < Math.max(oldEnd, newEnd); i++) {
            // Each removal shifts the following elements, so all removals have the same index.
            if (i >= newEnd) {
                changes.add(new Change(object, Operation.REMOVE, index + newEnd, before.get(i), null));
            } else if (i >= oldEnd) {
                changes.add(new Change(object, Operation.ADD, index + i, null, after.get(i)));
            } else if (!before.get(i).equals(after.get(i))) {
                changes.add(new Change(object, Operation.SET, index + i, before.get(i), after.get(i)));
            }
        }
    }

    private static Map<StateNode, StateNode> byValue(List<StateNode> elements) {
        Map<StateNode, StateNode> all = new LinkedHashMap<>();
        elements.forEach(each -> all.put(each, each));
        return all;
    }
}
