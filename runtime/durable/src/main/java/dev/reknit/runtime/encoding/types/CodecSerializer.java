package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateCodec;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a class that has a {@link StateCodec}.
 *
 * @hidden Internal; not part of the API.
 */
public final class CodecSerializer<T> extends Serializer {
    public final StateCodec<T> codec;

    CodecSerializer(StateCodec<T> codec) {
        super(
                codec.type(),
                List.of(shape(codec)),
                new Descriptor(Kind.CODEC, List.of(shape(codec)), Contents.NONE, codec.version(), List.of()));
        this.codec = codec;
    }

    private static Shape shape(StateCodec<?> codec) {
        return new Shape(codec.name(), List.of(), List.of());
    }

    @Override
    public void write(Object object, StateWriter to) {
        List<@Nullable Object> parts = codec.parts(codec.type().cast(object));
        to.putCount(parts.size());
        for (Object each : parts) {
            if (!Serializers.isInline(each)) {
                throw to.refusal("a " + codec.type().getName() + ", for which the codec "
                        + codec.getClass().getName() + " returns a mutable value: " + each);
            }
            to.putReference(each);
        }
    }

    @Override
    public Object make(StateReader from) {
        List<@Nullable Object> parts = new ArrayList<>();
        for (int left = from.countOfWhatIsLeft(); left > 0; left--) {
            parts.add(from.takeReference());
        }
        try {
            return codec.value(parts, from.version());
        } catch (RuntimeException e) {
            throw new StateReadException(
                    "The codec " + codec.getClass().getName() + " cannot create a "
                            + codec.type().getName() + " from the saved state: " + parts + ", version "
                            + from.version(),
                    e);
        }
    }
}
