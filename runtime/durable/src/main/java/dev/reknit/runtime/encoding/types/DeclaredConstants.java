package dev.reknit.runtime.encoding.types;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.Checkpointed;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.internal.ClassFields;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The static final fields that {@code reknit/constants} declares to one class loader. A reference to the object in such
 * a field is saved as the name of the field, so that it keeps its identity, and may be a lambda. Thread-safe.
 *
 * <p>An object with several names is saved by the first: in the order of the setting, and then of its class. Enum
 * constants and the JDK's values and collections remain data, since unrelated code shares {@code BigDecimal.ONE} or
 * {@code List.of()}. An object that {@link ConstantSerializer} or {@link ComparatorConstants} names keeps that name.
 *
 * @hidden Internal; not part of the API.
 */
public final class DeclaredConstants {
    /** Writes the name of a constant, and reads the constant. */
    public static final Serializer SERIALIZER =
            new ByName(Shape.parse(Descriptor.DECLARED_CONSTANT + "\n=constant Ljava/lang/String;"));

    /** The name of each constant, by its identity. Holds the objects weakly, so that their classes can be unloaded. */
    private static final Map<Object, String> NAMES = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, String>build()
            .asMap();

    /** The fields by their current and former names. Only the constructor adds any. */
    private final Map<String, Field> fields = new HashMap<>();

    /** The fields that are still null, as while the initializer of their class constructs a durable object. */
    private final Queue<Field> unassigned = new ConcurrentLinkedQueue<>();

    /**
     * Initializes the declared classes, and names their constants. The build reports a name that matches nothing.
     *
     * @throws IllegalStateException if a declared field is in a package that is not open
     */
    public DeclaredConstants(ClassLoader loader, Set<String> declared) {
        for (String name : declared) {
            Class<?> whole = load(name, loader);
            Class<?> owner =
                    whole != null ? whole : load(name.substring(0, Math.max(0, name.lastIndexOf('.'))), loader);
            for (Field each : owner == null ? List.<Field>of() : constantsOf(owner)) {
                if (whole != null || name.equals(nameOf(each))) {
                    add(each);
                }
            }
        }
        nameAssigned();
    }

