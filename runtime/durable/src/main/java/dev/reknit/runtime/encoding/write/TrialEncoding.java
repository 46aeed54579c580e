package dev.reknit.runtime.encoding.write;

import dev.reknit.runtime.encoding.types.ClassTable;
import dev.reknit.runtime.encoding.types.Numbers;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A scratch encoder that encodes single objects as a checkpoint would, in order to compare them with their saved bytes.
 * It assigns no numbers, and its output is never stored. Not thread-safe.
 */
public final class TrialEncoding {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long FACTOR = 0x9E3779B97F4A7C15L;
    private static final int MAX_KEPT_BUFFER_BYTES = 1 << 16;

    private final ClassTable classes;
    private final Numbers numbers;
    private StateWriter to;

    /** Receives the objects that the encoded object refers to; null if the caller does not need them. */
    private @Nullable Consumer<Object> held;

    private boolean byIdentity;

    public TrialEncoding(ObjectTable table) {
        classes = table.classes();
        numbers = new Numbers() {
            @Override
            public long find(Object object) {
                if (held != null) {
                    held.accept(object);
                }
                return byIdentity ? System.identityHashCode(object) + 1L : table.number(object); // 0 means no number.
            }

            @Override
            public long add(Object object) {
                return 0;
            }
        };
        to = new StateWriter(classes, numbers);
    }

    /** Encodes an object. Returns false if the object cannot be saved. */
    public boolean write(Object object) {
        return test(object, (it, writer) -> {
            Serializers.of(it).write(it, writer);
            return true;
        });
    }

    /**
     * Runs an action that writes values, and returns its result; false if a value cannot be saved. The written bytes
     * remain until the next use.
     */
    boolean tryWriting(Predicate<StateWriter> test) {
        return test(test, Predicate::test);
    }

    /** Appends the encoded bytes to another writer. */
    void copyTo(StateWriter other) {
        other.putBytes(to.bytes(), 0, to.length());
    }

    private <T> boolean test(T subject, BiPredicate<T, StateWriter> test) {
        if (to.bytes().length > MAX_KEPT_BUFFER_BYTES) {
            to = new StateWriter(classes, numbers);
        }
        to.cutTo(0);
        UndoLog paused = UndoLog.pause();
        try {
            return test.test(subject, to);
        } catch (RuntimeException refused) {
            return false;
        } finally {
            UndoLog.resume(paused);
            to.queue().clear();
        }
    }

    /** Like {@link #write(Object)}, with identity hashes in place of object numbers. */
    public boolean writeByIdentity(Object object) {
        byIdentity = true;
        try {
            return write(object);
        } finally {
            byIdentity = false;
        }
    }

    /** Like {@link #write(Object)}, and passes each referenced object to a consumer. */
    public boolean write(Object object, Consumer<Object> referred) {
        held = referred;
        try {
            return write(object);
        } finally {
            held = null;
        }
    }

    /** Passes each object that {@code holder} refers to, except inline values, to a consumer. */
    public void forEachHeld(Object holder, Consumer<Object> to) {
        List<Object> all = new ArrayList<>();
        boolean _ = write(holder, all::add);
        all.forEach(to);
    }

    /** Returns the number of encoded bytes. */
    public int length() {
        return to.length();
    }

    /** Returns whether a range of bytes equals the encoded bytes at an offset. */
    public boolean hasAt(int place, byte[] bytes, int from, int end) {
        int length = end - from;
        return place + length <= to.length()
                && java.util.Arrays.equals(to.bytes(), place, place + length, bytes, from, end);
    }

    /** Returns a fingerprint of the encoded bytes, which is never 0. */
    public long fingerprint() {
        byte[] bytes = to.bytes();
        int length = to.length();
        long hash = length * FACTOR;
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash, (long) LONGS.get(bytes, at));
        }
        long rest = 0;
        for (; at < length; at++) {
            rest = rest << 8 | bytes[at] & 0xff;
        }
        hash = mix(mix(hash, rest), length);
        return hash == 0 ? 1 : hash;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) * FACTOR;
        return mixed ^ mixed >>> 32;
    }
}
