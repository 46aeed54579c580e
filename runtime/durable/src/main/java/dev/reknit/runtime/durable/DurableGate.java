package dev.reknit.runtime.durable;

import dev.reknit.RefusedCallException;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.StandInScope;
import dev.reknit.runtime.WeavingFormat;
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
 * The entry point of a durable class, which is one that has {@link dev.reknit.Checkpointed} on the class. Woven code
 * keeps it in a constant, and calls it at the end of each constructor. Thread-safe.
 *
 * <p>From here, {@link Durables} finds the store and ensures that no other live object has the same name and key.
 * {@link DurableObject} holds the object's runtime state, {@link Recovery} restores its data, and {@link Checkpointer}
 * writes its checkpoints.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class DurableGate {
    /** The gate of each class, set by its static initializer. */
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
        protected SubclassKind computeValue(Class<?> subclass) {
            return SubclassKind.of(subclass, lookup.lookupClass());
        }
    };

    private DurableGate(MethodHandles.Lookup lookup, String classes) {
        this.lookup = lookup;
        this.classes = classes;
    }

    /**
     * Creates the gate. The static initializer of a woven class calls this, so it does almost no work.
     *
     * @param lookup a lookup with full access to the class
     * @param classes the comma-separated names of the classes that the weaver found in the state
     */
    public static DurableGate create(MethodHandles.Lookup lookup, String classes) {
        DurableGate gate = new DurableGate(lookup, classes);
        GATES.get(lookup.lookupClass()).set(gate);
        return gate;
    }

    /**
     * Returns the description of a durable class, even if no instance has been constructed yet.
     *
     * @throws IllegalArgumentException if the class is not durable
     */
    public static DurableClass type(Class<?> type) {
        try {
            // Runs the static initializer, which creates the gate.
            Class<?> _ = Class.forName(type.getName(), true, type.getClassLoader());
        } catch (ClassNotFoundException hidden) {
            // A hidden class was initialized when it was defined.
        }
        DurableGate gate = GATES.get(type).get();
        if (gate == null) {
            throw new IllegalArgumentException(
                    type.getName() + " is not durable; allowed: woven classes that are annotated with @Checkpointed");
        }
        return gate.type();
    }

    /** Returns the scope for the alternates of journaled and atomic methods. The runtime calls this by name. */
    public static StandInScope alternates() {
        return DurableAlternate.create();
    }

    /**
     * Rejects a method that would change state which cannot be saved. Called by woven code.
     *
     * @param why the reason, followed by the remedy
     * @throws IllegalStateException always
     */
    public static void refuse(String why) {
        throw new RefusedCallException(why);
    }

    /**
     * Makes a newly constructed object durable. Called at the end of each constructor that does not call
     * {@code this(…)}.
     *
     * <p>Does nothing for an instance of a subclass that has its own gate. An instance of a container's generated
     * subclass becomes durable as this class, if possible. Subclasses whose instances cannot be durable are reported.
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
            case DURABLE_BY_ITSELF, PASSES_ON -> {} // It has its own gate, or only delegates to another object.
        }
    }

    /**
     * Makes an instance of an unwoven subclass reject changes, because its fields cannot be saved. Construction still
     * succeeds, since the object may be a proxy whose own state is never used.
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
            var _ = known.types(); // Rejects a part of another weaving format before the store opens.
            type = known;
        }
        return known;
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static DurableGate of(MethodHandles.Lookup lookup, String classes) {
        throw WeavingFormat.unnumbered();
    }
}
