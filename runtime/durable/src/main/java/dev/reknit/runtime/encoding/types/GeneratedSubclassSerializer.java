package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.state.InstanceLock;

/**
 * The serializer of a subclass that a container, such as Spring, generated from a woven class. A durable instance is
 * written and restored as the woven class, without the container's fields. Any other instance is rejected: it could not
 * be recreated, and may be only a proxy for the object that has the state.
 *
 * @hidden Internal; not part of the API.
 */
public final class GeneratedSubclassSerializer extends Serializer {
    private final Serializer woven;
    private final RefusedSerializer refused;

    GeneratedSubclassSerializer(Class<?> type, Serializer woven) {
        super(type, woven.shapes(), woven.descriptor());
        this.woven = woven;
        this.refused = new RefusedSerializer(
                type,
                "which a container generated as a subclass of " + woven.type().getName()
                        + ": refer to an object of that class, or mark the field @Ephemeral if it holds no data");
    }

    /** Returns the serializer that restores state into an existing object. */
    public static Serializer ofExisting(Object existing) {
        Serializer serializer = Serializers.of(existing.getClass());
        return serializer instanceof GeneratedSubclassSerializer generated && InstanceLock.isDurable(existing)
                ? generated.woven
                : serializer;
    }

    @Override
    public Serializer of(Object object) {
        return InstanceLock.isDurable(object) ? woven.of(object) : refused;
    }

    @Override
    public void put(Object object, StateWriter to) {
        of(object).put(object, to);
    }

    @Override
    public void write(Object object, StateWriter to) {
        of(object).write(object, to);
    }

    @Override
    public Object make(StateReader from) {
        return refused.make(from);
    }
}
