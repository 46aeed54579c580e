package dev.reknit.runtime.state.threads;

import dev.reknit.runtime.state.ArrayLog;
import dev.reknit.runtime.state.UndoLog;
import dev.reknit.runtime.state.codecs.TypeRules;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The values that one outermost call has last written to the elements of an array, as {@link LastWrites} has them for
 * collections. An array has no room for a turn, so the woven object that holds the array has it.
 */
final class ElementWrites {

    private static final int MAX_BUCKETS = 32;

    private final Object array;
    private final @Nullable Element[] buckets;

    /** The element between the barriers of its write. */
    private @Nullable Element pending;

    private @Nullable Object holder;

    /** The turn of the holder at the first write. */
    private long turn;

    /** One element, whose value is a reference or the bits of a primitive. Times are the epochs of scopes. */
    private final class Element {
        final int index;
        final @Nullable Element next;

        // The value before the call's first write.
        final @Nullable Object firstReference;
        final long firstBits;
        final long firstWrittenIn;

        @Nullable
        Object reference;

        long bits;

        /** 0 if no barrier has reported the value of the last write. */
        long writtenIn;

        /** The time of the last write that other code has overwritten. */
        long overwrittenIn;

        Element(int index, @Nullable Element next, long epoch) {
            this.index = index;
            this.next = next;
            read();
            firstReference = reference;
            firstBits = bits;
            firstWrittenIn = epoch;
        }

        void read() {
            if (array instanceof Object[] references) {
                reference = references[index];
            } else {
                bits = ArrayLog.bitsAt(array, index);
            }
        }

        void compare() {
            if (!ArrayLog.holds(array, index, reference, bits)) {
                overwrittenIn = Math.max(overwrittenIn, writtenIn);
            }
        }
    }

    ElementWrites(Object array) {
        this.array = array;
        buckets = new Element[Math.min(MAX_BUCKETS, Array.getLength(array))];
    }

    private @Nullable Element find(int index) {
        Element each = buckets[index % MAX_BUCKETS];
        while (each != null && each.index != index) {
            each = each.next;
        }
        return each;
    }

    // ---- barriers

    void writing(int index, long epoch) {
        Element element = find(index);
        if (element == null) {
            element = new Element(index, buckets[index % MAX_BUCKETS], epoch);
            buckets[index % MAX_BUCKETS] = element;
        }
        element.compare();
        element.writtenIn = 0;
        pending = element;
    }

    void written(Object writer, long writersTurn, long epoch) {
        if (pending != null) {
            pending.read();
            pending.writtenIn = epoch;
        }
        if (holder == null) {
            holder = writer;
            turn = writersTurn;
        }
    }

    // ---- rollback

    /** Returns whether another thread has overwritten the failed scope's write of an element, and reports that. */
    boolean keeps(int index, UndoLog log) {
        Element element = find(index);
        if (element == null) {
            return false;
        }
        element.compare();
        boolean isKept = element.overwrittenIn >= log.scopeEpoch() && hasOtherWriter();
        if (isKept) {
            log.rollback().conflict(array, null);
        }
        return isKept;
    }

    /** Puts the writes of other threads into a copy that is about to be restored. */
    void mergeInto(Object copy, UndoLog log) {
        for (Element first : buckets) {
            for (Element each = first; each != null; each = each.next) {
                if (keeps(each.index, log)) {
                    System.arraycopy(array, each.index, copy, each.index, 1);
                } else if (each.firstWrittenIn >= log.scopeEpoch()
                        && !ArrayLog.holds(copy, each.index, each.firstReference, each.firstBits)
                        && hasOtherWriter()) {
                    ArrayLog.set(copy, each.index, each.firstReference, each.firstBits);
                }
            }
        }
    }

    /** Continues from the restored value of an element. */
    void restored(int index) {
        Element element = find(index);
        if (element != null) {
            element.read();
        }
    }

    void restoredAll() {
        for (Element first : buckets) {
            for (Element each = first; each != null; each = each.next) {
                each.read();
            }
        }
    }

    /** A changed value alone proves nothing: a method writes without barriers to an array that it has created. */
    private boolean hasOtherWriter() {
        boolean isHeld = false;
        try {
            for (Field each : TypeRules.fieldsOutsideJdk(holder == null ? Object.class : holder.getClass())) {
                boolean isTurn = each.getName().equals("reknit$turn");
                if (isTurn || each.getType().isArray()) {
                    each.setAccessible(true);
                    if (isTurn && each.getLong(holder) == turn) {
                        return false;
                    }
                    isHeld |= !isTurn && leadsToArray(each.get(holder));
                }
            }
        } catch (IllegalAccessException | RuntimeException | LinkageError unreadable) {
            return false;
        }
        return isHeld;
    }

    private boolean leadsToArray(@Nullable Object value) {
        return value == array
                || (value instanceof Object[] rows
                        && rows.getClass().getComponentType().isArray()
                        && Arrays.stream(rows).anyMatch(each -> each == array));
    }
}
