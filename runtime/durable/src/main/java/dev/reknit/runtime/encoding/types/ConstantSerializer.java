package dev.reknit.runtime.encoding.types;

import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassCache;
import dev.reknit.runtime.internal.ClassFields;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The serializer for the constants of a class whose fields are all final, such as {@code static final Status OPEN = new
 * Status("open")}. A constant is written as the name of its field, so that {@code ==} still holds after recovery. An
 * immutable constant of a woven class is written by a {@link ConstantWithData}.
 *
 * <p>If the class is woven and has no {@code equals}, the immutable constants in the other classes of the application
 * count too. Their names are qualified.
 *
 * @hidden Internal; not part of the API.
 */
public final class ConstantSerializer extends Serializer {
    /** Starts an allowlist entry by which the weaver lists a class that holds the constants of another. */
    public static final String HOLDER_PREFIX = "=";

    private static final Shape.Field NAME = new Shape.Field("constant", "Ljava/lang/String;", /* isFinal= */ true);

    private static final ClassValue<ConstantSerializer> BY_CLASS = new ClassCache<>() {
        @Override
        protected ConstantSerializer computeValue(Class<?> type) {
            Shape own = Serializers.of(type)
                    .shapes()
                    .get(Serializers.of(type).shapes().size() - 1);
            return new ConstantSerializer(type, new Shape(own.name(), own.formerNames(), List.of(NAME)));
        }
    };

    /** The name of each constant. The map is replaced when another class adds constants. */
    private volatile Map<Object, String> names = new IdentityHashMap<>();

    /** The fields of other classes that hold constants of this one. */
    private final Set<Field> ofOtherClasses = new CopyOnWriteArraySet<>();

    /** Those of {@link #ofOtherClasses} that have not been read yet, or were still null. */
    private final Queue<Field> unread = new ConcurrentLinkedQueue<>();

    /** The serializer that writes each constant, by its name. */
    private final Map<String, Serializer> writers = new ConcurrentHashMap<>();

    private final Map<List<String>, Serializer> byData = new ConcurrentHashMap<>();

    private ConstantSerializer(Class<?> type, Shape shape) {
        super(type, List.of(shape), Descriptor.of(Kind.NAMED, List.of(shape.bare())));
        for (Field each : ClassFields.declaredBy(type)) {
            if (isConstant(each)) {
                Object value = value(each);
                // Prefer a public name, since a library may drop the others in its next release.
                if (value != null && (!names.containsKey(value) || isPublicAlias(each, names.get(value)))) {
                    names.put(value, each.getName());
                }
            }
        }
    }

    private boolean isPublicAlias(Field field, String known) {
        return Modifier.isPublic(field.getModifiers())
                && Stream.of(type().getFields())
                        .noneMatch(each -> each.getName().equals(known));
    }

    private boolean isConstant(Field field) {
        return Modifier.isStatic(field.getModifiers())
                && Modifier.isFinal(field.getModifiers())
                && !field.isSynthetic()
                && type().isAssignableFrom(field.getType());
    }

    static @Nullable Object value(Field field) {
        try {
            field.setAccessible(true);
            return field.get(null);
        } catch (IllegalAccessException | RuntimeException closed) {
            return null;
        }
    }

    public static ConstantSerializer of(Class<?> type) {
        return BY_CLASS.get(type);
    }

    /** Makes the constants that a class holds of woven classes without {@code equals} keep their identity. */
    public static void addHolder(Class<?> holder, StateTypes types) {
        for (Field each : DeclaredConstants.constantsOf(holder)) {
            Class<?> type = each.getType();
            if (!type.isAssignableFrom(holder)
                    && Saveable.class.isAssignableFrom(type)
                    && Serializers.of(type) instanceof SaveableSerializer saveable
                    && !saveable.isDurableClass()
                    && saveable.descriptor().isFixed()
                    && !Serializers.hasEquals(type)
                    && of(type).ofOtherClasses.add(each)
                    && !DeclaredConstants.declares(types, each)) {
                of(type).unread.add(each);
                saveable.expectConstants();
            }
        }
    }

    static boolean isOfOtherClass(String name) {
        return name.contains(".");
    }

    private @Nullable String nameOf(Object object) {
        if (!unread.isEmpty()) {
            for (Field each : unread) {
                Object value = value(each);
                if (value != null) {
                    if (ConstantData.of(value) != null) {
                        name(value, DeclaredConstants.nameOf(each));
                    }
                    unread.remove(each);
                }
            }
        }
        return names.get(object);
    }

