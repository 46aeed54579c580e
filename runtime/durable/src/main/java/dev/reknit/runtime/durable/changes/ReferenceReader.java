package dev.reknit.runtime.durable.changes;

import dev.reknit.runtime.encoding.write.Keys;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.TrackedCollection;
import dev.reknit.runtime.state.UndoLog;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Enumerates the references in an object of a state, or in one entry of a map. The caller holds the state's lock. */
final class ReferenceReader {
    /** Stands for all places in a holder. */
    static final Object WHOLE = new Object();

    private final ObjectTable table;

    /** Lets the encoder find the references in a value, which may be a record. */
    private final @Nullable Object[] slot = new Object[1];

    /** Whether an object could not be read, so that references may be missing. */
    boolean isIncomplete;

    ReferenceReader(ObjectTable table) {
        this.table = table;
    }

    /** Returns the key if the entry of a holder can be read by it, and otherwise {@link #WHOLE}. */
    static Object place(Object holder, @Nullable Object key) {
        return key != null && hasEntries(holder) && Keys.isFoundByBytes(holder, key) ? key : WHOLE;
    }

    /** Returns whether a holder is a map whose changes are reported by key, and which a lookup does not change. */
    static boolean hasEntries(Object holder) {
        return holder instanceof TrackedCollection && holder instanceof Map && Keys.areSavedFor(holder);
    }

    void read(Object holder, Object place, Consumer<Object> to) {
        if (place != WHOLE) {
            readValue(((Map<?, ?>) holder).get(place), to);
        } else if (!holder.getClass().isArray() || holder instanceof Object[]) {
            isIncomplete |= !table.trial().write(holder, to);
        }
    }

    void readValue(@Nullable Object value, Consumer<Object> to) {
        slot[0] = value;
        read(slot, WHOLE, to);
        slot[0] = null;
    }

    /** Returns whether some changes, or the unsaved objects that they add, may refer to an object. */
    boolean leadsTo(ChangedParts changes, Object target) {
        Set<Object> met = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> unread = new ArrayDeque<>();
        Consumer<Object> meet = each -> {
            if ((each == target || !table.isSaved(each)) && met.add(each) && !InstanceLock.isDurable(each)) {
                unread.add(each);
            }
        };
        return UndoLog.readPaused(() -> {
            changes.forEach((holder, key) -> read(holder, place(holder, key), meet));
            while (!unread.isEmpty()) {
                read(unread.remove(), WHOLE, meet);
            }
            return isIncomplete || met.contains(target);
        });
    }
}
