package dev.reknit.runtime.encoding;

import dev.reknit.StateCaptureException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of an object's fields, or of a call's arguments, in order. Called by woven code. Not thread-safe.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public sealed class StateWriter permits FieldSum, FieldValues, PartReader {
    private static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int MAX_NUMBER_BYTES = 9;

    private final ClassTable classes;
    private final Numbers numbers;
    private final ObjectQueue queue = new ObjectQueue();
    private byte[] bytes = new byte[64];
    private int at;

    /** The number of references written for the current object. It identifies the field of a rejected value. */
    private int references;

    /** Ends a record that has become long; null if records are never split. */
    private @Nullable Runnable cut;

    private int cutAt = Integer.MAX_VALUE;
    private @Nullable ReferencePath trace;
    private @Nullable Consumer<Object> unsaveable;
    private boolean given;

    /** The class of the last serializer lookup, whose result is {@link #serializer}. */
    private @Nullable Class<?> formed;

    private @Nullable Serializer serializer;

    /** The method whose arguments are written, for error messages; null if unknown. */
    private @Nullable Object call;

    StateWriter(ClassTable classes, Numbers numbers) {
        this.classes = classes;
        this.numbers = numbers;
    }

    public void putBoolean(boolean value) {
        putByte((byte) (value ? 1 : 0));
    }

    public void putByte(byte value) {
        ensure(1);
        bytes[at++] = value;
    }

    public void putShort(short value) {
        ensure(Short.BYTES);
        SHORTS.set(bytes, at, value);
        at += Short.BYTES;
    }

    public void putChar(char value) {
        putShort((short) value);
    }

    public void putInt(int value) {
        putLong(value);
    }

    public void putLong(long value) {
        putNumber(value << 1 ^ value >> 63);
    }

    public void putFloat(float value) {
        ensure(Integer.BYTES);
        INTS.set(bytes, at, Float.floatToRawIntBits(value));
        at += Integer.BYTES;
    }

    public void putDouble(double value) {
        ensure(Long.BYTES);
        LONGS.set(bytes, at, Double.doubleToRawLongBits(value));
        at += Long.BYTES;
    }

    public void putReference(@Nullable Object value) {
        references++;
        if (value == null || (given && SaveableSerializer.isSupplied(value))) {
            putByte((byte) Tag.NULL);
        } else if (value instanceof String text) {
            putText(text);
        } else if (value instanceof Long number) {
            putTagged(Tag.LONG, number << 1 ^ number >> 63);
        } else if (value instanceof Integer number) {
            putTagged(Tag.INT, (long) number << 1 ^ number >> 31);
        } else {
            formOf(value.getClass()).put(value, this);
        }
    }

    /**
     * Returns the serializer of a class. The last result is cached, since consecutive objects mostly have the same
     * class.
     */
    Serializer formOf(Class<?> type) {
        Serializer last = serializer;
        if (last == null || type != formed) {
            last = Serializers.of(type);
            serializer = last;
            formed = type;
        }
        return last;
    }

    /** Returns whether an object has a number in this encoding. */
    boolean knows(Object object) {
        return numbers.find(object) != 0;
    }

    /** Sets whether the next values belong to fields that a constructor will already have set during recovery. */
    void given(boolean is) {
        given = is;
    }

    /** Returns the classes that can be read back; null for any. */
    @Nullable
    StateTypes types() {
        return classes.types();
    }

    /** Returns whether this writer encodes call arguments, which are later read without the durable object. */
    boolean isForCall() {
        return numbers instanceof CallNumbers;
    }

    StateOwners owners() {
        return classes.owners();
    }

    boolean isGiven() {
        return given;
    }

    void putTag(int tag) {
        putByte((byte) tag);
    }

    /** Writes a non-negative number. */
    void putCount(int value) {
        putNumber(value);
    }

    /** Writes a number in the variable-length format of {@link ByteInput#number}. */
    void putNumber(long value) {
        ensure(MAX_NUMBER_BYTES);
        at = write(value, bytes, at);
    }

    private void putTagged(int tag, long value) {
        ensure(1 + MAX_NUMBER_BYTES);
        byte[] to = bytes;
        int place = at;
        to[place] = (byte) tag;
        at = write(value, to, place + 1);
    }

    /**
     * Writes the header of an entry, and reserves one byte for its length.
     *
     * @return the offset of that byte
     */
    int putHead(long number, int type) {
        ensure(2 * MAX_NUMBER_BYTES + 1);
        byte[] to = bytes;
        int place = write(type, to, write(number, to, at));
        at = place + 1;
        return place;
    }

    /** Writes a number into an array that has enough space, and returns the offset after it. */
    private static int write(long value, byte[] to, int from) {
        if ((value & ~0x7fL) == 0) {
            to[from] = (byte) value;
            return from + 1;
        }
        to[from] = (byte) (value | 0x80);
        if (value >>> 14 == 0) {
            to[from + 1] = (byte) (value >>> 7);
            return from + 2;
        }
        to[from + 1] = (byte) (value >>> 7 | 0x80);
        if (value >>> 21 == 0) {
            to[from + 2] = (byte) (value >>> 14);
            return from + 3;
        }
        return writeLong(value, to, from);
    }

    private static int writeLong(long value, byte[] to, int from) {
        int place = from;
        long rest = value;
        for (int i = 0; i < 8; i++) {
            if ((rest & ~0x7fL) == 0) {
                to[place] = (byte) rest;
                return place + 1;
            }
            to[place++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[place] = (byte) rest;
        return place + 1;
    }

    @SuppressWarnings("deprecation") // The method copies the low byte of each character, which is exact for Latin-1.
    void putText(String text) {
        if (!isLatin(text)) {
            putWide(text);
            return;
        }
        int length = text.length();
        ensure(length + MAX_NUMBER_BYTES + 1);
        byte[] to = bytes;
        to[at] = Tag.LATIN;
        int place = write(length, to, at + 1);
        text.getBytes(0, length, to, place);
        at = place + length;
    }

    /**
     * Returns whether all characters of a string are Latin-1. The JIT compiler removes the loop for a string that is
     * stored as Latin-1.
     */
    private static boolean isLatin(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return false;
            }
        }
        return true;
    }

    private void putWide(String text) {
        int length = text.length();
        if (length > Integer.MAX_VALUE / 2 - 1024) {
            throw refusal("a string of " + length + " characters, which is too long");
        }
        ensure(length * 2 + MAX_NUMBER_BYTES + 1);
        bytes[at++] = Tag.WIDE;
        putNumber(length);
        for (int i = 0; i < length; i++) {
            SHORTS.set(bytes, at + i * 2, (short) text.charAt(i));
        }
        at += length * 2;
    }

    /** Writes a reference to an object that has its own record, and queues that object if it is new. */
    void putObject(Object object) {
        long number = numbers.findOrAdd(object);
        if (number < 0) {
            number = -number;
            queue.add(object, number);
            if (trace != null) {
                trace.found(object, references);
            }
        }
        putTagged(Tag.OBJECT, number);
    }

    void putClass(Serializer serializer) {
        putCount(classOf(serializer));
    }

    /** Returns the number of a class. Rejects a class that recovery could not instantiate. */
    int classOf(Serializer serializer) {
        if (!classes.mayComeBack(serializer)) {
            if (serializer instanceof FormSerializer || serializer instanceof FieldsSerializer) {
                throw refusal(
                        "a " + serializer.type().getTypeName()
                                + ", which is a library class that no declared type of the state leads to: declare a field as that class or as one of the library's supertypes, provide a StateCodec for it, or mark the field @Ephemeral");
            }
            throw refusal("a " + serializer.type().getTypeName()
                    + ", whose class is not found by the class loader of the object that is saved: use one class"
                    + " loader for both");
        }
        return classes.number(serializer);
    }

    /** Reserves bytes for the caller to write, and returns their offset. */
    int room(int size) {
        ensure(size);
        int from = at;
        at = from + size;
        return from;
    }

    private void ensure(int more) {
        if (bytes.length - at < more) {
            grow(more);
        }
    }

    private void grow(int more) {
        if (more < 0 || at + more < 0 || at + more > Integer.MAX_VALUE - 16) {
            throw refusal("more than 2 GiB in one record");
        }
        bytes = Arrays.copyOf(bytes, (int)
                Math.min(Integer.MAX_VALUE - 16L, Math.max((long) at + more, bytes.length * 2L)));
    }

    /** Called between the elements of an object's contents, where the record may be split. */
    void between() {
        if (at >= cutAt && cut != null) {
            cut.run();
        }
    }

    /** Passes values without a serializer to a consumer, instead of rejecting them. */
    void unsaveable(Consumer<Object> to) {
        unsaveable = to;
    }

    boolean takesUnsaveable(Object value) {
        if (unsaveable != null) {
            unsaveable.accept(value);
        }
        return unsaveable != null;
    }

    void trace(ReferencePath to) {
        trace = to;
    }

    /** Appends already encoded bytes. */
    void putBytes(byte[] from, int start, int length) {
        int place = room(length);
        System.arraycopy(from, start, bytes, place, length);
    }

    void call(Object method) {
        if (call != method) {
            call = method;
        }
    }

    void cutAt(int size, Runnable action) {
        cutAt = size;
        cut = action;
    }

    /**
     * Writes a length prefix for the bytes that follow an offset. Moves those bytes if the prefix needs more than the
     * one reserved byte.
     *
     * @param from the offset of the byte that was reserved for the length
     */
    void putLengthAt(int from) {
        int length = at - from - 1;
        if (length < 0x80) {
            bytes[from] = (byte) length;
            return;
        }
        int size = 1;
        for (int rest = length >>> 7; rest != 0; rest >>>= 7) {
            size++;
        }
        ensure(size);
        System.arraycopy(bytes, from + 1, bytes, from + size, length);
        at = from;
        putNumber(length);
        at += length;
    }

    /**
     * Creates the exception for a value that cannot be saved.
     *
     * @param found the value's description and the reason, worded to follow "refers to"
     */
    RuntimeException refusal(String found) {
        return refusal(found, null);
    }

    /** As {@link #refusal(String)}, for the case that no object of {@code type} can be saved. */
    RuntimeException refusal(String found, @Nullable Class<?> type) {
        return numbers instanceof CallNumbers && trace == null
                ? new StateCaptureException(
                        "An argument" + (call == null ? "" : " of " + call) + " holds " + withoutRemedy(found)
                                + "; pass data",
                        null)
                : new Refusal(found, type);
    }

    /** Removes the remedy from a reason, since it applies to fields and not to arguments. */
    private static String withoutRemedy(String found) {
        int remedy = found.indexOf(": ");
        return remedy < 0 ? found : found.substring(0, remedy);
    }

    byte[] bytes() {
        return bytes;
    }

    int length() {
        return at;
    }

    void cutTo(int length) {
        at = length;
    }

    int references() {
        return references;
    }

    void references(int count) {
        references = count;
    }

    ObjectQueue queue() {
        return queue;
    }
}
