package dev.reknit.runtime.durable.shared;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.durable.lifecycle.DurableObject;
import dev.reknit.runtime.encoding.compare.StateImage;
import dev.reknit.runtime.encoding.jdk.Views;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.StateTypes;
import dev.reknit.runtime.encoding.write.ObjectTable;
import dev.reknit.runtime.encoding.write.TrialEncoding;
import dev.reknit.runtime.internal.ObjectWalk;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.TrackedCollection;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Resets the caches of a {@link SharedObject}: the {@link UnsavedFields} of the object and of its <i>parts</i>, the
 * objects that its state refers to. The fields that are not final are reset, and the <i>indexes</i> are emptied: the
 * transient collections that the constructor leaves empty, and that an {@code @AfterRecovery} method fills.
 * Thread-safe, but the methods that read the state need the object's lock.
 *
 * <p>An unsaved field <i>may be a cache</i> if it is merely transient. One that is injected or {@code @Ephemeral} is
 * declared to hold something else. The <i>kept parts</i> are those that the object reaches through final fields.
 *
 * <p><b>After a change by another process,</b> the fields return to their constructed values. These include what the
 * <i>factory</i> has injected: the application's function that constructs the object for {@code Checkpoints.get}. The
 * values are collected in three steps, so that a cache which the first recovery fills is not mistaken for an injected
 * service:
 *
 * <ol>
 *   <li>The constructor of this class reads the fields before that recovery.
 *   <li>{@link #constructorReturned} reads them again after it.
 *   <li>{@link #factoryReturned} adopts only the values that have changed since the second step.
 * </ol>
 */
final class ConstructedState {
    private final Object self;
    private final StateTypes types;

    /** The non-final unsaved fields of the object, and of the parts that its constructor has created. */
    @GuardedBy("this")
    private final Map<Object, List<Slot>> slots = new IdentityHashMap<>(1);

    private final List<Object> indexes = new ArrayList<>(0);

    /** Whether the constructor has returned, and the factory has not. */
    @GuardedBy("this")
    private boolean isInFactory;

    /** An image of the constructed state, since a log of commands may begin at that state, without a checkpoint. */
    private final @Nullable StateImage constructedImage;

    /** One field of one object, with its constructed value. */
    private static final class Slot {
        private final Field field;
        private final Object holder;
        /** The value that the constructor has left, or the one that the factory has injected later. */
        private @Nullable Object initial;

        /** The value immediately after the first recovery, until the factory has returned. */
        private @Nullable Object afterRecovery;

        Slot(Field field, Object holder) {
            this.field = field;
            this.holder = holder;
            this.initial = Instances.get(field, holder);
        }

        void noteRecovered() {
            afterRecovery = Instances.get(field, holder);
        }

        void keepInjected() {
            Object now = Instances.get(field, holder);
            if (field.getType().isPrimitive() ? !Objects.equals(now, afterRecovery) : now != afterRecovery) {
                initial = now;
            }
            afterRecovery = null;
        }

        void reset() {
            Instances.set(field, holder, initial);
        }
    }

    ConstructedState(DurableObject durable, Object self) {
        this.self = self;
        this.types = durable.context().types();
        for (Object part : allParts(self)) {
            for (Field each : UnsavedFields.of(part.getClass()).resettable()) {
                slots.computeIfAbsent(part, _ -> new ArrayList<>()).add(new Slot(each, part));
            }
        }
        forEachMutableCache(self, (_, _, value) -> indexes.add(value));
        this.constructedImage = !durable.type().logsEffects() ? StateImage.of(self, types) : null;
    }

    synchronized void constructorReturned() {
        forEachSlot(Slot::noteRecovered);
        isInFactory = true;
    }

    /** Keeps the values that the factory has injected after the constructor. */
    synchronized void factoryReturned() {
        if (isInFactory) {
            forEachSlot(Slot::keepInjected);
            isInFactory = false;
        }
    }

    @GuardedBy("this")
    private void forEachSlot(Consumer<Slot> action) {
        slots.values().forEach(ofPart -> ofPart.forEach(action));
    }

    // ---- after a change by another process

    /**
     * Prepares a reload, because recovery expects a newly constructed object. Resets all unsaved fields of the object,
     * and the possible caches of the kept parts, which the reload fills in place.
     */
    void resetForReload() {
        for (Object each : indexes) {
            if (each instanceof Map<?, ?> map) {
                map.clear();
            } else if (each instanceof Collection<?> collection) {
                collection.clear();
            }
        }
        resetToConstructed(self, _ -> true);
        keptParts().forEach(each -> resetToConstructed(each, UnsavedFields::mayBeCache));
        if (constructedImage != null) {
            constructedImage.fill(self);
        }
    }

    /** Resets all unsaved fields of the object. A state can catch up only if its parts have no caches. */
    void resetAfterCatchUp() {
        resetToConstructed(self, _ -> true);
    }

    /** Resets fields of a part to their constructed values, or to those of a recovered part if it was added later. */
    private synchronized void resetToConstructed(Object part, Predicate<Field> selected) {
        // The factory may still be running, if it calls a method of the object. Keep what it has injected so far.
        factoryReturned();
        List<Slot> known = slots.get(part);
        if (known == null) {
            UnsavedFields.of(part.getClass()).resetAsRecovered(part, types, selected);
        } else {
            known.stream().filter(each -> selected.test(each.field)).forEach(Slot::reset);
        }
    }

    // ---- caches that no reset would reach

    private interface CacheVisitor {
        void visit(Object holder, Field field, Object value);
    }

    /** Rejects a new object if a transient field holds a mutable object that is no index. */
    static void checkCaches(Object constructed) {
        forEachMutableCache(constructed, (holder, field, value) -> {
            boolean isEmpty =
                    (value instanceof TrackedCollection || value.getClass().getClassLoader() == null)
                            && (value instanceof Map<?, ?> map
                                    ? map.isEmpty()
                                    : value instanceof Collection<?> all && all.isEmpty());
            if (!isEmpty || !AfterRecoveryStep.of(holder.getClass()).uses(field)) {
                throw new RefusedCallException(UnsavedFields.name(field) + " is transient, and would keep its contents"
                        + " when another process changes the object; create a cache at its first use, in a field"
                        + " without an initializer, or fill an empty collection of the JDK in an @AfterRecovery"
                        + " method of its class, or mark the field @Ephemeral if it does not depend on the state");
            }
        });
    }

    /** Visits the mutable objects in the transient fields of the kept parts. A reload replaces all other parts. */
    private static void forEachMutableCache(Object constructed, CacheVisitor to) {
        Set<Object> parts = null;
        for (Object holder : keptParts(constructed)) {
            UnsavedFields fields = UnsavedFields.of(holder.getClass());
            if (fields.mayHaveCache()) {
                parts = parts == null ? allParts(constructed) : parts;
                fields.reportMutable(
                        holder,
                        parts::contains,
                        field -> to.visit(holder, field, Objects.requireNonNull(Instances.get(field, holder))));
            }
        }
    }

    /** Returns whether a class has {@code @AfterRecovery} methods, which may rebuild its caches. */
    static boolean hasAfterRecovery(Class<?> type) {
        return AfterRecoveryStep.of(type).hasCallbacks();
    }

    // ---- finding the parts

    /** Returns the object, and the parts that a reload fills in place: those that it reaches through final fields. */
    Set<Object> keptParts() {
        return keptParts(self);
    }

    private static Set<Object> keptParts(Object self) {
        ObjectWalk walk = ObjectWalk.from(self, each -> isPartOf(each, self));
        while (walk.next() instanceof Object next) {
            if (Serializers.of(next) instanceof Views view) {
                walk.accept(view.shown(next));
            } else if (ResultKinds.isImmutableHolder(next)) {
                ResultKinds.contents(next, walk);
            } else {
                UnsavedFields.of(next.getClass()).forEachInFinalField(next, walk::accept);
            }
        }
        return walk.seen();
    }

    /** Returns an object and all parts that are reachable from it. */
    private static Set<Object> allParts(Object root) {
        TrialEncoding encoding = new TrialEncoding(ObjectTable.lookingOn());
        ObjectWalk walk = ObjectWalk.from(root, each -> isPartOf(each, root));
        while (walk.next() instanceof Object next) {
            // Encoding an object lists its references. But until the root has become durable, a lock or bean in one
            // of its final fields can end that encoding early, so those fields are also read directly.
            encoding.forEachHeld(next, walk::accept);
            UnsavedFields.of(next.getClass()).forEachInFinalField(next, walk::accept);
        }
        return walk.seen();
    }

    /** Returns false for values, other durable objects, and a container's beans. */
    private static boolean isPartOf(Object object, Object root) {
        return object == root
                || !(InstanceLock.isDurable(object)
                        || SaveableSerializer.isSupplied(object)
                        || Serializers.isInline(object)
                        || Serializers.of(object) instanceof RefusedSerializer);
    }
}
