package dev.reknit.runtime.durable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.durable.checkpoint.Checkpointer;
import dev.reknit.runtime.durable.context.DurableClass;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.durable.lifecycle.NotDurableClasses;
import dev.reknit.runtime.durable.lifecycle.Recovery;
import dev.reknit.runtime.durable.outbox.OutboxFields;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.registry.SubclassKind;
import dev.reknit.runtime.internal.StoreChoice;
import dev.reknit.runtime.state.InstanceLock;
import java.lang.invoke.MethodHandles;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The constant of a class that is {@link dev.reknit.Checkpointed} as a whole: where its objects become durable. The way
 * from there: {@link Durables} finds the store and sees that no other object is known by the same name and key;
 * {@link DurableObject} is what is known of the object from then on; {@link Recovery} gives it its state;
 * {@link Checkpointer} writes it. Safe for use by several threads.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class DurableGate {
    /** By class, from its initializer on. */
    private static final ClassValue<AtomicReference<@Nullable DurableGate>> GATES = new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable DurableGate> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    };

    private final MethodHandles.Lookup lookup;
    private final String classes;

    private volatile @Nullable DurableClass type;

    private final ClassValue<SubclassKind> subclasses = new ClassValue<>() {
        @Override
        protected SubclassKind computeValue(Class<?> heir) {
            return SubclassKind.of(heir, lookup.lookupClass());
        }
    };

    private DurableGate(MethodHandles.Lookup lookup, String classes) {
        this.lookup = lookup;
        this.classes = classes;
    }

    /**
     * Creates it. Called by the initializer of a woven class, so it does next to nothing.
     *
     * @param lookup the class and its rights
     * @param classes the names of the classes that its state may have objects of, as the weaver saw it; separated by
     *     commas
     */
    public static DurableGate of(MethodHandles.Lookup lookup, String classes) {
        DurableGate gate = new DurableGate(lookup, classes);
        GATES.get(lookup.lookupClass()).set(gate);
        return gate;
    }

    /**
     * What a durable class is, also before the first object of it is constructed.
     *
     * @throws IllegalArgumentException if it is not durable
     */
    static DurableClass type(Class<?> type) {
        try {
            Class<?> unused = Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException hidden) {
            // It was initialized when it was made.
        }
        DurableGate gate = GATES.get(type).get();
        if (gate == null) {
            throw new IllegalArgumentException(
                    type.getName() + " is not durable; allowed: woven classes that are annotated with @Checkpointed");
        }
        return gate.type();
    }

    /**
     * Throws, in place of a method that would change what cannot be saved. Called by woven code.
     *
     * @param why ends with the cure
     * @throws IllegalStateException always
     */
    public static void refuse(String why) {
        throw new IllegalStateException(why);
    }

    /**
     * An object was constructed. Called at the end of each constructor that calls none of the same class; does nothing
     * for an object of a subclass that has a gate of its own. One of a subclass that a container made is durable as one
     * of this class is, if that is possible. If a subclass's objects cannot be, that is told.
     *
     * @throws IllegalStateException if an object with the same name and key is alive, or the annotations are not
     *     allowed
     * @throws dev.reknit.StateRecoveryException if the state cannot be recovered
     * @throws dev.reknit.runtime.store.StoreException if the store cannot be opened or read
     */
    public void constructed(Object self) {
        Class<?> of = self.getClass();
        if (of == lookup.lookupClass()) {
            Durables.of(Environment.current())
                    .constructed(self, self instanceof StoreChoice choice ? type().in(choice.store()) : type());
            return;
        }
        switch (subclasses.get(of)) {
            case MADE -> Durables.of(Environment.current()).constructedByContainer(self, type());
            case UNWOVEN -> refuseChanges(self);
            case DURABLE_BY_ITSELF, PASSES_ON -> {}
        }
    }

    /**
     * What the subclass has could not be saved, so nobody is to take for safe what is changed. It may be a stand-in of
     * which no method is called.
     */
    private void refuseChanges(Object self) {
        String why = "extends " + lookup.lookupClass().getName()
                + " and is not woven itself, so its fields cannot be saved; include it in weaving";
        NotDurableClasses.report(Environment.current(), self.getClass(), why);
        InstanceLock.of(self).refuse(self.getClass().getName() + " " + why);
    }

    private DurableClass type() {
        DurableClass known = type;
        if (known == null) {
            known = DurableClass.of(lookup, classes, methods -> OutboxFields.register(lookup, methods));
            type = known;
        }
        return known;
    }
}
