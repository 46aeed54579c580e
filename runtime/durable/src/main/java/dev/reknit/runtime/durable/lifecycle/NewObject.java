package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.pack.Identity;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An object whose constructor is about to return.
 *
 * @param byContainer whether a container generated its class, so that it may be a proxy
 * @param replicas links the object's standbys to it, before it is recovered; null if it has none
 */
public record NewObject(
        Object self,
        DurableClass type,
        Identity identity,
        boolean byContainer,
        @Nullable Consumer<DurableObject> replicas) {
    /** Describes an ordinary object. */
    public NewObject(Object self, DurableClass type, Identity identity) {
        this(self, type, identity, false, null);
    }
}
