package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Refusal;
import dev.reknit.runtime.state.Marked;

/**
 * Recognizes deeply immutable (<i>fixed</i>) objects, which several durable objects can contain without harm.
 *
 * @hidden Internal; not part of the API.
 */
public final class FixedObjects {
    private FixedObjects() {}

    /**
     * Returns whether an object and the objects that it leads to have only final fields and fixed contents. The search
     * stops at other {@link Marked} objects, since their owners are known separately.
     */
    public static boolean isFixed(Object start) {
        if (!Serializers.of(start).descriptor().isFixed()) {
            return false;
        }
        // Encoding an object queues those that it refers to. The bytes are discarded.
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.trace(new ReferencePath()); // Makes the writer throw a Refusal for an unsaveable value.
        to.putObject(start);
        try {
            while (!to.queue().isEmpty()) {
                Object object = to.queue().take();
                if (object == start || !(object instanceof Marked)) {
                    Serializer serializer = Serializers.of(object);
                    if (!serializer.descriptor().isFixed()) {
                        return false;
                    }
                    to.cutTo(0);
                    serializer.write(object, to);
                }
            }
            return true;
        } catch (Refusal unsaveable) {
            return false;
        }
    }
}
