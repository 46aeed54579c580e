package dev.reknit.runtime.encoding.stored;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A growing array of bytes, to which numbers and strings are written as {@link ByteInput} reads them. Not thread-safe. */
public class ByteOutput {
    private static final int MAX_NUMBER_BYTES = 9;

    private byte[] bytes = new byte[64];
    /** The number of bytes written. */
    private int at;

    /** The number of references written for the current object. It identifies the field of a rejected value. */
    protected int references;

    /** Ends a record that has become long; null if records are never split. */
    private @Nullable Runnable endRecord;

    /** The length from which {@link #between} ends the record. */
    private int splitLength = Integer.MAX_VALUE;

    public void putBoolean(boolean value) {
        putByte((byte) (value ? 1 : 0));
    }

    public void putByte(byte value) {
        ensure(1);
        bytes[at++] = value;
    }

    public void putShort(short value) {
        ensure(Short.BYTES);
        ByteInput.SHORTS.set(bytes, at, value);
        at += Short.BYTES;
    }

    public void putChar(char value) {
        putShort((short) value);
    }

    public void putInt(int value) {
        putLong(value);
    }

    public void putLong(long value) {
        putNumber(value << 1 ^ value >> 63); // Zigzag encoding keeps small negative values short.
    }

    public void putFloat(float value) {
        ensure(Integer.BYTES);
        ByteInput.INTS.set(bytes, at, Float.floatToRawIntBits(value));
        at += Integer.BYTES;
    }

    public void putDouble(double value) {
        ensure(Long.BYTES);
        ByteInput.LONGS.set(bytes, at, Double.doubleToRawLongBits(value));
        at += Long.BYTES;
    }

    public void putTag(int tag) {
        putByte((byte) tag);
    }

    /** Writes a non-negative number. */
    public void putCount(int value) {
        putNumber(value);
    }

    /** Writes a number in the variable-length format of {@link ByteInput#number}. */
    void putNumber(long value) {
        ensure(MAX_NUMBER_BYTES);
        at = writeNumber(value, bytes, at);
    }

    /** Writes a tag, followed by a number. */
    protected void putTagged(int tag, long value) {
        ensure(1 + MAX_NUMBER_BYTES);
        byte[] to = bytes;
        int offset = at;
        to[offset] = (byte) tag;
        at = writeNumber(value, to, offset + 1);
    }

    /**
     * Writes the header of an entry, and reserves one byte for its length.
     *
     * @return the offset of that byte
     */
    public int putHead(long number, int type) {
        ensure(2 * MAX_NUMBER_BYTES + 1);
        byte[] to = bytes;
        int offset = writeNumber(type, to, writeNumber(number, to, at));
        at = offset + 1;
        return offset;
    }

    /** Writes a number into an array that has enough space, and returns the offset after it. */
    private static int writeNumber(long value, byte[] to, int from) {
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
        return writeLarge(value, to, from);
    }

    /** Writes up to eight groups of 7 bits, lowest first, whose high bit says that more follow; then a full byte. */
    private static int writeLarge(long value, byte[] to, int from) {
        int offset = from;
        long rest = value;
        for (int i = 0; i < 8; i++) {
            if ((rest & ~0x7fL) == 0) {
                to[offset] = (byte) rest;
                return offset + 1;
            }
            to[offset++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[offset] = (byte) rest;
        return offset + 1;
    }

    @SuppressWarnings("deprecation") // getBytes copies the low byte of each character, which is exact for Latin-1.
    public void putText(String text) {
        if (!isLatin(text)) {
            putWide(text);
            return;
        }
        int length = text.length();
        ensure(length + MAX_NUMBER_BYTES + 1);
        byte[] to = bytes;
        to[at] = Tag.LATIN;
        int offset = writeNumber(length, to, at + 1);
        text.getBytes(0, length, to, offset);
        at = offset + length;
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
            ByteInput.SHORTS.set(bytes, at + i * 2, (short) text.charAt(i));
        }
        at += length * 2;
    }

    /** Reserves bytes for the caller to write, and returns their offset. */
    public int room(int size) {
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
    public void between() {
        if (at >= splitLength && endRecord != null) {
            endRecord.run();
        }
    }

    /** Appends already encoded bytes. */
    public void putBytes(byte[] from, int start, int length) {
        int offset = room(length);
        System.arraycopy(from, start, bytes, offset, length);
    }

    /** Sets the action by which {@link #between} ends a record that has reached a size. */
    void cutAt(int size, Runnable action) {
        splitLength = size;
        endRecord = action;
    }

    /**
     * Writes a length prefix for the bytes that follow an offset. Moves those bytes if the prefix needs more than the
     * one reserved byte.
     *
     * @param from the offset of the byte that was reserved for the length
     */
    public void putLengthAt(int from) {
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
    public RuntimeException refusal(String found) {
        return new Refusal(found, null);
    }

    /** Returns the internal array, which is valid up to {@link #length}. */
    public byte[] bytes() {
        return bytes;
    }

    public int length() {
        return at;
    }

    /** Discards the bytes after a length. */
    public void cutTo(int length) {
        at = length;
    }

    public int references() {
        return references;
    }

    /** Sets the number of references written for the current object. */
    public void references(int count) {
        references = count;
    }
}
