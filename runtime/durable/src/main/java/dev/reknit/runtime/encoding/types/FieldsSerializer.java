package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.serializer.UnknownSerializer;
import dev.reknit.runtime.encoding.stored.Contents;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.runtime.state.fields.FieldRole;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Saves an object of an unwoven class field by field, in the same format as a woven one. It serves the classes of
 * libraries and other modules that define no serialized form.
 *
 * <p>{@link FieldRole} decides which fields are saved.
 *
 * @hidden Internal; not part of the API.
 */
public sealed class FieldsSerializer extends Serializer permits CollectionSubclassSerializer {
    /** The saved fields, in the order of the descriptor. */
    private final List<Field> fields;

    private final int finalFieldCount;
    /** Whether some instances are constants, which are saved by name; null until the first write. */
    private volatile @Nullable Boolean hasConstants;

    FieldsSerializer(Class<?> type) {
        this(type, Contents.NONE);
    }

    /** @param contents the kind of data that a subclass writes after the fields */
    FieldsSerializer(Class<?> type, Contents contents) {
        this(type, levels(type).stream().map(each -> shape(each, type)).toList(), contents);
    }

    private FieldsSerializer(Class<?> type, List<Shape> shapes, Contents contents) {
        super(
                type,
                shapes,
                new Descriptor(Kind.OBJECT, shapes.stream().map(Shape::bare).toList(), contents, 0, List.of()));
        this.fields = levels(type).stream()
                .flatMap(each -> saved(each, type))
                // Final fields come first.
                .sorted(Comparator.comparing(each -> !Modifier.isFinal(each.getModifiers())))
                .toList();
        this.finalFieldCount = descriptor().finals();
    }

    /** Returns a class and its superclasses outside the JDK, the highest first. */
    public static List<Class<?>> levels(Class<?> type) {
        List<Class<?>> levels = new ArrayList<>();
        for (Class<?> each = type; each != null && !StateTypes.isPlatform(each); each = each.getSuperclass()) {
            levels.add(0, each);
        }
        return levels;
    }

    /** Returns the fields of the {@link #levels} of a class, including the static ones. */
    static Stream<Field> allFields(Class<?> type) {
        return levels(type).stream().flatMap(each -> ClassFields.declaredBy(each).stream());
    }

    private static Stream<Field> saved(Class<?> level, Class<?> type) {
        return Instances.fieldsOf(level).stream().filter(each -> !isDropped(each, type));
    }

    /** Returns whether an instance field is not saved in an object of the given class, woven or not. */
    public static boolean isDropped(Field field, Class<?> type) {
        FieldRole role = CapturableTypes.role(field, type);
        // Nothing would fill a redundant field (a pool) after recovery, so saving it must fail.
        return !role.isSaved() && role != FieldRole.POOL;
    }

    private static Shape shape(Class<?> level, Class<?> type) {
        return new Shape(
                level.getName(),
                EnumSerializer.formerNames(level),
                saved(level, type)
                        .map(each -> new Shape.Field(
                                each.getName(),
                                each.getType().descriptorString(),
                                Modifier.isFinal(each.getModifiers()),
                                EnumSerializer.formerNames(each)))
                        .toList());
    }

    /** Rejects a stored object if the library has both dropped and added fields, since it may have renamed one. */
    void checkReadable(Descriptor stored) {
        FieldMapping mapping =
                stored.kind() == Kind.OBJECT ? FieldMapping.between(stored, type().getName(), shapes()) : null;
        if (mapping != null
                && !mapping.lost().isEmpty()
                && IntStream.of(mapping.sources()).anyMatch(each -> each < 0) // An added field.
                && CapturableTypes.isLibrary(type())) {
            throw new StateReadException(
                    "The saved state has a " + type().getName() + " with the fields " + mapping.lost()
                            + ", which this version of the class has replaced. " + LibraryTypes.UPGRADE_REMEDY
                            + " If the class is yours, give a renamed field @FormerNames, or weave its module as state.");
        }
    }

    @Override
    public Field field(int index) {
        return fields.get(index);
    }

    /** Writes a reference: to a constant by its name, or else by number. Only an all-final class has such constants. */
    @Override
    public void put(Object object, StateWriter to) {
        Boolean mayBeConstant = hasConstants;
        if (mayBeConstant == null) {
            mayBeConstant = descriptor().isFixed() && ConstantSerializer.hasAny(type());
            hasConstants = mayBeConstant;
        }
        Serializer constant = mayBeConstant ? ConstantSerializer.ofConstant(object) : null;
        if (constant != null) {
            constant.put(object, to);
        } else {
            super.put(object, to);
        }
    }

    @Override
    public void write(Object object, StateWriter to) {
        for (int i = 0; i < fields.size(); i++) {
            UnknownSerializer.put(descriptor().fields().get(i).letter(), Instances.get(fields.get(i), object), to);
        }
    }

    /** Creates an object without a constructor, and reads its final fields. */
    @Override
    public Object make(StateReader from) {
        Object made = allocate();
        from.constructing(made);
        readFields(made, 0, finalFieldCount, from);
        return made;
    }

    Object allocate() {
        return Instances.blank(type());
    }

    /** Reads the non-final fields. */
    @Override
    public void load(Object made, StateReader from) {
        readFields(made, finalFieldCount, fields.size(), from);
    }

    /** Loads the non-final fields of a constructed object. Those that were not stored keep their values. */
    @Override
    public void reload(Object existing, StateReader from) {
        SaveableSerializer.keepAdded(this, existing, from);
    }

    private void readFields(Object object, int first, int end, StateReader from) {
        @Nullable Object[] values = from.takeAll(descriptor().fields().subList(first, end));
        for (int i = first; i < end; i++) {
            Instances.set(fields.get(i), object, values[i - first]);
        }
    }

    /** Restores the objects in the final fields of a constructed object. Primitives keep their values. */
    @Override
    public void refill(Object existing, StateReader from) {
        for (int i = 0; i < finalFieldCount; i++) {
            if (fields.get(i).getType().isPrimitive()) {
                @Nullable Object[] _ = from.takeAll(descriptor().fields().subList(i, i + 1));
            } else {
                from.refill(Instances.get(fields.get(i), existing));
            }
        }
    }
}
