package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The serializer of a record. Components are read through their accessors, and restored through the canonical
 * constructor.
 */
final class RecordSerializer extends Serializer {
    /** The records that {@link #holdsValuesOnly} is examining, to detect a recursive type. */
    private static final ThreadLocal<List<Class<?>>> UNDER_WAY = ThreadLocal.withInitial(ArrayList::new);

    /** One handle for each component, of type {@code (StateWriter, Object)void}. */
    private final MethodHandle[] writers;

    /** The canonical constructor, of type {@code (Object[])Object}. */
    private final MethodHandle constructor;

    private final Field[] fields;

    private RecordSerializer(Class<?> type, Shape shape, Kind kind, MethodHandle[] writers, MethodHandle constructor)
            throws NoSuchFieldException {
        super(type, List.of(shape), Descriptor.of(kind, List.of(shape.bare())));
        this.writers = writers;
        this.constructor = constructor;
        this.fields = new Field[writers.length];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = type.getDeclaredField(shape.fields().get(i).name());
            fields[i].setAccessible(true);
        }
    }

    static Serializer of(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        OpenPackages.share(type);
        try {
            MethodHandle[] writers = new MethodHandle[components.length];
            List<Shape.Field> fields = new ArrayList<>();
            for (int i = 0; i < components.length; i++) {
                writers[i] = writer(components[i]);
                fields.add(new Shape.Field(
                        components[i].getName(),
                        components[i].getType().descriptorString(),
                        true,
                        EnumSerializer.formerNames(components[i])));
            }
            Shape shape = new Shape(type.getName(), EnumSerializer.formerNames(type), List.copyOf(fields));
            return new RecordSerializer(
                    type, shape, holdsValuesOnly(type) ? Kind.VALUE : Kind.RECORD, writers, canonicalConstructor(type));
        } catch (ReflectiveOperationException | RuntimeException e) {
            return RefusedSerializer.closed(type, type);
        }
    }

    /**
     * Returns whether a record refers to no numbered object. A recursive record type is numbered, so that long chains
     * need no deep stack.
     */
    private static boolean holdsValuesOnly(Class<?> type) {
        List<Class<?>> underWay = UNDER_WAY.get();
        if (underWay.contains(type)) {
            return false;
        }
        underWay.add(type);
        try {
            return Stream.of(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .allMatch(each -> each.isRecord() ? holdsValuesOnly(each) : Serializers.isValue(each));
        } finally {
            underWay.removeLast();
        }
    }

    /** Returns a handle that reads one component of a record, and passes it to the writer's {@code put} method. */
    private static MethodHandle writer(RecordComponent component) throws ReflectiveOperationException {
        Class<?> type = component.getType();
        Method accessor = component.getAccessor();
        accessor.setAccessible(true);
        MethodHandle get = MethodHandles.lookup().unreflect(accessor);
        Class<?> putType = type.isPrimitive() ? type : Object.class;
        String name = type.isPrimitive()
                ? "put" + Character.toUpperCase(type.getName().charAt(0))
                        + type.getName().substring(1)
                : "putReference";
        MethodHandle writer =
                MethodHandles.lookup().findVirtual(StateWriter.class, name, MethodType.methodType(void.class, putType));
        MethodHandle putComponent =
                MethodHandles.filterArguments(writer, 1, get.asType(get.type().changeReturnType(putType)));
        return putComponent.asType(MethodType.methodType(void.class, StateWriter.class, Object.class));
    }

    private static MethodHandle canonicalConstructor(Class<?> type) throws ReflectiveOperationException {
        Class<?>[] types = Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
        Constructor<?> constructor = type.getDeclaredConstructor(types);
        constructor.setAccessible(true);
        return MethodHandles.lookup()
                .unreflectConstructor(constructor)
                .asFixedArity()
                .asSpreader(Object[].class, types.length)
                .asType(MethodType.methodType(Object.class, Object[].class));
    }

    @Override
    public Field field(int index) {
        return fields[index];
    }

    @Override
    public void write(Object object, StateWriter to) {
        try {
            for (MethodHandle each : writers) {
                each.invokeExact(to, object);
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw to.refusal("a " + type().getName() + ", whose accessors throw " + e);
        }
    }

    @Override
    public Object make(StateReader from) {
        return ReadResolve.apply(create(from), from);
    }

    /**
     * Creates a record. Its components are usually filled later, which fails for an <i>eager</i> class: one whose
     * constructor copies or rejects them. Only a construction reveals that. So at the first such record of a class,
     * {@code foundEager} marks the class, and that record is constructed again.
     */
    private Object create(StateReader from) {
        Object[] values = from.takeAll(shapes().get(0).fields());
        if (descriptor().kind() == Kind.VALUE) {
            return construct(values);
        }
        from.finishParts(); // Completes the components only if the class is already marked as eager.
        try {
            Object made = construct(values);
            List<CopiedComponent> copies = copies(made, values);
            boolean needsRetry = !copies.isEmpty() && from.foundEager();
            if (!needsRetry) {
                from.graph().addCopiedComponents(copies);
                return made;
            }
        } catch (StateReadException refused) {
            boolean needsRetry = from.foundEager();
            if (!needsRetry) {
                throw refused;
            }
        }
        // The record has just turned out to be eager. Construct it again, this time from complete components.
        from.finishParts();
        Object made = construct(values);
        from.graph().addCopiedComponents(copies(made, values));
        return made;
    }

    /**
     * Returns the components that the constructor has replaced. Most constructors keep their arguments, whose
     * collections can then be filled later.
     */
    private List<CopiedComponent> copies(Object record, Object[] values) {
        List<CopiedComponent> copies = new ArrayList<>(0);
        try {
            for (int i = 0; i < values.length; i++) {
                Object kept = fields[i].get(record);
                boolean isSame =
                        kept == values[i] || (kept != null && Serializers.isInline(kept) && kept.equals(values[i]));
                if (!isSame) {
                    copies.add(new CopiedComponent(fields[i], values[i], kept));
                }
            }
        } catch (IllegalAccessException impossible) {
            throw new AssertionError("the fields were made accessible", impossible);
        }
        return copies;
    }

    private Object construct(Object[] values) {
        try {
            return (Object) constructor.invokeExact(values);
        } catch (Throwable e) {
            if (e instanceof StackOverflowError || e instanceof OutOfMemoryError) {
                throw (Error) e;
            }
            throw new StateReadException(
                    "The record " + type().getName() + " rejects its saved state: " + e
                            + ". Let its constructor accept older values, or give the component its former name by"
                            + " @FormerNames.",
                    e);
        }
    }
}
