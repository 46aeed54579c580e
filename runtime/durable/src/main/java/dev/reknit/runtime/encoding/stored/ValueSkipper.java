package dev.reknit.runtime.encoding.stored;

import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Skips encoded values without creating objects, and reports the numbers of the objects that they refer to. */
public final class ValueSkipper {
    private static final int MAX_DEPTH = 400;

    private final IntFunction<StoredClass> classes;
    private final @Nullable BiConsumer<Descriptor, ByteInput> named;
    private int depth;

    /** Whether a {@link Descriptor#CONSTRUCTOR_VALUE} has been skipped since this flag was cleared. */
    private boolean hasConstructorValue;

    public ValueSkipper(IntFunction<StoredClass> classes) {
        this(classes, null);
    }

    /** @param named receives each value that is saved by name, with an input at its fields, which it must not advance */
    public ValueSkipper(IntFunction<StoredClass> classes, @Nullable BiConsumer<Descriptor, ByteInput> named) {
        this.classes = classes;
        this.named = named;
    }

    /**
     * Skips a value of the given type. If {@code numbers} is not null, it receives the numbers of the objects that the
     * value refers to.
     */
    public void skip(char letter, ByteInput in, @Nullable LongConsumer numbers) {
        switch (letter) {
            case 'Z', 'B' -> in.skip(1);
            case 'S', 'C' -> in.skip(Short.BYTES);
            case 'I', 'J' -> in.number();
            case 'F' -> in.skip(Float.BYTES);
            case 'D' -> in.skip(Double.BYTES);
            default -> skipReference(in, numbers);
        }
    }

    /** Skips a value of a reference type, and returns a view of its bytes. */
    public ByteBuffer reference(ByteInput in) {
        int from = in.at;
        skipReference(in, null);
        return ByteBuffer.wrap(in.bytes, from, in.at - from);
    }

    /**
     * Returns whether any remaining value refers to an object that has a record of its own, or is one of the
     * {@linkplain Descriptor#CONSTRUCTOR_VALUE values that a constructor sets}, which may have captured such an object.
     */
    public boolean refersToObjects(ByteInput in) {
        boolean[] any = {false};
        hasConstructorValue = false;
        while (!in.atEnd() && !any[0]) {
            skipReference(in, number -> any[0] = true);
        }
        return any[0] || hasConstructorValue;
    }

    /** Returns whether any remaining value is one that a constructor sets. Its code may read any part of the state. */
    public boolean hasConstructorValue(ByteInput in) {
        hasConstructorValue = false;
        while (!in.atEnd() && !hasConstructorValue) {
            skipReference(in, null);
        }
        return hasConstructorValue;
    }

    private void skipReference(ByteInput in, @Nullable LongConsumer numbers) {
        byte tag = in.one();
        switch (tag) {
            case Tag.NULL, Tag.FALSE, Tag.TRUE -> {}
            case Tag.OBJECT -> {
                long number = in.number();
                if (numbers != null) {
                    numbers.accept(number);
                }
            }
            case Tag.LATIN -> in.skipBlock();
            case Tag.WIDE -> {
                int length = in.countOfWhatIsLeft();
                in.skip(length);
                in.skip(length); // Two bytes per character; doubling the length could overflow.
            }
            case Tag.BYTE -> in.skip(1);
            case Tag.SHORT, Tag.CHAR -> in.skip(Short.BYTES);
            case Tag.INT, Tag.LONG -> in.number();
            case Tag.FLOAT -> in.skip(Float.BYTES);
            case Tag.DOUBLE -> in.skip(Double.BYTES);
            case Tag.VALUE -> skipValue(in, numbers);
            default -> throw in.damaged("tag " + tag);
        }
    }

    private void skipValue(ByteInput in, @Nullable LongConsumer numbers) {
        Descriptor type = classes.apply(in.count()).descriptor;
        if (++depth > MAX_DEPTH) {
            depth = 0;
            throw in.damaged("values nested too deep");
        }
        hasConstructorValue |= type.name().equals(Descriptor.CONSTRUCTOR_VALUE);
        if (named != null && type.kind() == Kind.NAMED) {
            named.accept(type, in);
        }
        switch (type.kind()) {
            case ENUM -> in.count();
            case VALUE, NAMED -> fields(type, in, numbers);
            case CODEC -> {
                for (int left = in.countOfWhatIsLeft(); left > 0; left--) {
                    skipReference(in, numbers);
                }
            }
            default -> throw in.damaged("an object where a value should be");
        }
        depth--;
    }

    /** Skips all fields. */
    public void fields(Descriptor type, ByteInput in, @Nullable LongConsumer numbers) {
        for (Shape.Field each : type.fields()) {
            skip(each.letter(), in, numbers);
        }
    }

    /** Returns the offset of each field, followed by the offset after the last. Does not advance the input. */
    public int[] offsets(Descriptor type, ByteInput in) {
        int[] offsets = new int[type.fields().size() + 1];
        offsets[0] = in.at;
        for (int i = 1; i < offsets.length; i++) {
            skip(type.fields().get(i - 1).letter(), in, null);
            offsets[i] = in.at;
        }
        in.at = offsets[0];
        return offsets;
    }

    /** Skips the contents, up to the end of the input. */
    void contents(Descriptor type, ByteInput in, @Nullable LongConsumer numbers) {
        if (type.contents().size > 0 || type.contents() == Contents.NONE) {
            in.skip(in.left());
            return;
        }
        while (!in.atEnd()) {
            skipReference(in, numbers);
        }
    }

    /**
     * Skips the values that an object is created from, and reports the objects among them. These are its final fields,
     * and the contents of a collection that is not filled later.
     */
    public void neededToCreate(StoredClass type, ByteInput in, LongConsumer numbers) {
        Descriptor descriptor = type.descriptor;
        for (int i = 0; i < type.finals; i++) {
            skip(descriptor.fields().get(i).letter(), in, numbers);
        }
        if (descriptor.isMadeFromContents()) {
            contents(descriptor, in, numbers);
        }
    }

    /** Reports all objects that an object refers to in its fields, its contents and their changes. */
    public void object(StoredGraph graph, int slot, LongConsumer numbers) {
        if (graph.isExternal(slot)) {
            return;
        }
        StoredClass type = graph.typeOf(slot);
        ByteInput in = graph.input(slot);
        in.at = graph.slots().starts[slot];
        fields(type.descriptor, in, numbers);
        contents(type.descriptor, in, numbers);
        for (StoredGraph.Chunk each : graph.chunks(slot)) {
            if (each.kind() == DescriptorTable.CHANGES) {
                entries(type.descriptor, /* changes= */ true, graph.input(each), numbers, numbers);
            } else {
                contents(type.descriptor, graph.input(each), numbers);
            }
        }
    }

    /** Reports the objects in the keys of a map, or in the elements of another collection, from contents or changes. */
    public void keys(Descriptor type, boolean changes, ByteInput in, LongConsumer numbers) {
        entries(type, changes, in, numbers, null);
    }

    private void entries(
            Descriptor type, boolean changes, ByteInput in, LongConsumer keys, @Nullable LongConsumer values) {
        while (!in.atEnd()) {
            boolean isPresent = !changes || in.bool(); // A change begins with false if it is a removal.
            skipReference(in, keys);
            if (isPresent && type.contents() == Contents.ENTRIES) {
                skipReference(in, values);
            }
        }
    }
}
