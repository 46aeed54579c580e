package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.types.Saveable;
import dev.reknit.runtime.encoding.types.StateWriter;
import org.jspecify.annotations.Nullable;

/**
 * Sums the hashes of the fields that a woven object would save, for {@link WrittenHash}. It poses as the writer
 * of the object's generated save methods, which read fields several times as fast as reflection.
 */
final class FieldSum extends StateWriter {
    private static final @Nullable Object[] NONE = {};

    private final WrittenHash hasher;

    /** The instance for the objects that these fields refer to; created on first use. */
    private @Nullable FieldSum inner;

    /** Whether a sum is in progress, so that a nested {@link #ofAll} must use {@link #inner}. */
    private boolean busy;

    private long sum;
    private int depth;

    /** During {@link #ofChanging}, the old values of the reference fields, from {@code oldFrom} to {@code oldTo}. */
    private @Nullable Object[] oldValues = NONE;

    private int oldFrom;
    private int oldTo;

    FieldSum(WrittenHash hasher, ObjectTable table) {
        super(table.classes(), table);
        this.hasher = hasher;
    }

    /** Returns the sum over all fields of an object, following references for {@code howDeep} levels. */
    long ofAll(Saveable object, int howDeep) {
        if (busy) {
            FieldSum next = inner;
            if (next == null) {
                next = new FieldSum(hasher, hasher.table());
                inner = next;
            }
            return next.ofAll(object, howDeep);
        }
        begin(howDeep);
        try {
            object.reknit$saveFinal(this);
            object.reknit$save(this);
            return sum;
        } finally {
            busy = false;
        }
    }

    /**
     * Returns the sum over the non-final fields. The range of {@code old} has their references before the call. It is
     * called only for an object in the undo log, never within another sum.
     */
    long ofChanging(Saveable object, int howDeep, @Nullable Object[] old, int first, int end) {
        begin(howDeep);
        if (first < end) {
            oldValues = old;
            oldFrom = first;
            oldTo = end;
        }
        try {
            object.reknit$save(this);
            return sum;
        } finally {
            busy = false;
            if (first < end) {
                oldValues = NONE;
                oldTo = 0;
            }
        }
    }

    private void begin(int howDeep) {
        busy = true;
        sum = 0;
        depth = howDeep;
    }

    // ---- summing values; the inherited putBoolean and putInt call these methods

    @Override
    public void putByte(byte value) {
        putLong(value);
    }

    @Override
    public void putShort(short value) {
        putLong(value);
    }

    @Override
    public void putChar(char value) {
        putLong(value);
    }

    @Override
    public void putLong(long value) {
        sum += WrittenHash.spread(value);
    }

    @Override
    public void putFloat(float value) {
        putDouble(value);
    }

    @Override
    public void putDouble(double value) {
        putLong(Double.doubleToLongBits(value));
    }

    @Override
    public void putReference(@Nullable Object value) {
        // The references of an object that a field already held before the call are not followed.
        putLong(value != null && isOldValue(value) ? hasher.ofOld(value) : hasher.of(value, depth));
    }

    /**
     * Returns whether a field held an object before the call, and would hold that very object in a replay too. That
     * excludes the objects that recovery may replace with equal copies.
     */
    private boolean isOldValue(Object value) {
        for (int i = oldFrom; i < oldTo; i++) {
            if (oldValues[i] == value) {
                return WrittenHash.keepsIdentity(value);
            }
        }
        return false;
    }
}
