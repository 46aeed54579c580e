package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * The serializer of {@code String} or of a boxed primitive. Such a value is written inline, after a tag byte that
 * identifies its type.
 */
final class BoxSerializer<T> extends Serializer {
    private final Class<T> type;
    private final BiConsumer<T, StateWriter> put;

    BoxSerializer(Class<T> type, BiConsumer<T, StateWriter> put) {
        super(
                type,
                List.of(new Shape(type.getName(), List.of(), List.of())),
                Descriptor.of(Kind.VALUE, List.of(new Shape(type.getName(), List.of(), List.of()))));
        this.type = type;
        this.put = put;
    }

    @Override
    public void put(Object value, StateWriter to) {
        put.accept(type.cast(value), to);
    }

    @Override
    public void write(Object value, StateWriter to) {
        put(value, to);
    }

    @Override
    public Object make(StateReader from) {
        throw from.damaged("a " + type.getName() + " that is written as an object");
    }
}
