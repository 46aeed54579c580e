package dev.reknit.runtime.state.touches;

import static java.util.Objects.requireNonNull;

import dev.reknit.runtime.state.Keeper;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.runtime.state.codecs.ObjectPath;
import dev.reknit.runtime.state.codecs.PartLayout;
import dev.reknit.runtime.state.codecs.ReflectedFields;
import dev.reknit.runtime.state.codecs.Saved;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The fields of the objects that one call may add to a shared store, in arrays that the next call reuses. A call only
 * reads most such objects, so a copy allocates nothing until {@link #take} converts it into a {@link Touch}. Until
 * then, it stands for a touch that is neither certain nor reported. Belongs to one thread.
 *
 * <p>Copies are numbered from 0, in the order of their positions in the undo log. Each has a range at the same offset
 * of {@code references} and {@code numbers}. Its first element is the entity, with its mark as the number. Then follow
 * the codec, and one element for each field. A copy that is <i>taken</i> keeps its range, but has no codec.
 */
public final class EntityCopies {
    /** The result of {@link #find} for an object without a copy. */
    public static final int NONE = -1;

    private static final int FIRST_FIELD = 2;

    private @Nullable Object[] references = {};
    private long[] numbers = {};
    private int used;

    private int[] offsets = {};
    private int[] positions = {};
    private boolean[] isRecent = {};
    private int count;
    private int takenCount;

    /** The numbers of the recent copies, so that the others need not be compared. */
    private int[] recent = {};

    private int recentCount;

    /** An identity hash table with linear probing, at most half full. It holds the number of each copy plus one. */
    private int[] table = new int[2];

    /** Returns the codec with which an object without an owner can be copied; null if the object needs a touch. */
    public static @Nullable ReflectedFields codecFor(Object entity, PartLayout layout) {
        boolean needsMarkRepair = (entity instanceof Marked marked && Keeper.isShared(marked))
                || (entity instanceof Tracked tracked && tracked.reknit$lock() != null);
        return !needsMarkRepair
                        && layout.codecs().size() == 1
                        && layout.codecs().get(0) instanceof ReflectedFields only
                ? only
                : null;
    }

    // ---- adding

    /** Adds a recent copy of an object that has none. If memory runs out, nothing is added. */
    public void add(Object entity, ReflectedFields codec, int position) {
        int end = used + FIRST_FIELD + codec.count();
        reserve(end);
        int offset = used;
        used = end;
        references[offset] = entity;
        references[offset + 1] = codec;
        numbers[offset] = entity instanceof Marked marked ? marked.reknit$mark() : 0;
        codec.copyTo(entity, references, numbers, offset + FIRST_FIELD);
        int copy = count++;
        offsets[copy] = offset;
        positions[copy] = position;
        isRecent[copy] = false;
        table[slotOf(entity)] = copy + 1;
        setRecent(copy);
    }

    /** Makes space for a copy. The tested array grows last, so a step that runs out of memory is repeated later. */
    private void reserve(int end) {
        if (end > references.length) {
            numbers = Arrays.copyOf(numbers, 2 * end);
            references = Arrays.copyOf(references, 2 * end);
        }
        if (2 * (count + 1) >= table.length) {
            int capacity = table.length;
            offsets = Arrays.copyOf(offsets, capacity);
            positions = Arrays.copyOf(positions, capacity);
            isRecent = Arrays.copyOf(isRecent, capacity);
            recent = Arrays.copyOf(recent, capacity);
            table = new int[2 * capacity];
            for (int copy = 0; copy < count; copy++) {
                table[slotOf(entity(copy))] = copy + 1;
            }
        }
    }

    /** Includes a copy in the next {@link #drainRecent}. */
    public void setRecent(int copy) {
        if (!isRecent[copy]) {
            isRecent[copy] = true;
            recent[recentCount++] = copy;
        }
    }

    // ---- queries

    /** Returns the number of an object's copy, or {@link #NONE} if there is none or it is taken. */
    public int find(Object entity) {
        int copy = table[slotOf(entity)] - 1;
        return copy == NONE || isTaken(copy) ? NONE : copy;
    }

    /** Returns the slot of the table that holds an object, or else the free slot for it. */
    private int slotOf(Object entity) {
        int slot = firstSlotOf(entity);
        while (table[slot] != 0 && entity(table[slot] - 1) != entity) {
            slot = nextSlot(slot);
        }
        return slot;
    }

    private int firstSlotOf(Object entity) {
        return System.identityHashCode(entity) & (table.length - 1);
    }

    private int nextSlot(int slot) {
        return (slot + 1) & (table.length - 1);
    }

    /** Returns the number of copies that are not taken. */
    public int size() {
        return count - takenCount;
    }

    public Object entity(int copy) {
        return requireNonNull(references[offsets[copy]]);
    }

    public ReflectedFields codec(int copy) {
        return (ReflectedFields) requireNonNull(references[offsets[copy] + 1]);
    }

    private boolean isTaken(int copy) {
        return references[offsets[copy] + 1] == null;
    }

    public int position(int copy) {
        return positions[copy];
    }

    public boolean isRecent(int copy) {
        return isRecent[copy];
    }

    /** Returns whether an entity has changed since it was copied. */
    public boolean differs(int copy) {
        return codec(copy).differsFrom(entity(copy), references, numbers, offsets[copy] + FIRST_FIELD);
    }

    /** Visits the copies that are not taken, the oldest first. */
    public void forEach(IntConsumer action) {
        for (int copy = 0; copy < count; copy++) {
            if (!isTaken(copy)) {
                action.accept(copy);
            }
        }
    }

    // ---- changing and removing

    /** Visits the recent copies that are not taken. Afterwards, no copy is recent. */
    public void drainRecent(IntConsumer action) {
        for (; recentCount > 0; recentCount--) {
            int copy = recent[recentCount - 1];
            if (!isTaken(copy)) {
                action.accept(copy);
            }
            isRecent[copy] = false;
        }
    }

    /** Limits the positions to the end of the undo log. */
    public void limitPositions(int end) {
        for (int copy = count - 1; copy >= 0 && positions[copy] > end; copy--) {
            positions[copy] = end;
        }
    }

    /** Passes a touch with the contents of a copy to a consumer, and then removes the copy. */
    public Touch take(int copy, Consumer<Touch> to) {
        int offset = offsets[copy];
        Object entity = entity(copy);
        @Nullable Object[] values = codec(copy).valuesIn(references, numbers, offset + FIRST_FIELD);
        Saved<?, ?> contents = new Saved<>(codec(copy), entity, values, new ObjectPath(null, entity.getClass()));
        Touch touch = new Touch(contents, numbers[offset], positions[copy]);
        to.accept(touch);
        references[offset + 1] = null;
        takenCount++;
        return touch;
    }

    /** Removes all copies, in a time that depends on their number rather than on the capacity. */
    public void clear() {
        for (int copy = 0; copy < count; copy++) {
            for (int slot = firstSlotOf(entity(copy)); table[slot] != 0; slot = nextSlot(slot)) {
                table[slot] = 0;
            }
        }
        Arrays.fill(references, 0, used, null);
        used = 0;
        count = 0;
        takenCount = 0;
        recentCount = 0;
    }
}
