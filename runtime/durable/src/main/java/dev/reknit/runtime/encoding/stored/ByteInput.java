package dev.reknit.runtime.encoding.stored;

import dev.reknit.runtime.encoding.StateReadException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * A cursor that reads numbers and strings from a byte array. Malformed input is reported as damage. Not thread-safe.
 */
public class ByteInput {
    static final VarHandle SHORTS = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    public byte[] bytes;
    public int at;
    public int end;

    public ByteInput(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        at = from;
        end = to;
    }

    public boolean atEnd() {
        return at >= end;
    }

    public int left() {
        return end - at;
    }

    public StateReadException damaged(String found) {
        return new StateReadException("The saved state is damaged at byte " + at + " of a record: " + found
                + ". Restore an earlier state from a backup, with \"reknit restore\".");
    }

    /** Skips bytes, and returns the offset at which they began. */
    public int skip(int size) {
        int from = at;
        if (size < 0 || size > end - from) {
            throw damaged(size + " bytes are expected, " + (end - from) + " remain");
        }
        at = from + size;
        return from;
    }

    /** Skips a length and that many bytes, and returns the offset at which those bytes began. */
    public int skipBlock() {
        return skip(count());
    }

    /** Returns whether the next reference is the number of an object, rather than null or an inline value. */
    public boolean isAtObject() {
        return bytes[at] == Tag.OBJECT;
    }

    /** Reads a reference for which {@link #isAtObject} is true, and returns the number of the object. */
    public long objectNumber() {
        at++; // Skips the tag.
        return number();
    }

    /** Reads one byte. Likewise, {@link #two}, {@link #four} and {@link #eight} read that many. */
    public byte one() {
        if (at >= end) {
            throw damaged("it ends too early");
        }
        return bytes[at++];
    }

    public boolean bool() {
        byte value = one();
        if (value >>> 1 != 0) {
            throw damaged(value + " for a boolean; allowed: 0, 1");
        }
        return value != 0;
    }

    public short two() {
        return (short) SHORTS.get(bytes, skip(Short.BYTES));
    }

    public int four() {
        return (int) INTS.get(bytes, skip(Integer.BYTES));
    }

    public long eight() {
        return (long) LONGS.get(bytes, skip(Long.BYTES));
    }

    /**
     * Reads a number of 1 to 9 bytes. Each of the first eight bytes holds seven bits, least significant first; its high
     * bit indicates that more bytes follow.
     */
    public long number() {
        long value = one();
        if (value >= 0) {
            return value;
        }
        value &= 0x7f;
        for (int shift = 7; shift < 56; shift += 7) {
            byte next = one();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return value | (long) one() << 56;
    }

    /** Reads a {@link #number} in zigzag encoding, which has the sign in its lowest bit. */
    public long signedNumber() {
        long value = number();
        return value >>> 1 ^ -(value & 1);
    }

    public int signedInt() {
        long value = signedNumber();
        if (value != (int) value) {
            throw damaged(value + " for an int");
        }
        return (int) value;
    }

    public int count() {
        long value = number();
        if (value < 0 || value > Integer.MAX_VALUE) {
            throw damaged("count " + value);
        }
        return (int) value;
    }

    /** Reads a count of items that take at least one byte each, and checks it against the remaining bytes. */
    public int countOfWhatIsLeft() {
        int value = count();
        if (value > end - at) {
            throw damaged(value + " items are expected in " + (end - at) + " bytes");
        }
        return value;
    }

    <T> T oneOf(T[] all) {
        byte index = one();
        if (index < 0 || index >= all.length) {
            throw damaged("kind " + index + "; allowed: 0 to " + (all.length - 1));
        }
        return all[index];
    }

    public String text() {
        return switch (one()) {
            case Tag.LATIN -> latin();
            case Tag.WIDE -> wide();
            default -> throw damaged("expected a string");
        };
    }

    public String latin() {
        int length = countOfWhatIsLeft();
        return new String(bytes, skip(length), length, StandardCharsets.ISO_8859_1);
    }

    public String wide() {
        int length = countOfWhatIsLeft();
        if (length > Integer.MAX_VALUE / 2) {
            throw damaged("a string of " + length + " characters");
        }
        int from = skip(length * 2);
        char[] text = new char[length];
        for (int i = 0; i < length; i++) {
            text[i] = (char) (short) SHORTS.get(bytes, from + i * 2);
        }
        return new String(text);
    }
}
