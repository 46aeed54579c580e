package dev.reknit.runtime.encoding;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.encoding.jdk.ElementsSerializer;
import dev.reknit.runtime.encoding.jdk.EntriesSerializer;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import dev.reknit.runtime.encoding.types.CallNumbers;
import dev.reknit.runtime.encoding.types.ComparatorConstants;
import dev.reknit.runtime.encoding.types.EnumSerializer;
import dev.reknit.runtime.encoding.types.FieldsSerializer;
import dev.reknit.runtime.encoding.types.Instances;
import dev.reknit.runtime.encoding.types.LibraryTypes;
import dev.reknit.runtime.encoding.types.Monitor;
import dev.reknit.runtime.encoding.types.SaveableSerializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.encoding.types.WholeComparators;
import dev.reknit.runtime.internal.Internal;
import dev.reknit.runtime.state.UndoLog;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Saves the comparators and clocks that a constructor sets and that have no data of their own, such as lambdas, by the
 * name of their field. Recovery takes them from the constructed durable object, or runs the field's initializer, which
 * the weaver has copied into a static method. Any other such comparator is saved by the name of a
 * {@linkplain ComparatorConstants constant}. The same applies to an object of an unwoven class that the
 * allowlist excludes, unless it is a comparator with mutable state. Thread-safe.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ConstructorValues {
    /**
     * The name prefix of the static method that evaluates a field's initializer. The name of the field follows the
     * prefix.
     */
    private static final String INITIAL = "reknit$initial$";

    /**
     * The first index in a field that holds a comparator or clock of an unwoven class. Such indexes count all comparators
     * and clocks, so they do not depend on which of them are woven or allowed. Lower ones count the unsaveable ones.
     */
    private static final int AMONG_ALL = 1 << 16;

    private static final String FIELDS =
            Descriptor.CONSTRUCTOR_VALUE + "\n=owner Ljava/lang/String;\n=field Ljava/lang/String;\n=index I";

    @Internal
    public static final Serializer SERIALIZER = new Named(Shape.parse(FIELDS));

    /** Adds the index of the whole comparator. Earlier releases ignore that field, so they can share the store. */
    static final Serializer WHOLE = new Named(Shape.parse(FIELDS + "\n=whole I"));

    /** Adds to the name of a constant the whole name of a field, which applies if the constant is gone. The added
     * values are strings, since earlier releases scan them as elements of the collection if its field was removed. */
    static final Serializer WITH_FALLBACK = new Named(
            Shape.parse(
                    FIELDS
                            + "\n=fallbackOwner Ljava/lang/String;\n=fallbackField Ljava/lang/String;\n=fallbackIndex Ljava/lang/String;"));

    private static final Initializers INITIALIZERS = new Initializers(INITIAL);

    /** The initializers of non-final fields, whose values a constructor may overwrite. */
    private static final Initializers DEFAULTS = new Initializers("reknit$default$");

    private static final ClassValue<Field[]> DECLARED_FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Instances.fieldsOf(type).toArray(Field[]::new);
        }
    };

    /** The fields of a class that have received a named value. */
    private static final ClassValue<Set<String>> NAMED_FIELDS = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return ConcurrentHashMap.newKeySet();
        }
    };

    /** Whether any value has been named, so that programs without such values can skip the cache. */
    private static volatile boolean any;

    /** The origin of a value. The index is the value's position among the values that are reachable from the field. */
    @Internal
    public record Name(String owner, String field, int index) {}

    @Internal
    public record Origin(Name name, boolean hasInitializer) {
        /** Returns whether the reader of an encoding can resolve the name. */
        public boolean isResolvable(StateWriter to) {
            StateTypes types = to.types();
            return types == null
                    || ComparatorConstants.isConstant(name)
                    || (hasInitializer ? types.named(name.owner) != null : !to.isForCall() && types.isRoot(name.owner));
        }
    }

    private static final class Initializers extends ClassValue<Map<String, Method>> {
        private final String prefix;

        Initializers(String prefix) {
            this.prefix = prefix;
        }

        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            Map<String, Method> methods = new HashMap<>();
            OpenPackages.share(type);
            for (Method each : type.getDeclaredMethods()) {
                if (each.getName().startsWith(prefix) && each.trySetAccessible()) {
                    methods.put(each.getName().substring(prefix.length()), each);
                }
            }
            return methods;
        }
    }

    private static final class Origins {
        static final Map<Object, List<Origin>> BY_VALUE = Caffeine.newBuilder()
                .weakKeys()
                .executor(Runnable::run)
                .<Object, List<Origin>>build()
                .asMap();
    }

    private ConstructorValues() {}

    /** Returns a lock object that can be saved. */
    public static Object monitor() {
        return new Monitor();
    }

    /** Names the comparators and clocks in a value that a constructor is about to assign to a saved field. */
    public static void assigned(@Nullable Object value, Class<?> owner, String field) {
        NAMED_FIELDS.get(owner).add(field);
        List<Object> found = all(value);
        int index = found.stream().anyMatch(ConstructorValues::isUnwoven) ? AMONG_ALL : 0;
        for (Object each : found) {
            boolean isUnsaveable = isUnsaveable(each);
            if (isUnsaveable || (isUnwoven(each) && hasNothingToSave(each))) {
                Name name = new Name(owner.getName(), field, index);
                add(each, new Origin(name, INITIALIZERS.get(owner).containsKey(field)));
            }
            if (isUnsaveable || index >= AMONG_ALL) {
                index++;
            }
        }
        if (any && found.stream().anyMatch(Comparator.class::isInstance)) {
            StateTypes.hasNamedComparators = true;
            WholeComparators.assigned(
                    value, owner.getName(), field, INITIALIZERS.get(owner).containsKey(field));
        }
    }

    static Serializer serializerOf(Descriptor stored) {
        return stored.equals(WHOLE.descriptor())
                ? WHOLE
                : stored.equals(WITH_FALLBACK.descriptor()) ? WITH_FALLBACK : SERIALIZER;
    }

    /**
     * Notes which of the recovered sorted collections belong to fields with named comparators.
     *
     * @return whether another collection has the name of such a field in the store, and has to be saved again
     */
    @Internal
    public static boolean recovered(StoredGraph stored, StateTypes types) {
        List<Object> objects =
                Stream.of(stored.slots().objects).filter(Objects::nonNull).toList();
        objects.forEach(each -> noteCollections(each, true));
        List<Descriptor> used =
                stored.classes().stream().map(each -> each.descriptor).toList();
        if (!used.contains(WHOLE.descriptor()) || used.contains(WITH_FALLBACK.descriptor())) {
            return false;
        }
        return objects.stream()
                .anyMatch(each -> WholeComparators.isOutsideItsField(StateReader.comparator(each), each, types));
    }

    /** Notes the collections that calls have assigned to the fields of an object that is about to be written. */
    static void saving(Object holder) {
        noteCollections(holder, false);
    }

    private static void noteCollections(Object holder, boolean isRecovered) {
        for (Class<?> level = holder.getClass();
                Saveable.class.isAssignableFrom(level);
                level = level.getSuperclass()) {
            Set<String> named = NAMED_FIELDS.get(level);
            if (named.isEmpty()) {
                continue;
            }
            for (Field field : DECLARED_FIELDS.get(level)) {
                if ((isRecovered || !Modifier.isFinal(field.getModifiers())) && named.contains(field.getName())) {
                    Object value = Instances.get(field, holder);
                    if (isRecovered || WholeComparators.isUnassignedCollection(value)) {
                        WholeComparators.reassigned(value, level.getName(), field.getName());
                    }
                }
            }
        }
    }

    /** Returns whether a comparator is, or wraps, one that may be saved by name, and has no mutable data. */
    @Internal
    public static boolean needsName(Object order) {
        return isNamed(order) || (all(order).stream().anyMatch(ConstructorValues::isNamed) && hasNothingToSave(order));
    }

    /** Returns whether an encoding has to save a comparator as data, since recovery may instantiate all of it. */
    @Internal
    public static boolean isData(Object order, StateWriter to) {
        return all(order).stream().noneMatch(each -> isUnsaveable(each) || to.isExcluded(each));
    }

    /** Writes a comparator by its {@linkplain WholeComparators whole name}. Returns false if it has none. */
    static boolean putWhole(Object order, StateWriter to) {
        Name name = any ? WholeComparators.name(order, to) : null;
        StateTypes types = to.isForCall() ? null : to.types();
        Name constant =
                name == null || types == null ? null : WholeComparators.constantInstead(order, name, to.sorted, types);
        if (name != null && constant != null) {
            int references = to.references();
            to.putTag(Tag.VALUE);
            to.putClass(WITH_FALLBACK);
            write(constant, to);
            to.putText(name.owner);
            to.putText(name.field);
            to.putText(Integer.toString(name.index));
            to.references(references);
            return true;
        }
        if (name == null || (ComparatorConstants.isReversing(order) && !ComparatorConstants.isConstant(name))) {
            return false;
        }
        putWhole(order, name, to);
        return true;
    }

    /** Writes the comparator that another reverses; as the reverse of that one, if that has a whole name. */
    @Internal
    public static void putReversed(Comparator<?> reversing, StateWriter to) {
        // The subclasses of the writer hash or compare the references.
        Name name = any && to.getClass() == StateWriter.class && !to.collectsUnsaveable()
                ? WholeComparators.name(reversing, to)
                : null;
        if (name == null || ComparatorConstants.isConstant(name)) {
            to.putReference(reversing.reversed());
        } else {
            putWhole(reversing.reversed(), new Name(name.owner, name.field, name.index + 1), to);
        }
    }

    private static void putWhole(Object order, Name name, StateWriter to) {
        boolean isConstant = ComparatorConstants.isConstant(name);
        Name inner = name;
        for (Origin each : origins(order)) {
            if (!isConstant && each.name.owner.equals(name.owner) && each.name.field.equals(name.field)) {
                inner = each.name;
            }
        }
        int references = to.references();
        to.putTag(Tag.VALUE);
        to.putClass(isConstant ? SERIALIZER : WHOLE);
        write(inner, to);
        if (!isConstant) {
            to.putInt(name.index);
        }
        to.references(references);
    }

    /** Reads a name that was stored with a descriptor. */
    @Internal
    public static Name read(Descriptor type, ByteInput in, StateTypes types) {
        Name name = new Name(in.text(), in.text(), in.signedInt());
        if (type.equals(WITH_FALLBACK.descriptor())) {
            Name fallback = new Name(in.text(), in.text(), Integer.parseInt(in.text()));
            return ComparatorConstants.resolve(name, types) == null ? fallback : name;
        }
        return type.equals(WHOLE.descriptor()) ? new Name(name.owner, name.field, in.signedInt()) : name;
    }

    private static void write(Name name, StateWriter to) {
        to.putText(name.owner);
        to.putText(name.field);
        to.putInt(name.index);
    }

    private static void add(Object value, Origin origin) {
        any = true;
        Origins.BY_VALUE.merge(
                value,
                List.of(origin),
                (known, added) -> known.contains(origin)
                        ? known
                        : Stream.concat(known.stream(), added.stream()).toList());
    }

    /** Returns the comparators and clocks in a value by their indexes, with any index that a store may have. */
    private static Map<Integer, Object> indexed(@Nullable Object value, StateTypes types) {
        Map<Integer, Object> indexed = WholeComparators.indexed(value);
        List<Object> all = all(value);
        Predicate<Object> isExcluded =
                each -> isUnwoven(each) && types.named(each.getClass().getName()) == null;
        List<Object> unsaveable = within(value, isExcluded).stream()
                .filter(each -> isUnsaveable(each) || isExcluded.test(each))
                .toList();
        // A class may have been unsaveable when the name was written. Only the last index then has a certain meaning,
        // since it has counted all the others.
        boolean isUnshifted = IntStream.range(0, unsaveable.size()).allMatch(i -> unsaveable.get(i) == all.get(i));
        for (int i = 0; i < all.size(); i++) {
            indexed.put(AMONG_ALL + i, all.get(i));
            if (i < unsaveable.size()) {
                indexed.put(i, unsaveable.get(i));
            } else if (i == all.size() - 1 && isUnshifted && !wrapsAnother(all.get(i))) {
                indexed.put(i, all.get(i));
            }
        }
        return indexed;
    }

    /** Returns whether a comparator has a field for another one, which a stored name may stand for instead. */
    private static boolean wrapsAnother(Object value) {
        return FieldsSerializer.levels(value.getClass()).stream()
                .flatMap(each -> Stream.of(each.getDeclaredFields()))
                .anyMatch(each ->
                        !Modifier.isStatic(each.getModifiers()) && Comparator.class.isAssignableFrom(each.getType()));
    }

    /** Returns the comparators and clocks {@linkplain #within within} a value. */
    @Internal
    public static List<Object> all(@Nullable Object value) {
        return within(value, each -> false);
    }

    /**
     * Finds the comparators and clocks in a value, except the saveable ones of the JDK and the supported libraries.
     * Searches fields and wrappers, but not the elements of the JDK's collections.
     *
     * @param isOpaque tests whether to skip the contents of a comparator or clock
     */
    private static List<Object> within(@Nullable Object value, Predicate<Object> isOpaque) {
        List<Object> found = new ArrayList<>(1);
        search(value, new StateWriter(new ClassTable(), new CallNumbers()), each -> {
            boolean counts = isUnsaveable(each) ? isNameable(each) : !LibraryTypes.isKnown(each.getClass());
            if (counts && found.stream().noneMatch(known -> known == each)) {
                found.add(each);
            }
            return counts && isOpaque.test(each);
        });
        return found;
    }

    /** Passes a value and the objects in it to a writer, with a {@linkplain StateWriter#unsaveable visitor}. */
    @Internal
    public static void search(@Nullable Object value, StateWriter to, Predicate<Object> visitor) {
        to.unsaveable(visitor);
        UndoLog paused = UndoLog.pause();
        try {
            to.putReference(value);
            while (!to.queue().isEmpty()) {
                Object next = to.queue().take();
                Serializer serializer = Serializers.of(next);
                if (serializer instanceof ElementsSerializer || serializer instanceof EntriesSerializer) {
                    serializer.writeFields(next, 0, to);
                } else if (!next.getClass().isArray() && !isDurable(serializer)) {
                    serializer.write(next, to);
                }
            }
        } catch (RuntimeException unsaveable) {
            // The first save reports the failure, with the path to the value.
        } finally {
            UndoLog.resume(paused);
        }
    }

    /** Returns whether a value is a clock, or leads to no mutable object that a name would fail to save. */
    private static boolean hasNothingToSave(Object value) {
        if (value instanceof InstantSource) {
            return true;
        }
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers());
        to.unsaveable(each -> false);
        UndoLog paused = UndoLog.pause();
        try {
            to.putObject(value);
            while (!to.queue().isEmpty()) {
                Object next = to.queue().take();
                Serializer serializer = Serializers.of(next);
                if (!isDurable(serializer)) {
                    if (!serializer.descriptor().isFixed()) {
                        return false;
                    }
                    serializer.write(next, to);
                }
            }
            return true;
        } catch (RuntimeException unsaveable) {
            return false;
        } finally {
            UndoLog.resume(paused);
        }
    }

    private static boolean isDurable(Serializer serializer) {
        return serializer instanceof SaveableSerializer woven && woven.owns();
    }

    private static boolean isUnwoven(Object value) {
        return LibraryTypes.isUnwoven(Serializers.of(value.getClass()));
    }

    /** Returns whether a value that {@link StateWriter#unsaveable} reports has no serializer. */
    private static boolean isUnsaveable(Object value) {
        Serializer serializer = Serializers.of(value.getClass());
        return serializer instanceof RefusedSerializer || !serializer.isComparatorOrClock;
    }

    private static boolean isNameable(Object value) {
        return value instanceof InstantSource
                || (value instanceof Comparator
                        && Stream.of(value.getClass().getDeclaredFields())
                                .allMatch(each -> (each.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) != 0
                                        || each.isSynthetic()));
    }

    @Internal
    public static boolean isNamed(Object value) {
        return any && Origins.BY_VALUE.containsKey(value);
    }

    /**
     * Writes an otherwise unsaveable value by its name. Returns false if the value has no name that recovery can
     * resolve.
     */
    @Internal
    public static boolean put(Object value, StateWriter to) {
        if (to.takesUnsaveable(value)) {
            return true;
        }
        return putNamed(value, to);
    }

    /**
     * Writes a comparator that wraps an unsaveable one by the name of its constant. Returns false if there is none, or if
     * the wrapped comparator has the name of a constructor's field.
     */
    @Internal
    public static boolean putWrapper(Object wrapper, Object wrapped, StateWriter to) {
        Name inner = to.collectsUnsaveable() ? null : name(wrapped, to);
        return !to.collectsUnsaveable()
                && (inner == null || ComparatorConstants.isConstant(inner))
                && putNamed(wrapper, to);
    }

    /** Writes a value whose class the allowlist excludes by its name. Returns false if it has none, or has state. */
    static boolean putExcluded(Object value, StateWriter to) {
        return (isNamed(value) || hasNothingToSave(value)) && putNamed(value, to);
    }

    private static boolean putNamed(Object value, StateWriter to) {
        if (name(value, to) == null) {
            Name constant = value instanceof Comparator ? ComparatorConstants.find(value, to.types()) : null;
            if (constant == null) {
                return false;
            }
            add(value, new Origin(constant, false));
        }
        SERIALIZER.put(value, to);
        return true;
    }

    private static @Nullable Name name(Object value, StateWriter to) {
        for (Origin each : origins(value)) {
            if (each.isResolvable(to)) {
                return each.name;
            }
        }
        return null;
    }

    private static List<Origin> origins(Object value) {
        return any ? Origins.BY_VALUE.getOrDefault(value, List.of()) : List.of();
    }

    /** Returns the named values in the fields of a durable object, before recovery overwrites those fields. */
    @Internal
    public static Map<Name, Object> of(Object root, StateTypes types) {
        Map<Name, Object> values = new HashMap<>();
        for (Class<?> level : FieldsSerializer.levels(root.getClass())) {
            for (Field field : Saveable.class.isAssignableFrom(level)
                            && !NAMED_FIELDS.get(level).isEmpty()
                    ? Instances.fieldsOf(level)
                    : List.<Field>of()) {
                if (NAMED_FIELDS.get(level).contains(field.getName())) {
                    Map<Integer, Object> indexed = indexed(Instances.get(field, root), types);
                    // The index at the time of the assignment comes first, since the constructor may have added more.
                    indexed.values()
                            .forEach(value -> origins(value).forEach(each -> add(each.name, value, field, values)));
                    indexed.forEach((index, value) ->
                            add(new Name(level.getName(), field.getName(), index), value, field, values));
                }
            }
        }
        return values;
    }

    private static void add(Name name, Object value, Field field, Map<Name, Object> values) {
        if (name.field.equals(field.getName())
                && name.owner.equals(field.getDeclaringClass().getName())) {
            values.putIfAbsent(name, value);
            EnumSerializer.formerNames(field)
                    .forEach(former -> values.putIfAbsent(new Name(name.owner, former, name.index), value));
        }
    }

    /** Gives a field that the stored object lacks the value of its initializer, if that can run alone. */
    @Internal
    public static void initialize(Field field, Object holder) {
        if (canInitialize(field)) {
            Instances.set(field, holder, evaluate(initializers(field), field.getDeclaringClass(), field.getName()));
        }
    }

    /** Returns whether a field has an initializer that needs neither its object nor an argument. */
    @Internal
    public static boolean canInitialize(Field field) {
        return Saveable.class.isAssignableFrom(field.getDeclaringClass())
                && initializers(field).get(field.getDeclaringClass()).containsKey(field.getName());
    }

    private static Initializers initializers(Field field) {
        return Modifier.isFinal(field.getModifiers()) ? INITIALIZERS : DEFAULTS;
    }

    private static @Nullable Object evaluate(Initializers methods, Class<?> owner, String field) {
        try {
            Object value = Objects.requireNonNull(methods.get(owner).get(field)).invoke(null);
            if (!all(value).isEmpty()) {
                assigned(value, owner, field);
            }
            return value != null && value.getClass() == Object.class ? new Monitor() : value;
        } catch (ReflectiveOperationException failure) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            throw new StateReadException(
                    "The initializer of " + owner.getName() + '.' + field + " throws " + cause, cause);
        }
    }

    /** Returns the value with a name; null if no constructor sets it any more. */
    @Internal
    public static @Nullable Object resolve(Name name, StateTypes types, Map<Name, Object> ofRoot) {
        if (ComparatorConstants.isConstant(name)) {
            return ComparatorConstants.resolve(name, types);
        }
        Class<?> owner = types.named(name.owner);
        Object constructed = ofRoot.get(owner == null ? name : new Name(owner.getName(), name.field, name.index));
        if (constructed != null) {
            return constructed;
        }
        for (Field each : successors(name, owner, types)) {
            Class<?> level = each.getDeclaringClass();
            constructed = ofRoot.get(new Name(level.getName(), each.getName(), name.index));
            if (constructed != null) {
                return constructed;
            }
            if (INITIALIZERS.get(level).containsKey(each.getName())) {
                constructed = indexed(evaluate(INITIALIZERS, level, each.getName()), types)
                        .get(name.index);
                if (constructed != null) {
                    return constructed;
                }
            }
        }
        return null;
    }

    /** Returns the fields that have a stored name: in its class, or else the only one that has moved from there. */
    private static List<Field> successors(Name name, @Nullable Class<?> owner, StateTypes types) {
        Predicate<Field> isNamed = each -> each.getName().equals(name.field)
                || EnumSerializer.formerNames(each).contains(name.field);
        List<Field> own = owner == null
                ? List.of()
                : Instances.fieldsOf(owner).stream().filter(isNamed).toList();
        if (!own.isEmpty()) {
            return own;
        }
        List<Field> all = types.wovenClasses().stream()
                .flatMap(each -> Instances.fieldsOf(each).stream())
                .toList();
        List<Field> qualified = all.stream()
                .filter(each -> EnumSerializer.formerNames(each).contains(name.owner + '.' + name.field))
                .toList();
        List<Field> moved = all.stream()
                .filter(each -> owner != null && isRelated(owner, each.getDeclaringClass()))
                .filter(isNamed)
                .toList();
        return qualified.isEmpty() && moved.size() == 1 ? moved : qualified;
    }

    private static boolean isRelated(Class<?> one, Class<?> other) {
        return one.isAssignableFrom(other) || other.isAssignableFrom(one);
    }

    private static final class Named extends Serializer {
        Named(Shape shape) {
            super(Name.class, List.of(shape), Descriptor.of(Kind.VALUE, List.of(shape)));
        }

        @Override
        public Serializer of(Object object) {
            return this;
        }

        @Override
        public void write(Object object, StateWriter to) {
            ConstructorValues.write(Objects.requireNonNull(name(object, to)), to);
        }

        @Override
        public Object make(StateReader from) {
            Name name = read(descriptor(), from, from.graph().types());
            int reversals = this != SERIALIZER && name.index > 0 ? name.index % 2 : 0;
            Object value = resolve(
                    new Name(name.owner, name.field, name.index - reversals),
                    from.graph().types(),
                    from.graph().constructed());
            Object substitute = value == null ? from.graph().substitute(name) : null;
            if (substitute != null) {
                return substitute;
            }
            if (value == null) {
                throw new StateReadException(
                        "The saved state uses the comparator or clock of the field " + name.owner + '.' + name.field
                                + (ComparatorConstants.isConstant(name)
                                        ? ", which no longer exists"
                                        : ", which the constructor no longer sets")
                                + ". Restore the field, or annotate its replacement with @FormerNames(\""
                                + (ComparatorConstants.isConstant(name)
                                        ? name.field
                                                + "\") if that is in the same class. If it has moved, keep a constant with the old name that refers to it."
                                        : name.owner + '.' + name.field + "\")."));
            }
            if (ComparatorConstants.isConstant(name)) {
                if (!(Serializers.of(value.getClass()) instanceof RefusedSerializer)) {
                    any = true;
                    WholeComparators.recovered(value, from.graph().types());
                }
            } else if (name.index < WholeComparators.FIRST) {
                from.checkOrders();
                if (WholeComparators.isNamed(value) || (name.index < AMONG_ALL && isUnwoven(value))) {
                    from.graph().outdated(); // The stored index would change its meaning with the comparator.
                }
            }
            return reversals == 0 ? value : from.reverse((Comparator<?>) value);
        }
    }
}
