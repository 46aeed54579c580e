package dev.reknit.runtime.durable.registry;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.context.KeyConstructors;
import dev.reknit.runtime.durable.lifecycle.Activation;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.NestedRecoveries;
import dev.reknit.runtime.durable.pack.Identity;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.types.StateOwners;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the references of one durable object to others. During recovery, a referenced object that is not alive is
 * constructed from its key. If the application later constructs that object itself, as it did in the first run, the new
 * one replaces the provisional one in all references.
 */
final class References implements StateOwners {
    private final Durables durables;

    /** The object whose state has the references. */
    private final DurableObject from;

    References(Durables durables, DurableObject from) {
        this.durables = durables;
        this.from = from;
    }

    @Override
    public Object find(Class<?> type, @Nullable String key) {
        Checkpointed annotation = type.getAnnotation(Checkpointed.class);
        Identity identity = new Identity(annotation.name().isEmpty() ? type.getName() : annotation.name(), key);

        DurableObject target = durables.find(annotation.store(), identity);
        Object object = target == null ? null : target.context().proxy(); // The application's object.
        if (object == null) {
            object = NestedRecoveries.within(() -> activate(type, identity));
            target = DurableObject.of(object);
        }
        if (target == null || !target.identity().equals(identity)) {
            throw new StateReadException("The saved state refers to " + identity
                    + ", but for its key the constructor of " + type.getName() + " creates " + target);
        }
        target.origin().referredToBy(from); // If the target is replaced later, this reference is redirected.
        return object;
    }

    /** Returns whether only this process reads the state, which is so unless the object is in a shared store. */
    @Override
    public boolean isExclusive() {
        boolean isInSharedStore = from.context().store().isOfOneObject();
        return !isInSharedStore;
    }

    /** Notes that a reference to a durable object is being saved, so that its target is saved too. */
    @Override
    public void referredTo(Object object) {
        from.calls().referred().add(object);
    }

    /**
     * Returns whether a referenced object adopts the copy of its state that an earlier release saved within the
     * referring object. It does so only if it has neither changes nor a stored state of its own.
     */
    @Override
    public boolean takesOver(Object object) {
        DurableObject durable = DurableObject.of(object);
        if (durable == null
                || durable.context().metrics().changes() > 0
                || durable.context().store().hasAnythingOf(durable.identity())) {
            return false;
        }
        durable.origin().markStateAdopted();
        return true;
    }

    /** Constructs a provisional object. It is movable between processes if the referring object is. */
    private Object activate(Class<?> type, Identity identity) {
        return new Activation(
                        identity,
                        /* replacesProvisional= */ false,
                        from.context().isMovable())
                .run(() -> construct(type, identity));
    }

    private Object construct(Class<?> type, Identity identity) {
        Constructor<?> constructor = KeyConstructors.of(type);
        if (constructor == null) {
            throw new StateReadException("The saved state refers to " + identity + ", which is not loaded, and "
                    + KeyConstructors.missing(type) + ". Construct it before " + from);
        }
        Environment environment = from.store().environment();
        Environment.Binding binding = Environment.current() == environment ? null : environment.bind();
        try {
            KeyedObjects keyed = durables.keyedIfUsed(type);
            Object key = identity.key() == null
                    ? null
                    : KeyConstructors.parse(constructor.getParameterTypes()[0], identity.key());
            Object made;
            if (key == null) {
                made = constructor.newInstance();
            } else {
                // If objects of the class are requested by key, a factory may have been registered.
                made = keyed == null ? constructor.newInstance(key) : keyed.construct(key);
            }
            DurableObject durable = DurableObject.of(made);
            if (durable != null) {
                durable.origin().constructedForReference();
            }
            return made;
        } catch (InvocationTargetException thrown) {
            throw new StateReadException(
                    "The saved state refers to " + identity + ", whose constructor throws " + thrown.getCause(),
                    thrown.getCause());
        } catch (ReflectiveOperationException closed) {
            throw new StateReadException(
                    "The saved state refers to " + identity + ", which is not loaded, and cannot be constructed",
                    closed);
        } finally {
            if (binding != null) {
                binding.close();
            }
        }
    }
}
