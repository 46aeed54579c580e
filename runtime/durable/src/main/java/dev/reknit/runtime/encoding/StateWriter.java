package dev.reknit.runtime.encoding;

import dev.reknit.StateCaptureException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes the values of an object's fields, or of a call's arguments, in order. Called by woven code. For one thread.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public sealed class StateWriter permits FieldSum, FieldValues {
    private static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private static final int MOST_NUMBER_BYTES = 9;

    private final ClassTable classes;
    private final Numbers numbers;
    private final ObjectQueue queue = new ObjectQueue();
    private byte[] bytes = new byte[64];
    private int at;

    /** How many references were put since the last object was begun; tells the field of what is refused. */
    private int references;

    /** Asked when a record has become long; null if records are never cut. */
    private @Nullable Runnable cut;

    private int cutAt = Integer.MAX_VALUE;
    private @Nullable ReferencePath trace;
    private @Nullable Consumer<Object> unsaveable;
    private boolean given;

    /** The class that was asked for last, and its serializer. */
    private @Nullable Class<?> formed;

    private @Nullable Serializer serializer;

    /** What the arguments are given to; null if nobody said. */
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

    /** The serializer of a class; mostly that of the object before, so it is not looked for again. */
    Serializer formOf(Class<?> type) {
        Serializer last = serializer;
        if (last == null || type != formed) {
            last = Serializers.of(type);
            serializer = last;
            formed = type;
        }
        return last;
    }

    /** Whether an object has a number here. */
    boolean knows(Object object) {
        return numbers.find(object) != 0;
    }

    /** Says whether what is put now is for fields that a constructor will have set when it is read. */
    void given(boolean is) {
        given = is;
    }

    /** Returns the classes that can be read back; null for any. */
    @Nullable
    StateTypes types() {
        return classes.types();
    }

    /** Returns whether arguments are written, which are read without the durable object. */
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

    /** 0 or more. */
    void putCount(int value) {
        putNumber(value);
    }

    /** As {@link ByteInput#number} reads it. */
    void putNumber(long value) {
        ensure(MOST_NUMBER_BYTES);
        at = write(value, bytes, at);
    }

    private void putTagged(int tag, long value) {
        ensure(1 + MOST_NUMBER_BYTES);
        byte[] to = bytes;
        int place = at;
        to[place] = (byte) tag;
        at = write(value, to, place + 1);
    }

    /**
     * Puts what stands before an object's fields, and leaves one byte for their length.
     *
     * @return where that is
     */
    int putHead(long number, int type) {
        ensure(2 * MOST_NUMBER_BYTES + 1);
        byte[] to = bytes;
        int place = write(type, to, write(number, to, at));
        at = place + 1;
        return place;
    }

    /** Writes a number where there is room for it; returns the place behind it. */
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

    @SuppressWarnings("deprecation") // It copies the lower byte of each character, which is all there is.
    void putText(String text) {
        if (!isLatin(text)) {
            putWide(text);
            return;
        }
        int length = text.length();
        ensure(length + MOST_NUMBER_BYTES + 1);
        byte[] to = bytes;
        to[at] = Tag.LATIN;
        int place = write(length, to, at + 1);
        text.getBytes(0, length, to, place);
        at = place + length;
    }

    /** For a text that has one byte for each character, the compiler leaves nothing of the loop. */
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
        ensure(length * 2 + MOST_NUMBER_BYTES + 1);
        bytes[at++] = Tag.WIDE;
        putNumber(length);
        for (int i = 0; i < length; i++) {
            SHORTS.set(bytes, at + i * 2, (short) text.charAt(i));
        }
        at += length * 2;
    }

    /** Refers to an object that has a record of its own, which is written later if it is not yet. */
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

    /** The number of a class, of which objects can be made again. */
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

    /** Makes room for some bytes, to be written by the caller at the place it is given. */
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

    /** Called between the elements of an object's contents: here its record may end, and go on in another. */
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

    /** Takes bytes that were written before. */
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
     * Puts the length of what was written since, in front of it.
     *
     * @param from where one byte was left for it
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
     * For what cannot be written.
     *
     * @param found what it is and why; to follow the words "refers to"
     */
    RuntimeException refusal(String found) {
        return refusal(found, null);
    }

    /** As {@link #refusal(String)}, where no object of {@code type} can be saved. */
    RuntimeException refusal(String found, @Nullable Class<?> type) {
        return numbers instanceof CallNumbers && trace == null
                ? new StateCaptureException(
                        "An argument" + (call == null ? "" : " of " + call) + " holds " + withoutCure(found)
                                + "; pass data",
                        null)
                : new Refusal(found, type);
    }

    /** That of a field is none of an argument. */
    private static String withoutCure(String found) {
        int cure = found.indexOf(": ");
        return cure < 0 ? found : found.substring(0, cure);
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
