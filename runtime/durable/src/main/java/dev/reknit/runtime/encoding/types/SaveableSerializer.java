package dev.reknit.runtime.encoding.types;

import dev.reknit.Checkpointed;
import dev.reknit.Key;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.fields.Ephemerals;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The serializer of a woven class. It calls the {@link Saveable} methods and the constructor that the weaver has added.
 *
 * <p>{@link #put} writes a reference to an object, and {@link #write} its fields. A new object is read by {@link #make}
 * (final fields) and {@link #load} (the others). For an object that the application has constructed, {@link #refill}
 * and {@link #reload} take their places.
 *
 * <p>A <i>durable class</i> is one with {@code @Checkpointed}. Its instance becomes an <i>owner</i>, with its own
 * stored state, when its lock gets a {@link StateOwner} as listener. A copy that was made without a constructor shares
 * that lock, but is no owner. Recovery constructs an owner as usual, so the values of its final fields are
 * <i>given</i>: the constructor supplies them.
 *
 * <p>The static methods classify objects and fields by these terms, for the rest of the encoding.
 *
 * @hidden Internal; not part of the API.
 */
public final class SaveableSerializer extends Serializer {
    /** The woven classes of the hierarchy, in the order of {@link #shapes}. */
    private final List<Class<?>> classes;

    /** The cache of {@link #field}, by index in the descriptor. */
    private final Map<Integer, Field> fields = new ConcurrentHashMap<>();
    /** The woven constructor that reads the final fields; null for an abstract or durable class. */
    private final @Nullable MethodHandle constructor;

    /** Whether the class is durable, so that each object has its own stored state. */
    private final boolean isDurable;

    /**
     * Whether some instances may be constants. Null until needed, because determining the answer initializes the class.
     */
    private volatile @Nullable Boolean hasConstants;

    private SaveableSerializer(
            Class<?> type, List<Shape> shapes, List<Class<?>> classes, @Nullable MethodHandle constructor) {
        super(
                type,
                shapes,
                Descriptor.of(Kind.OBJECT, shapes.stream().map(Shape::bare).toList()));
        this.classes = classes;
        this.constructor = constructor;
        this.isDurable = type.isAnnotationPresent(Checkpointed.class);
    }

    /** Returns whether the class is durable, so that each object has its own stored state. */
    public boolean isDurableClass() {
        return isDurable;
    }

    /** Returns whether an object is durable, with its own stored state. */
    public static boolean isOwner(Object object) {
        return InstanceLock.listenerOf(object) instanceof StateOwner owner && owner.isOf(object);
    }

    /** Returns whether a final field of a durable object holds a container's bean or an ephemeral object. */
    public static boolean isInjected(@Nullable Object value) {
        return value != null && (Host.isComponent(value) || Ephemerals.includes(value.getClass())) && !isOwner(value);
    }

    /** Returns whether the value of a final field of a durable object is a bean or a lock, and so is not saved. */
    public static boolean isSupplied(Object value) {
        return value.getClass() == Object.class || isInjected(value);
    }

    /** Returns the {@link Key} field, or null if there is none. */
    public static @Nullable Field keyField(Class<?> type) {
        for (Field field : ClassFields.of(type)) {
            if (field.isAnnotationPresent(Key.class)) {
                return field;
            }
        }
        return null;
    }

    static Serializer of(Class<?> type) {
        List<Shape> shapes = new ArrayList<>();
        List<Class<?>> classes = new ArrayList<>();
        for (Class<?> each = type; Saveable.class.isAssignableFrom(each); each = each.getSuperclass()) {
            try {
                shapes.add(0, Shape.of(each));
                classes.add(0, each);
            } catch (InaccessibleObjectException closed) {
                return RefusedSerializer.closed(type, each);
            } catch (ReflectiveOperationException | RuntimeException e) {
                return new RefusedSerializer(
                        type,
                        "which extends a woven class and is not woven itself (" + each.getName()
                                + "): include it in weaving");
            }
        }
        try {
            return new SaveableSerializer(type, List.copyOf(shapes), List.copyOf(classes), readerConstructor(type));
        } catch (NoSuchMethodException noReaderConstructor) {
            // The weaver omits this constructor from the classes that Spring instantiates.
            return new RefusedSerializer(
                    type, "which is a Spring component rather than state: mark the field that refers to it @Ephemeral");
        } catch (ReflectiveOperationException | RuntimeException e) {
            return RefusedSerializer.closed(type, type);
        }
    }

    /**
     * Returns the constructor for saved state. Null for abstract and durable classes, which are never created that way.
     */
    private static @Nullable MethodHandle readerConstructor(Class<?> type) throws ReflectiveOperationException {
        if (Modifier.isAbstract(type.getModifiers()) || type.isAnnotationPresent(Checkpointed.class)) {
            return null;
        }
        Constructor<?> constructor = type.getDeclaredConstructor(StateReader.class);
        constructor.setAccessible(true);
        return MethodHandles.lookup()
                .unreflectConstructor(constructor)
                .asType(MethodType.methodType(Object.class, StateReader.class));
    }

    /** Writes a reference: to another durable object by its key, to a constant by its name, or else by number. */
    @Override
    public void put(Object object, StateWriter to) {
        // The root of the graph is durable too, but it already has a number.
        if (isDurable && !to.knows(object) && InstanceLock.listenerOf(object) instanceof StateOwner owner) {
            putOtherOwner(object, owner, to);
            return;
        }
        Serializer constant = hasConstants() && to.namesConstants() ? ConstantSerializer.ofConstant(object) : null;
        if (constant != null) {
            constant.put(object, to);
        } else {
            super.put(object, to);
        }
    }

    /** Writes the class and key of another durable object, or throws if recovery could not obtain that object. */
    private void putOtherOwner(Object object, StateOwner owner, StateWriter to) {
        if (!owner.isOf(object)) {
            throw to.refusal("a copy of a " + type().getName()
                    + " that was created without a constructor, and is not durable: refer to the"
                    + " object itself, or mark the field @Ephemeral if it may be null after recovery");
        }
        // Unless the holder's constructor supplies the object, recovery must be able to create it from its key.
        if (!to.isGiven()) {
            String obstacle = owner.whyNotMade();
            if (obstacle != null) {
                throw to.refusal("a " + type().getName() + ", which is a separate durable object and " + obstacle
                        + ": mark the field @Ephemeral, or keep its key");
            }
            to.owners().referredTo(object);
        }
        OwnerSerializer.of(type()).put(object, to);
    }

    /** Makes {@link #put} look for constants, since another class holds some. */
    void expectConstants() {
        hasConstants = true;
    }

    private boolean hasConstants() {
        Boolean known = hasConstants;
        if (known == null) {
            // Only an object whose saved fields are all final is saved as a constant.
            known = !isDurable
                    && descriptor().finals() == descriptor().fields().size()
                    && ConstantSerializer.hasAny(type());
            hasConstants = known;
        }
        return known;
    }

    @Override
    public void write(Object object, StateWriter to) {
        Saveable saveable = (Saveable) object;
        to.beginFields(object);
        // The values of a durable object's final fields come from its own constructor.
        to.given(isDurable && InstanceLock.listenerOf(object) instanceof StateOwner);
        saveable.reknit$saveFinal(to);
        to.given(false);
        saveable.reknit$save(to);
    }

    @Override
    public Object make(StateReader from) {
        if (constructor == null) {
            throw new StateReadException("The saved state has an object of " + type().getName()
                    + (isDurable ? ", which is a separate durable object" : ", which is abstract now"));
        }
        try {
            Object made = (Object) constructor.invokeExact(from);
            for (int each : from.addedFinals()) {
                FieldInitializers.initialize(field(each), made);
            }
            return ReadResolve.apply(made, from);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new StateReadException("The constructor for saved state of " + type().getName() + " failed", e);
        }
    }

    @Override
    public void load(Object made, StateReader from) {
        ((Saveable) made).reknit$load(from);
    }

    @Override
    public void reload(Object existing, StateReader from) {
        keepAdded(this, existing, from);
    }

    @Override
    public Field field(int index) {
        return fields.computeIfAbsent(index, this::findField);
    }

    private Field findField(int index) {
        Shape.Field wanted = descriptor().fields().get(index);
        for (int level = 0; level < classes.size(); level++) {
            for (Shape.Field each : descriptor().levels().get(level).fields()) {
                if (each == wanted) {
                    return accessible(classes.get(level), each.name());
                }
            }
        }
        throw new AssertionError("no field " + index + " of " + type().getName());
    }

    private static Field accessible(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException | RuntimeException closed) {
            throw new StateReadException(
                    "The field " + type.getName() + '.' + name + " cannot be accessed: " + closed, closed);
        }
    }

    /** Loads an object, and leaves the constructor's values in the fields that were not stored. */
    static void keepAdded(Serializer serializer, Object existing, StateReader from) {
        Map<Field, @Nullable Object> added = new HashMap<>();
        for (int each : from.added()) {
            added.put(serializer.field(each), Instances.get(serializer.field(each), existing));
        }
        serializer.load(existing, from);
        added.forEach((field, value) -> Instances.set(field, existing, value));
    }

    @Override
    public void refill(Object existing, StateReader from) {
        ((Saveable) existing).reknit$refill(from);
    }
}