    private static @Nullable Class<?> load(String name, ClassLoader loader) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException absent) {
            return null;
        }
    }

    static List<Field> constantsOf(Class<?> owner) {
        OpenPackages.share(owner);
        return ClassFields.declaredBy(owner).stream()
                .filter(each -> Modifier.isStatic(each.getModifiers()) && Modifier.isFinal(each.getModifiers()))
                .filter(each -> !each.getType().isPrimitive()
                        && !each.isSynthetic()
                        && !each.getName().startsWith("reknit$"))
                .toList();
    }

    static String nameOf(Field field) {
        return field.getDeclaringClass().getName() + '.' + field.getName();
    }

    /** Returns the qualified name of a field, followed by its former ones. */
    static List<String> namesOf(Field field) {
        Class<?> owner = field.getDeclaringClass();
        List<String> names = new ArrayList<>(List.of(nameOf(field)));
        for (String former : EnumSerializer.formerNames(field)) {
            names.add(former.contains(".") ? former : owner.getName() + '.' + former);
        }
        EnumSerializer.formerNames(owner).forEach(former -> names.add(former + '.' + field.getName()));
        return names;
    }

    /** Returns whether the setting that applies to a state declares a field. */
    static boolean declares(StateTypes types, Field field) {
        DeclaredConstants declared = types.constants();
        return declared != null && declared.has(nameOf(field));
    }

    private void add(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (!field.trySetAccessible()) {
            throw new IllegalStateException(SourceProbe.CONSTANTS + " declares " + nameOf(field)
                    + ", whose package is not open: " + OpenPackages.cure(owner));
        }
        fields.put(nameOf(field), field);
        namesOf(field).forEach(each -> fields.putIfAbsent(each, field));
        unassigned.add(field);
    }

    private static @Nullable Object valueOf(Field field) {
        try {
            return field.get(null);
        } catch (IllegalAccessException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Names the constants that have received their values since the last call. */
    public void nameAssigned() {
        if (!unassigned.isEmpty()) {
            for (Field each : unassigned) {
                Object value = valueOf(each);
                if (value != null) {
                    name(value, each);
                    unassigned.remove(each);
                }
            }
        }
    }

    private static void name(Object value, Field field) {
        Class<?> type = value.getClass();
        if (value instanceof Enum
                || type.isArray()
                || BuiltIns.of(type) != null
                || type.isAnnotationPresent(Checkpointed.class)) {
            return;
        }
        Serializer ofClass = Serializers.of(type);
        boolean hasOtherName = ofClass instanceof RefusedSerializer
                ? ofClass.isComparator
                : ofClass.descriptor().isFixed() && ConstantSerializer.omitData(value);
        if (!hasOtherName) {
            NAMES.putIfAbsent(value, nameOf(field));
            ofClass.hasDeclaredConstants = true;
        }
    }

    /** Returns whether any class loader has declared an object. */
    public static boolean isNamed(Object value) {
        return NAMES.containsKey(value);
    }

    /** Returns the name of a declared object; null for any other. */
    static @Nullable String savedName(Object value) {
        return NAMES.get(value);
    }

    /** Returns whether an object is saved by a name that this instance resolves. */
    public boolean resolves(Object value) {
        Field field = fields.get(NAMES.get(value));
        return field != null && valueOf(field) == value;
    }

    /** Returns whether a stored name is declared. */
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    /**
     * Returns the advice to declare a lambda, an anonymous object or a plain {@code Object}; null for any other value,
     * or if no static final field in its nest, or in those of the state's classes, holds it.
     */
    public static @Nullable String advice(Object value, @Nullable StateTypes types) {
        Class<?> type = value.getClass();
        if (!(type.isHidden() || type.isSynthetic() || type.isAnonymousClass() || type == Object.class)) {
            return null;
        }
        List<Class<?>> candidates = new ArrayList<>(StateTypes.isPlatform(type) ? List.of() : List.of(type));
        candidates.addAll(types == null ? List.of() : types.classes());
        try {
            return candidates.stream()
                    .flatMap(each -> Stream.of(each.getNestMembers()))
                    .distinct()
                    .flatMap(each -> constantsOf(each).stream())
                    .filter(each ->
                            each.getType().isInstance(value) && each.trySetAccessible() && valueOf(each) == value)
                    .findFirst()
                    .map(each -> EphemeralSetting.constantAdvice(nameOf(each)))
                    .orElse(null);
        } catch (LinkageError unreadable) {
            return null; // The caller's own failure must not be replaced.
        }
    }

    private static final class ByName extends Serializer {
        ByName(Shape shape) {
            super(DeclaredConstants.class, List.of(shape), Descriptor.of(Kind.NAMED, List.of(shape)));
        }

        @Override
        public Serializer of(Object object) {
            return this;
        }

        @Override
        public void write(Object object, StateWriter to) {
            to.putText(Objects.requireNonNull(NAMES.get(object)));
        }

        @Override
        public Object make(StateReader from) {
            String name = from.takeText();
            DeclaredConstants declared = from.graph().types().constants();
            Field field = declared == null ? null : declared.fields.get(name);
            Object value = field == null ? null : valueOf(field);
            if (field == null) {
                throw new StateReadException(
                        "The saved state has the constant " + name + ", which no longer exists, or which "
                                + SourceProbe.CONSTANTS
                                + " does not declare. Restore it, or annotate its replacement with @FormerNames(\""
                                + name + "\"), and declare that field in reknit.properties on the class path.");
            }
            if (value == null) {
                throw new StateReadException("The saved state has the constant " + name
                        + ", which is null. Assign it before the durable object is constructed.");
            }
            from.graph().noteConstant(field);
            if (!name.equals(NAMES.get(value))) {
                from.graph().noteDiffersFromStored(); // Changes by key must not build on the former name.
            }
            return value;
        }
    }
}
