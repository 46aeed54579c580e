package dev.reknit.runtime.encoding.stored;

import java.util.Arrays;

/** Consecutive encoded elements, addressable by index. An entry of a map counts as one element. */
public final class ElementBlock {
    public final byte[] bytes;
    public final int count;

    /** The bytes of a primitive element; 0 for references. */
    public final int width;

    /**
     * The offsets at which the elements begin, followed by the offset at which the last one ends. For primitives, only
     * the offset of the first element.
     */
    private final int[] offsets;

    /**
     * Indexes the rest of an input, and keeps its bytes.
     *
     * @throws StateReadException if it ends within an element
     */
    ElementBlock(ByteInput in, Contents contents, ValueSkipper valueSkipper) {
        bytes = in.bytes;
        width = contents.size;
        if (width > 0) {
            if (in.left() % width != 0) {
                throw in.damaged(in.left() + " bytes for elements of " + width + " bytes");
            }
            count = in.left() / width;
            offsets = new int[] {in.at};
            return;
        }
        int[] found = {in.at, 0};
        int last = 0;
        while (!in.atEnd()) {
            valueSkipper.skip('L', in, /* numbers= */ null);
            if (contents == Contents.ENTRIES) {
                valueSkipper.skip('L', in, /* numbers= */ null);
            }
            if (++last == found.length) {
                found = Arrays.copyOf(found, 2 * last);
            }
            found[last] = in.at;
        }
        count = last;
        offsets = found;
    }

    /** Returns where an element begins; for {@link #count}, where the last one ends. */
    public int offset(int index) {
        return width > 0 ? offsets[0] + index * width : offsets[index];
    }

    /** Returns the index of the element that contains a byte; {@link #count} for the end. */
    public int indexAt(int offset) {
        if (width > 0) {
            return (offset - offsets[0]) / width;
        }
        int found = Arrays.binarySearch(offsets, 0, count + 1, offset);
        return found >= 0 ? found : -found - 2;
    }

    /**
     * Returns the index of the first element that begins at least {@code distance} bytes after the element at
     * {@code index}; at most {@link #count}.
     */
    int indexAfter(int index, int distance) {
        return distance >= offset(count) - offset(index) ? count : indexAt(offset(index) + distance - 1) + 1;
    }

    /** Writes a range of elements. */
    public void write(int from, int end, ByteOutput to) {
        to.putBytes(bytes, offset(from), offset(end) - offset(from));
    }
}
