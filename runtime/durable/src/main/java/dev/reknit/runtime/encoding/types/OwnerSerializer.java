package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.state.InstanceLock;
import java.util.List;

/** Writes a reference to another durable object, as its class and its key. */
final class OwnerSerializer extends Serializer {
    private static final ClassValue<Serializer> BY_CLASS = new ClassCache<>() {
        @Override
        protected Serializer computeValue(Class<?> type) {
            Serializer state = Serializers.of(type);
            Shape own = state.shapes().getLast();
            return new OwnerSerializer(type, new Shape(own.name(), own.formerNames(), List.of(KEY)));
        }
    };

    private static final Shape.Field KEY = new Shape.Field("key", "Ljava/lang/String;", /* isFinal= */ true);

    private OwnerSerializer(Class<?> type, Shape shape) {
        super(type, List.of(shape), Descriptor.of(Kind.NAMED, List.of(shape.bare())));
    }

    static Serializer of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    @Override
    public void write(Object object, StateWriter to) {
        // The listener of a durable object's lock knows its key. A singleton has none.
        to.putReference(InstanceLock.listenerOf(object) instanceof StateOwner owner ? owner.key() : null);
    }

    @Override
    public Object make(StateReader from) {
        Object key = from.takeReference();
        return from.graph().types().owners().find(type(), key == null ? null : key.toString());
    }
}
