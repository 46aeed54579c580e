package dev.reknit.runtime.encoding.jdk;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.types.StateReader;
import dev.reknit.runtime.encoding.types.StateWriter;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** The serializer of a JDK class, defined by functions that write, create and fill its objects. */
public final class BuiltIn<T> extends Serializer {
    private final BiConsumer<T, StateWriter> write;
    private final Function<StateReader, ? extends T> make;
    private final BiConsumer<T, StateReader> load;

    private BuiltIn(
            Class<?> type,
            Shape shape,
            Kind kind,
            BiConsumer<T, StateWriter> write,
            Function<StateReader, ? extends T> make,
            BiConsumer<T, StateReader> load) {
        super(type, List.of(shape), Descriptor.of(kind, List.of(shape)));
        this.write = write;
        this.make = make;
        this.load = load;
    }

    /**
     * Creates the serializer of a value.
     *
     * @param fields one line per field, in the syntax of {@link Shape}, such as {@code "=text Ljava/lang/String;"}
     */
    static <T> Serializer value(
            Class<?> type,
            String name,
            String fields,
            BiConsumer<T, StateWriter> write,
            Function<StateReader, T> make) {
        return new BuiltIn<>(type, Shape.parse(name + '\n' + fields), Kind.VALUE, write, make, (made, from) -> {});
    }

    /** Creates the serializer of a mutable object that can be instantiated before its fields are read. */
    public static <T> Serializer object(
            Class<?> type,
            String name,
            String fields,
            BiConsumer<T, StateWriter> write,
            Function<StateReader, T> make,
            BiConsumer<T, StateReader> load) {
        return new BuiltIn<>(type, Shape.parse(name + '\n' + fields), Kind.BUILT_IN, write, make, load);
    }

    @SuppressWarnings("unchecked") // A serializer is called only with objects of its class.
    private T cast(Object object) {
        return (T) object;
    }

    @Override
    public void write(Object object, StateWriter to) {
        write.accept(cast(object), to);
    }

    @Override
    public Object make(StateReader from) {
        return make.apply(from);
    }

    @Override
    public void load(Object made, StateReader from) {
        load.accept(cast(made), from);
    }
}