    private synchronized void name(Object constant, String name) {
        Map<Object, String> more = new IdentityHashMap<>(names);
        more.putIfAbsent(constant, name);
        names = more;
    }

    /** Makes a constant of the class itself be written without its data. Returns false for any other object. */
    static boolean omitData(Object object) {
        ConstantSerializer constants = ofConstant(object);
        String name = constants == null ? null : constants.names.get(object);
        if (constants == null || name == null || isOfOtherClass(name)) {
            return false;
        }
        constants.writers.put(name, constants);
        return true;
    }

    /** Returns the serializer of a constant: this one, unless its data is stored too. */
    @Override
    public Serializer of(Object object) {
        String name = nameOf(object);
        Serializer known = name == null ? this : writers.get(name);
        if (known == null) {
            ConstantData data = object instanceof Saveable ? ConstantData.of(object) : null;
            Serializer found = data == null ? this : reading(List.of(name, data.classes(), data.objects()));
            known = writers.computeIfAbsent(name, _ -> found);
        }
        return known;
    }

    /** Returns the serializer of a stored constant, given the {@link Descriptor#constants} of its description. */
    public Serializer reading(List<String> stored) {
        return stored.isEmpty() ? this : byData.computeIfAbsent(stored, _ -> new ConstantWithData(this, stored));
    }

    /** Returns whether a descriptor was written by this kind of serializer. */
    public static boolean isOf(Descriptor descriptor) {
        return descriptor.fields().get(0).name().equals(NAME.name());
    }

    /**
     * Returns the serializer of an object that is a constant of its class or a superclass; null if the object is not
     * such a constant.
     */
    public static @Nullable ConstantSerializer ofConstant(Object object) {
        for (Class<?> each = object.getClass(); isSavedByFields(each); each = each.getSuperclass()) {
            if (of(each).nameOf(object) != null) {
                return of(each);
            }
        }
        return null;
    }

    /** Returns the name by which an object is saved, as {@code Class.field}; null if it is saved as data. */
    public static @Nullable String qualifiedName(Object object) {
        ConstantSerializer constants = ofConstant(object);
        String name = constants == null ? null : constants.nameOf(object);
        if (constants != null && name != null) {
            return qualify(constants.type().getName(), name);
        }
        return Serializers.of(object.getClass()).hasDeclaredConstants ? DeclaredConstants.savedName(object) : null;
    }

    /** Returns the stored name of a constant as {@code Class.field}, given the name of the stored class. */
    public static String qualify(String className, String name) {
        return isOfOtherClass(name) ? name : className + '.' + name;
    }

    private static boolean isSavedByFields(Class<?> type) {
        return Saveable.class.isAssignableFrom(type) || Serializers.of(type) instanceof FieldsSerializer;
    }

    /** Returns whether a class or a superclass has such constants. */
    static boolean hasAny(Class<?> type) {
        for (Class<?> each = type; isSavedByFields(each); each = each.getSuperclass()) {
            if (!of(each).names.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void write(Object object, StateWriter to) {
        to.putText(names.getOrDefault(object, ""));
    }

    @Override
    public Object make(StateReader from) {
        String name = from.takeText();
        Field field = find(name);
        Object value = field == null ? null : value(field);
        if (field != null && value != null) {
            from.graph().noteConstant(field);
            if (of(value) != this) {
                from.graph().noteDiffersFromStored();
            }
            return value;
        }
        Object successor = JacksonFactories.successor(type(), name);
        if (successor != null) {
            from.graph().noteDiffersFromStored(); // The replacement is not in any checkpoint yet.
            return successor;
        }
        throw missing(name);
    }

    /** Returns the field with a stored name, or with that former name; null if there is none. */
    @Nullable
    Field find(String name) {
        Stream<Field> fields = isOfOtherClass(name)
                ? ofOtherClasses.stream()
                        .filter(each -> DeclaredConstants.namesOf(each).contains(name))
                : ClassFields.declaredBy(type()).stream()
                        .filter(this::isConstant)
                        .filter(each -> each.getName().equals(name)
                                || EnumSerializer.formerNames(each).contains(name));
        return fields.findFirst().orElse(null);
    }

    StateReadException missing(String name) {
        return new StateReadException("The saved state has the constant " + type().getName() + '.' + name
                + ", which no longer exists. "
                + (Saveable.class.isAssignableFrom(type())
                        ? "Restore it, or annotate its replacement with @FormerNames(\"" + name + "\")."
                        : LibraryTypes.UPGRADE_REMEDY));
    }
}
