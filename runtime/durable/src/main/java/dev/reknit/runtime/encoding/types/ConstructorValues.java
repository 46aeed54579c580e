package dev.reknit.runtime.encoding.types;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.StateReadException;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.stored.ByteInput;
import dev.reknit.runtime.encoding.stored.Descriptor;
import dev.reknit.runtime.encoding.stored.Kind;
import dev.reknit.runtime.encoding.stored.Shape;
import dev.reknit.runtime.encoding.stored.StoredGraph;
import dev.reknit.runtime.encoding.stored.Tag;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Saves a comparator or clock that has no data of its own, such as a lambda, by the name of the field to which a
 * constructor has assigned it. Woven constructors report these assignments to {@link #assigned}, and during recovery
 * {@link NamedValueLookup} turns the name into a value again. A comparator that no constructor has assigned is saved by
 * the name of a {@linkplain ComparatorConstants constant}.
 *
 * <p>The same applies to a comparator or clock of an unwoven class that the allowlist excludes, unless it is a
 * comparator with mutable state. A composed comparator, such as {@code nullsFirst(lambda)}, also has a <i>whole
 * name</i>, which stands for the comparator with all its wrappers. {@link WholeComparators} assigns those. An
 * <i>inner</i> name stands for a single lambda. Thread-safe.
 *
 * <p>For example, a class {@code Shop} has the field {@code orders = new TreeSet<>(lambda)}:
 *
 * <ol>
 *   <li>Its constructor calls {@link #assigned}, which remembers weakly that the lambda is the first comparator in
 *       {@code Shop.orders}. A value that is assigned to several fields has an {@link Origin} for each.
 *   <li>When the set is saved, the writer tries {@link #putByWholeName} first. Without a whole name, a value that has
 *       no serializer arrives in {@link #put}, and one whose class is excluded in {@link #putExcluded}. The serializers
 *       of the JDK's wrappers call {@link #putWrapper} and {@link #putReversed}. A method that returns false has
 *       written nothing.
 *   <li>After a restart, the constructor of the durable object runs again. {@link #of} collects its new lambdas before
 *       the saved state overwrites the fields.
 *   <li>{@link Named#make} reads the name, and takes the value from those lambdas. If {@code Shop} is only a part, no
 *       constructor has run for it, so the initializer of its final field is evaluated instead.
 *   <li>Finally, {@link #recovered} notes which fields the loaded collections belong to, for the next save.
 * </ol>
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ConstructorValues {
    /** The stored fields of a {@link Name}, in the text form of a {@link Shape}. */
    private static final String NAME_LAYOUT =
            Descriptor.CONSTRUCTOR_VALUE + "\n=owner Ljava/lang/String;\n=field Ljava/lang/String;\n=index I";

    /** Stores one name without a whole index. It is the simplest of the three stored layouts. */
    public static final Serializer SERIALIZER = new Named(Shape.parse(NAME_LAYOUT));

    /** Adds the index of the whole comparator. A reader then ignores the other index. */
    static final Serializer WHOLE = new Named(Shape.parse(NAME_LAYOUT + "\n=whole I"));

    /** Has two names: that of a constant, and the whole name of a field, which applies if the constant is gone. */
    public static final Serializer WITH_FALLBACK = new Named(Shape.parse(NAME_LAYOUT
            + "\n=secondOwner Ljava/lang/String;\n=secondField Ljava/lang/String;\n=secondIndex Ljava/lang/String;"));

    /** Whether any value has been named, so that programs without such values can skip the cache. */
    private static volatile boolean hasNamedValues;

    /**
     * The stored name of a value: a class, one of its fields, and an index. The range of the index gives its meaning:
     *
     * <ul>
     *   <li>A negative index means that the field is a static constant.
     *   <li>From 0, it is the position among the unsaveable comparators and clocks within the value of the field.
     *   <li>From {@link NamedValueLookup#AMONG_ALL}, it also counts the saveable ones. This is used if one of them has
     *       an unwoven class, so that the index does not depend on the allowlist.
     *   <li>From {@link WholeComparators#FIRST}, it is a whole name, which counts only the outermost comparators. Each
     *       has an even index, and its reverse has the next one.
     * </ul>
     *
     * <p>For a field with {@code nullsFirst(lambda)}, the lambda has the index 0, the whole comparator {@code FIRST},
     * and the reverse of that {@code FIRST + 1}.
     */
    public record Name(String owner, String field, int index) {}

    /** A name of a value, and whether recovery can run the initializer of that field without a constructor. */
    public record Origin(Name name, boolean hasInitializer) {
        /**
         * Returns whether the reader of an encoding can resolve the name. It can read a constant, and run an
         * initializer of an allowed class. Any other value must come from the constructed durable object, which the
         * reader of a call's arguments does not have.
         */
        public boolean isResolvable(StateWriter to) {
            StateTypes types = to.types();
            if (types == null || ComparatorConstants.isConstant(name)) {
                return true;
            }
            return hasInitializer ? types.named(name.owner) != null : !to.isForCall() && types.isRoot(name.owner);
        }
    }

    /** Holds the origins of each named value, weakly and by identity. The cache is created on first use. */
    private static final class Origins {
        static final Map<Object, List<Origin>> BY_VALUE = Caffeine.newBuilder()
                .weakKeys()
                .executor(Runnable::run)
                .<Object, List<Origin>>build()
                .asMap();
    }

    private ConstructorValues() {}

    /**
     * Returns a lock object that can be saved. Woven constructors assign it to a saved field instead of a plain {@code
     * Object}.
     */
    public static Object monitor() {
        return new SaveableLock();
    }

    // ---- step 1: naming the values that constructors assign

    /** Names the comparators and clocks in a value that a constructor is about to assign to a saved field. */
    public static void assigned(@Nullable Object value, Class<?> owner, String field) {
        NamedValueFields.add(owner, field);
        List<Object> found = ComparatorSearch.all(value);
        int index = found.stream().anyMatch(ComparatorSearch::isUnwoven) ? NamedValueLookup.AMONG_ALL : 0;
        for (Object each : found) {
            boolean isUnsaveable = ComparatorSearch.isUnsaveable(each);
            if (isUnsaveable || (ComparatorSearch.isUnwoven(each) && ComparatorSearch.hasNothingToSave(each))) {
                Name name = new Name(owner.getName(), field, index);
                addOrigin(each, new Origin(name, FieldInitializers.hasFinal(owner, field)));
            }
            // Below AMONG_ALL, the index counts only the unsaveable values; see Name.
            if (isUnsaveable || index >= NamedValueLookup.AMONG_ALL) {
                index++;
            }
        }
        if (hasNamedValues && found.stream().anyMatch(Comparator.class::isInstance)) {
            StateTypes.hasNamedComparators = true; // Unlike hasNamedValues, it can be read without loading this class.
            WholeComparators.assigned(value, owner.getName(), field, FieldInitializers.hasFinal(owner, field));
        }
    }

    private static void addOrigin(Object value, Origin origin) {
        hasNamedValues = true;
        Origins.BY_VALUE.merge(
                value,
                List.of(origin),
                (known, added) -> known.contains(origin)
                        ? known
                        : Stream.concat(known.stream(), added.stream()).toList());
    }

    /** Returns whether a value has any {@link Origin}. */
    public static boolean isNamed(Object value) {
        return hasNamedValues && Origins.BY_VALUE.containsKey(value);
    }

    private static List<Origin> origins(Object value) {
        return hasNamedValues ? Origins.BY_VALUE.getOrDefault(value, List.of()) : List.of();
    }

    /** Returns whether a comparator is, or wraps, one that may be saved by name, and has no mutable data. */
    public static boolean needsName(Object order) {
        return isNamed(order)
                || (ComparatorSearch.all(order).stream().anyMatch(ConstructorValues::isNamed)
                        && ComparatorSearch.hasNothingToSave(order));
    }

    /** Returns whether an encoding has to save a comparator as data, since recovery may instantiate all of it. */
    public static boolean isData(Object order, StateWriter to) {
        return ComparatorSearch.all(order).stream()
                .noneMatch(each -> ComparatorSearch.isUnsaveable(each) || to.isExcluded(each));
    }

    // ---- step 2: writing a whole name

    /** Writes a comparator by its {@linkplain WholeComparators whole name}. Returns false if it has none. */
    static boolean putByWholeName(Object order, StateWriter to) {
        Name name = hasNamedValues ? WholeComparators.chooseName(order, to) : null;
        StateTypes types = to.isForCall() ? null : to.types();
        if (name == null) {
            return false;
        }
        Name constant =
                types == null ? null : WholeComparators.constantInstead(order, name, to.sortedCollection, types);
        // The comparator is used outside the collection of its field, and a constant holds it too.
        if (constant != null) {
            writeWithFallback(constant, name, to);
            return true;
        }
        // Unless a constant names it, a reversing wrapper is left to its serializer, which calls putReversed.
        if (ComparatorConstants.isReversing(order) && !ComparatorConstants.isConstant(name)) {
            return false;
        }
        writeWholeName(order, name, to);
        return true;
    }

    /**
     * Writes the comparator inside a reversing wrapper. If the wrapper has the whole name of a field, writes that name
     * with the next index, which means its reverse.
     */
    public static void putReversed(Comparator<?> reversing, StateWriter to) {
        // Only a writer that saves uses the name. Subclasses hash or compare the inner comparator, and a search visits
        // it.
        boolean writesNames = hasNamedValues && to.getClass() == StateWriter.class && !to.isSearching();
        Name name = writesNames ? WholeComparators.chooseName(reversing, to) : null;
        if (name == null || ComparatorConstants.isConstant(name)) {
            to.putReference(reversing.reversed());
        } else {
            writeWholeName(reversing.reversed(), new Name(name.owner, name.field, name.index + 1), to);
        }
    }

    /** Writes both the name of a constant and the whole name of a field, in the layout {@link #WITH_FALLBACK}. */
    private static void writeWithFallback(Name constant, Name field, StateWriter to) {
        // A reader accepts both orders. That of replicas must stay, since members compare the hashes of these bytes.
        boolean isFieldFirst = to.owners().isExclusive();
        Name second = isFieldFirst ? constant : field;
        // The name counts as one reference of its holder, so that errors name the right field.
        int references = to.references();
        to.putTag(Tag.VALUE);
        to.putClass(WITH_FALLBACK);
        write(isFieldFirst ? field : constant, to);
        to.putText(second.owner);
        to.putText(second.field);
        to.putText(Integer.toString(second.index));
        to.references(references);
    }

    /**
     * Writes a whole name. It is preceded by the ordinary name that the same field has given to the comparator, if
     * there is one. No reader uses that index, but the members of a cluster compare the hashes of these bytes.
     */
    private static void writeWholeName(Object order, Name name, StateWriter to) {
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

    private static void write(Name name, StateWriter to) {
        to.putText(name.owner);
        to.putText(name.field);
        to.putInt(name.index);
    }

    // ---- step 2: writing the name of a single value

    /**
     * Writes an otherwise unsaveable value by its name. Returns false if the value has no name that recovery can
     * resolve.
     */
    public static boolean put(Object value, StateWriter to) {
        if (to.passToSearch(value)) {
            return true; // A search only collects the value.
        }
        return putByFieldOrConstant(value, to);
    }

    /**
     * Writes a comparator that wraps an unsaveable one by the name of its constant. Returns false if there is none, or
     * if the wrapped comparator has the name of a constructor's field.
     */
    public static boolean putWrapper(Object wrapper, Object wrapped, StateWriter to) {
        if (to.isSearching()) {
            return false; // A search has to reach the wrapped comparator.
        }
        Name inner = resolvableName(wrapped, to);
        boolean hasFieldName = inner != null && !ComparatorConstants.isConstant(inner);
        return !hasFieldName && putByFieldOrConstant(wrapper, to);
    }

    /** Writes the name of a value whose class the allowlist excludes. Returns false if it has none, or has state. */
    static boolean putExcluded(Object value, StateWriter to) {
        return (isNamed(value) || ComparatorSearch.hasNothingToSave(value)) && putByFieldOrConstant(value, to);
    }

    /** Writes a value by a name that it has, or else by that of a constant. Returns false if there is neither. */
    private static boolean putByFieldOrConstant(Object value, StateWriter to) {
        if (resolvableName(value, to) == null) {
            Name constant = value instanceof Comparator ? ComparatorConstants.find(value, to.types()) : null;
            if (constant == null) {
                return false;
            }
            addOrigin(value, new Origin(constant, /* hasInitializer= */ false));
        }
        SERIALIZER.put(value, to);
        return true;
    }

    private static @Nullable Name resolvableName(Object value, StateWriter to) {
        for (Origin each : origins(value)) {
            if (each.isResolvable(to)) {
                return each.name;
            }
        }
        return null;
    }

    // ---- steps 3 to 5: recovery

    /** Returns the named values in the fields of a durable object, before recovery overwrites those fields. */
    public static Map<Name, Object> of(Object root, StateTypes types) {
        return NamedValueFields.values(root, types, ConstructorValues::origins);
    }

    /** Returns the serializer for one of the three stored layouts of a name. */
    static Serializer serializerOf(Descriptor stored) {
        if (stored.equals(WHOLE.descriptor())) {
            return WHOLE;
        }
        return stored.equals(WITH_FALLBACK.descriptor()) ? WITH_FALLBACK : SERIALIZER;
    }

    /** Reads a name that was stored with a descriptor. */
    public static Name read(Descriptor type, ByteInput in, StateTypes types) {
        Name name = new Name(in.text(), in.text(), in.signedInt());
        if (type.equals(WITH_FALLBACK.descriptor())) {
            Name second = new Name(in.text(), in.text(), Integer.parseInt(in.text()));
            Name constant = ComparatorConstants.isConstant(name) ? name : second;
            Name field = ComparatorConstants.isConstant(name) ? second : name;
            return ComparatorConstants.resolve(constant, types) == null ? field : constant;
        }
        return type.equals(WHOLE.descriptor()) ? new Name(name.owner, name.field, in.signedInt()) : name;
    }

    /**
     * Notes which of the recovered sorted collections belong to fields with named comparators.
     *
     * @return whether another collection has the name of such a field in the store, and has to be saved again
     */
    public static boolean recovered(StoredGraph stored, StateTypes types) {
        List<Object> objects =
                Stream.of(stored.slots().objects).filter(Objects::nonNull).toList();
        Map<Name, StateWriter> searches = new HashMap<>();
        objects.forEach(each -> NamedValueFields.noteRecovered(each, searches));
        List<Descriptor> used =
                stored.classes().stream().map(each -> each.descriptor).toList();
        // Only a store with whole names is affected. If it has a fallback name too, its writer has already named the
        // other collections after their constants.
        if (!used.contains(WHOLE.descriptor()) || used.contains(WITH_FALLBACK.descriptor())) {
            return false;
        }
        return objects.stream()
                .anyMatch(each -> WholeComparators.isOutsideItsField(StateReader.comparator(each), each, types));
    }

    /** The serializer of the three stored layouts. Reading yields the named comparator or clock, not its name. */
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
            ConstructorValues.write(Objects.requireNonNull(resolvableName(object, to)), to);
        }

        @Override
        public Object make(StateReader from) {
            Name name = read(descriptor(), from, from.graph().types());
            // In a whole name, an odd index means the reverse of the comparator at the index before it.
            boolean isReverse = this != SERIALIZER && name.index > 0 && name.index % 2 == 1;
            Object value = NamedValueLookup.resolve(
                    new Name(name.owner, name.field, isReverse ? name.index - 1 : name.index),
                    from.graph().types(),
                    from.graph().namedValues());
            if (value == null) {
                Object substitute = from.graph().substitute(name);
                if (substitute == null) {
                    throw unresolved(name);
                }
                return substitute;
            }
            if (ComparatorConstants.isConstant(name)) {
                noteConstant(value, from);
            } else if (name.index < WholeComparators.FIRST) {
                noteInnerName(name, value, from);
            }
            return isReverse ? from.reverse((Comparator<?>) value) : value;
        }

        /** Lets a comparator that has a serializer keep the name of the constant from which it was read. */
        private static void noteConstant(Object value, StateReader from) {
            if (!(Serializers.of(value.getClass()) instanceof RefusedSerializer)) {
                hasNamedValues = true;
                WholeComparators.recovered(value, from.graph().types());
            }
        }

        /**
         * Handles a name that is no whole name. Its value may be inside stored wrappers that the code no longer has, so
         * the reader warns if they now combine to another order.
         */
        private static void noteInnerName(Name name, Object value, StateReader from) {
            from.checkOrders();
            // The stored index would change its meaning with an edit of the comparator. So have the state saved again
            // if the value now has a more stable one: a whole name, or an index among all values.
            if (WholeComparators.isNamed(value)
                    || (name.index < NamedValueLookup.AMONG_ALL && ComparatorSearch.isUnwoven(value))) {
                from.graph().noteDiffersFromStored();
            }
        }

        private static StateReadException unresolved(Name name) {
            String field = name.owner + '.' + name.field;
            String uses = "The saved state uses the comparator or clock of the field " + field;
            String restore = ". Restore the field, or annotate its replacement with @FormerNames(\"";
            if (ComparatorConstants.isConstant(name)) {
                return new StateReadException(
                        uses + ", which no longer exists" + restore + name.field
                                + "\") if that is in the same class. If it has moved, keep a constant with the old name that refers to it.");
            }
            return new StateReadException(uses + ", which the constructor no longer sets" + restore + field + "\").");
        }
    }
}
