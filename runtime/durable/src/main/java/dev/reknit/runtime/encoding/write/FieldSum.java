package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.ObjectTable;
import dev.reknit.runtime.encoding.Saveable;
import dev.reknit.runtime.encoding.StateWriter;
import dev.reknit.runtime.encoding.WrittenHash;
import org.jspecify.annotations.Nullable;

/**
 * Sums the hashes of the fields that a woven object would save, for {@link WrittenHash}. It poses as the writer
 * of the object's generated save methods, which read fields several times as fast as reflection.
 */
public final class FieldSum extends StateWriter {
    private static final @Nullable Object[] NONE = {};

    private final WrittenHash hasher;

    /** The instance for the objects that these fields refer to; created on first use. */
    private @Nullable FieldSum inner;

    /** Whether a sum is in progress, so that a nested {@link #ofAll} must use {@link #inner}. */
    private boolean busy;

    private long sum;
    private int depth;

    /** The old values of the reference fields, in the range from {@code from} to {@code to}. */
    private @Nullable Object[] before = NONE;

    private int from;
    private int to;

    public FieldSum(WrittenHash hasher, ObjectTable table) {
        super(table.classes(), table);
        this.hasher = hasher;
    }

    /** Returns the sum over all fields of an object, following references for {@code howDeep} levels. */
    public long ofAll(Saveable object, int howDeep) {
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

    /** Returns the sum over the non-final fields. The range of {@code old} has their references before the call. */
    public long ofChanging(Saveable object, int howDeep, @Nullable Object[] old, int first, int end) {
        begin(howDeep);
        if (first < end) {
            before = old;
            from = first;
            to = end;
        }
        try {
            object.reknit$save(this);
            return sum;
        } finally {
            busy = false;
            if (first < end) {
                before = NONE;
                to = 0;
            }
        }
    }

    private void begin(int howDeep) {
        busy = true;
        sum = 0;
        depth = howDeep;
    }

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

    /** Returns whether a field held an object before the call, and would hold that very object in a replay too. */
    private boolean isOldValue(Object value) {
        for (int i = from; i < to; i++) {
            if (before[i] == value) {
                return WrittenHash.keepsIdentity(value);
            }
        }
        return false;
    }
}
