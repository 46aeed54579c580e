package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Primitives;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import dev.reknit.runtime.state.collections.TrackedBitSet;
import java.util.BitSet;
import java.util.List;

/** The serializer of a BitSet: as an array of longs. */
public final class BitSetSerializer extends Serializer {
    private static final Shape SHAPE = Shape.parse("java.util.BitSet\n=length I");

    static final Serializer ONLY = new BitSetSerializer();

    private BitSetSerializer() {
        super(
                TrackedBitSet.class,
                List.of(SHAPE),
                new Descriptor(Kind.BUILT_IN, List.of(SHAPE), Contents.LONGS, 0, List.of()));
    }

    @Override
    public void writeFields(Object object, int size, StateWriter to) {
        to.putInt(size);
    }

    @Override
    public void write(Object object, StateWriter to) {
        long[] words = ((BitSet) object).toLongArray();
        to.putInt(words.length);
        int offset = to.room(words.length * Long.BYTES);
        Primitives.copyOut(words, 0, words.length, offset, to);
    }

    @Override
    public Object make(StateReader from) {
        from.takeLength(); // Skipped, since a BitSet grows as it is filled.
        return new TrackedBitSet();
    }

    @Override
    public void clear(Object existing) {
        ((BitSet) existing).clear();
    }

    @Override
    public int fill(Object made, StateReader from, int index) {
        long[] words = new long[from.left() / Long.BYTES];
        int end = Primitives.copyIn(from, words, 0, Long.BYTES);
        ((BitSet) made).or(BitSet.valueOf(words));
        return end;
    }
}
