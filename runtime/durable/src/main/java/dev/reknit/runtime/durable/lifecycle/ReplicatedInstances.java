package dev.reknit.runtime.durable.lifecycle;

import dev.reknit.FormerNames;
import dev.reknit.Replicated;
import dev.reknit.runtime.durable.Identity;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.replica.ReplicatedObject;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.SharedStore.Member;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which instance represents an object of a replicated store in this process. */
public final class ReplicatedInstances {
    private ReplicatedInstances() {}

    /** Constructs an instance from the text of its key, which is null for a class without one. */
    @FunctionalInterface
    public interface Factory {
        Object construct(@Nullable String key) throws ReflectiveOperationException;
    }

    /** Returns the live instance of an object, or null. */
    static @Nullable ReplicatedObject find(ReplicatedStore store, Identity identity) {
        return (ReplicatedObject) store.replica(SharedObjects.member(identity));
    }

    /** Frees an identity for an instance of the application, if its holder is provisional, removed or unreachable. */
    static void makeRoom(ReplicatedStore store, Identity identity) {
        Member member = SharedObjects.member(identity);
        if (isHeld(store, identity)) {
            store.vacate(member);
            boolean unused = identity.key() != null && Collector.hasTaken(() -> store.replica(member) == null);
        }
    }

    /** A method of its own, so that the collector finds no reference on the stack. */
    private static boolean isHeld(ReplicatedStore store, Identity identity) {
        ReplicatedObject holder = find(store, identity);
        Activation activation = Activation.of(identity);
        if (holder == null) {
            return false;
        } else if (holder.isProvisional()) {
            holder.release();
            return false;
        } else if (activation != null) {
            activation.lostTo(holder.self());
        }
        return activation == null;
    }

    /**
     * Returns how to construct instances that equal those of the application; null if that is not certain. It is for a
     * registered factory, and for a sole constructor that takes only the key, unless fields may be injected later.
     */
    public static @Nullable Factory standInFactory(Durables durables, DurableClass durable) {
        Class<?> type = durable.type();
        Class<?> keyType = DurableClass.keyType(type);
        KeyedObjects keyed = durables.keyedIfUsed(type);
        if (keyType != null && keyed != null && keyed.hasFactory()) {
            return key -> keyed.construct(References.value(keyType, Objects.requireNonNull(key)));
        }
        long constructors = Stream.of(type.getDeclaredConstructors())
                .filter(each -> !each.isSynthetic())
                .count();
        Constructor<?> constructor = constructors == 1 ? References.constructor(type) : null;
        if (constructor == null || mayUseInjectedFields(type)) {
            return null;
        }
        return key -> key == null || keyType == null
                ? constructor.newInstance()
                : constructor.newInstance(References.value(keyType, key));
    }

    /** The build has checked that the journaled methods of a {@link Replicated} class use only its state. */
    private static boolean mayUseInjectedFields(Class<?> type) {
        return !type.isAnnotationPresent(Replicated.class)
                && Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                        .flatMap(each -> Stream.of(each.getDeclaredFields()))
                        .filter(each ->
                                !each.isSynthetic() && (each.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0)
                        .anyMatch(each -> Modifier.isTransient(each.getModifiers())
                                || Stream.of(each.getAnnotations()).anyMatch(any -> !(any instanceof FormerNames)));
    }
}
