package dev.reknit.runtime.encoding.types;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.serializer.RefusedSerializer;
import dev.reknit.runtime.encoding.types.ConstructorValues.Name;
import dev.reknit.runtime.encoding.types.ConstructorValues.Origin;
import dev.reknit.runtime.state.collections.ViewAccess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets {@link ConstructorValues} save a composed comparator, such as {@code nullsFirst(lambda)}, under one name for the
 * whole. That name keeps its meaning when the code of the comparator is edited, unlike a name for the lambda inside it.
 *
 * <p>One comparator may serve many objects, whose constructors may use it differently. A name that recovery resolves
 * from the constructed durable object is therefore used only if that object's own constructor has given it, to the same
 * comparator or to one with the same wrappers. Thread-safe.
 *
 * <p>A {@link Name} has a class, a field and an index. An <i>origin</i> is a name that a comparator may be saved under,
 * and a <i>wrapper</i> is a comparator around another, such as {@code nullsFirst}. A comparator without a name is saved
 * <i>as data</i>: by its class and fields. A field names both its comparator, the <i>direct</i> one, and the reverse of
 * that, which a descending view has. A {@link Token} stands for the identity of a comparator.
 *
 * <p>The class has two weak registries, which {@link #assigned} fills while constructors run:
 *
 * <ul>
 *   <li>{@link #TOKENS} has the origins of each comparator. When the comparator is saved, {@link #chooseName} chooses
 *       one of them.
 *   <li>{@link #fieldsOf} has the fields that each sorted collection belongs to. {@link #reassigned} adds the
 *       collections that recovery or a call has put there.
 * </ul>
 *
 * <p>The second is needed if collections share a comparator. Suppose that a constructor sets {@code open = new
 * TreeSet<>(BY_DATE)}, and a method later creates another set with that constant. The first set is saved with the name
 * {@code open}, and follows later edits of that field. The other must not follow them, so {@link #constantInstead}
 * gives it the name {@code BY_DATE}.
 *
 * <p>If the state is not <i>exclusive</i>, a wrapper around a named comparator is saved as data. Those bytes must not
 * change: the members of a cluster compare their hashes, also with a member of the last release and with a stored log.
 */
final class WholeComparators {
    /** The first {@link Name#index} of such names. Each comparator has an even one, and its reverse the next. */
    static final int FIRST = 1 << 17;

    /** The token of each comparator that has a whole name. */
    private static final Map<Object, Token> TOKENS = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, Token>build()
            .asMap();

    /**
     * The fields that a sorted collection of the JDK, or a view of one, belongs to. A tracked collection holds this
     * list itself, as its {@linkplain ViewAccess#setLabel label}, which takes less memory.
     */
    private static final Map<Object, List<Name>> FIELDS = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, List<Name>>build()
            .asMap();

    /** One instance of each list of fields, for all collections and comparators. */
    private static final Map<List<Name>, List<Name>> INTERNED = new ConcurrentHashMap<>();

    /** Identifies one comparator without keeping it alive, and holds what is known of it. */
    private static final class Token {
        final CopyOnWriteArrayList<Origin> origins = new CopyOnWriteArrayList<>();

        /** The name that was written first. It stays, so that an unchanged object keeps its bytes. */
        volatile @Nullable Origin chosen;

        /** The fields that have the comparator inside a sorted collection of the JDK. */
        volatile List<Name> collectionFields = List.of();

        /** The classes and data of the wrappers around the lambdas; null until {@link #addTokens} has seen it. */
        volatile @Nullable String wrappers;

        /** The name of the constant that holds the comparator, if any; null before the search. */
        volatile @Nullable List<Name> constants;
    }

    private WholeComparators() {}

    // ---- naming the comparators that constructors assign

    /** Names those comparators in the value of a field that cannot be saved as data. */
    static void assigned(@Nullable Object value, String owner, String field, boolean hasInitializer) {
        Map<Object, Object> collections = new IdentityHashMap<>(1);
        findComparators(value, collections).forEach((index, order) -> {
            // A reverse that the search has just created needs no name, since nothing else holds it. The reverse of a
            // reversing wrapper is the wrapped comparator, which others may hold.
            boolean isCreatedBySearch = !isDirect(index) && ComparatorConstants.isReversing(order);
            if (!isCreatedBySearch && ConstructorValues.needsName(order)) {
                addOrigin(order, new Origin(new Name(owner, field, index), hasInitializer));
            }
        });
        collections.forEach((collection, order) -> {
            Token token = TOKENS.get(order);
            if (token != null) {
                Name name = fieldItself(owner, field);
                synchronized (token) {
                    token.collectionFields = withField(token.collectionFields, name);
                }
                assignToField(collection, name);
            }
        });
    }

    /** Returns the outermost comparators in a value, and their reverses, by index. */
    static Map<Integer, Object> indexed(@Nullable Object value) {
        return findComparators(value, new IdentityHashMap<>(1));
    }

    /** Like {@link #indexed}, and adds the sorted collections of the JDK to a map, with their comparators. */
    private static Map<Integer, Object> findComparators(@Nullable Object value, Map<Object, Object> collections) {
        Map<Integer, Object> found = new HashMap<>();
        // The search encodes the value with this writer, whose methods serve as callbacks. The bytes are discarded.
        ComparatorSearch.search(
                value,
                new StateWriter(new ClassTable(), new CallNumbers()) {
                    @Override
                    public void putComparator(Object collection, @Nullable Comparator<?> order) {
                        if (order != null) {
                            collections.put(collection, order);
                        }
                        putReference(order);
                    }

                    @Override
                    public void putReference(@Nullable Object each) {
                        if (each instanceof Comparator<?> order) {
                            // The comparator gets an even index, and its reverse the next one.
                            found.put(FIRST + found.size(), order);
                            found.put(FIRST + found.size(), Collections.reverseOrder(order));
                        } else {
                            super.putReference(each);
                        }
                    }
                },
                _ -> false);
        return found;
    }

    /** Returns whether an index is that of a comparator as its field has it, rather than that of its reverse. */
    private static boolean isDirect(int index) {
        return index % 2 == 0;
    }

    /** Names a wrapper that was read from a constant. Its lambda has no name, since no constructor has assigned it. */
    static void recovered(Object order, StateTypes types) {
        Name constant = isNamed(order) ? null : ComparatorConstants.find(order, types);
        if (constant != null) {
            addOrigin(order, new Origin(constant, /* hasInitializer= */ false));
        }
    }

    private static void addOrigin(Object order, Origin origin) {
        TOKENS.computeIfAbsent(order, _ -> new Token()).origins.addIfAbsent(origin);
    }

    /** Returns whether a comparator has any whole name. */
    static boolean isNamed(Object order) {
        return TOKENS.containsKey(order);
    }

    /**
     * Adds the token of each comparator in a field of a durable object, before its recovery. The object's {@link
     * StateTypes} keeps them for {@link #applies}. They do not keep alive what a lambda has captured.
     */
    static void addTokens(@Nullable Object value, String owner, String field, Map<Name, Object> tokens) {
        indexed(value).forEach((index, order) -> {
            Token token = TOKENS.get(order);
            if (token != null) {
                tokens.put(new Name(owner, field, index), token);
                if (token.wrappers == null) {
                    token.wrappers = describeWrappers(order);
                }
            }
        });
    }

    /** Returns a string that is equal for comparators with the same wrappers and data; empty for a bare lambda. */
    private static String describeWrappers(Object order) {
        if (Serializers.of(order.getClass()) instanceof RefusedSerializer) {
            return "";
        }
        StringBuilder classes = new StringBuilder();
        StateWriter to = new StateWriter(new ClassTable(), new CallNumbers()) {
            @Override
            public void putReference(@Nullable Object each) {
                classes.append(each == null ? null : each.getClass().getName());
                super.putReference(each);
            }
        };
        ComparatorSearch.search(order, to, _ -> false);
        return (classes + new String(to.bytes(), 0, to.length(), StandardCharsets.ISO_8859_1)).intern();
    }

    // ---- the fields that each collection belongs to

    /** Returns whether a value is a sorted collection, or may be a view of one, that belongs to no field yet. */
    static boolean isUnassignedCollection(@Nullable Object value) {
        return (value instanceof Collection || value instanceof Map)
                && fieldsOf(value).isEmpty();
    }

    /**
     * Notes the sorted collections that recovery or a call has put into a field, in place of those of the constructor.
     *
     * @param searches keeps the search of each field, so that objects which many holders share are visited once
     */
    static void reassigned(@Nullable Object value, String owner, String field, Map<Name, StateWriter> searches) {
        Name name = fieldItself(owner, field);
        if (value instanceof Collection || value instanceof Map) {
            assignToField(value, name);
        }
        if (!(value instanceof TreeSet || value instanceof TreeMap)) { // These need no search.
            StateWriter search =
                    searches.computeIfAbsent(name, _ -> new StateWriter(new ClassTable(), new CallNumbers()) {
                        @Override
                        public void putComparator(Object collection, @Nullable Comparator<?> order) {
                            if (order != null) {
                                assignToField(collection, name);
                            }
                        }
                    });
            search.cutTo(0); // Discards the bytes of the previous search. The writer still knows the visited objects.
            ComparatorSearch.search(value, search, Comparator.class::isInstance);
        }
    }

    private static void assignToField(Object collection, Name field) {
        List<Name> fields = withField(fieldsOf(collection), field);
        if (!ViewAccess.setLabel(collection, fields)) {
            FIELDS.put(collection, fields);
        }
    }

    @SuppressWarnings("unchecked") // Only this class sets labels.
    private static List<Name> fieldsOf(Object collection) {
        Object label = ViewAccess.label(collection);
        return label != null ? (List<Name>) label : FIELDS.getOrDefault(collection, List.of());
    }

    /** Returns a list that also has the given field. Equal lists share one instance. */
    private static List<Name> withField(List<Name> fields, Name added) {
        if (fields.contains(added)) {
            return fields;
        }
        List<Name> more = new ArrayList<>(fields);
        more.add(added);
        return INTERNED.computeIfAbsent(more, List::copyOf);
    }

    private static boolean containsField(List<Name> fields, Name name) {
        return fields.contains(fieldItself(name.owner(), name.field()));
    }

    /** Returns the name that stands for a field itself, rather than for one of the comparators in it. */
    private static Name fieldItself(String owner, String field) {
        return new Name(owner, field, 0);
    }

    // ---- choosing the name under which a comparator is saved

    /**
     * Returns the whole name of a comparator. That is the name which was chosen before, if it applies to this encoding;
     * or else a newly chosen one; or else one that another durable object has given. Returns null if recovery could
     * resolve none of them, or if the comparator has to be saved as data.
     */
    static @Nullable Name chooseName(Object order, StateWriter to) {
        Token token = TOKENS.get(order);
        // A writer without an allowlist belongs to no durable object. It may name any comparator, and its choice does
        // not last.
        if (token == null || (to.types() != null && mustBeData(order, to.owners()))) {
            return null;
        }
        Origin earlier = token.chosen;
        if (earlier != null && applies(earlier, token, to)) {
            return earlier.name();
        }
        if (ConstructorValues.isData(order, to)) {
            return null; // Recovery may instantiate all its classes, so it needs no name.
        }
        List<Origin> applicable =
                token.origins.stream().filter(each -> applies(each, token, to)).toList();
        Origin origin = chooseAmong(order, applicable, to);
        if (token.chosen == null && to.types() != null) {
            token.chosen = origin;
        }
        if (origin == null) {
            origin = ofAnotherObject(token, to);
        }
        return origin == null ? null : origin.name();
    }

    /** Returns whether a comparator is a wrapper around a named one, in state that is not exclusive. */
    private static boolean mustBeData(Object order, StateOwners owners) {
        return !owners.isExclusive() && wrapsNamedComparator(order);
    }

    private static boolean wrapsNamedComparator(Object order) {
        Object core = ComparatorConstants.isReversing(order) ? ((Comparator<?>) order).reversed() : order;
        return !ConstructorValues.isNamed(core) && ConstructorValues.needsName(core);
    }

    /**
     * Returns whether recovery would resolve a name to this comparator. A name without a constant or an initializer is
     * looked up in the durable object, so the constructor of that object must have given it.
     */
    private static boolean applies(Origin origin, Token token, StateWriter to) {
        StateTypes types = to.types();
        return origin.isResolvable(to)
                && (types == null
                        || origin.hasInitializer()
                        || ComparatorConstants.isConstant(origin.name())
                        || types.mayHaveConstructed(origin.name(), token));
    }

    /**
     * Chooses the field that has the comparator directly, if there is exactly one. Otherwise prefers a constant, since
     * an edit of one of several fields would reorder the collections of the others. Failing that, takes the first
     * direct origin, or else the first reverse one.
     */
    private static @Nullable Origin chooseAmong(Object order, List<Origin> origins, StateWriter to) {
        List<Origin> direct =
                origins.stream().filter(each -> isDirect(each.name().index())).toList();
        Name constant = direct.size() == 1 ? null : ComparatorConstants.find(order, to.types());
        if (constant != null) {
            return new Origin(constant, /* hasInitializer= */ false);
        }
        List<Origin> candidates = direct.isEmpty() ? origins : direct;
        return candidates.isEmpty() ? null : candidates.get(0);
    }

    /**
     * Returns the name that another durable object has given to a comparator, if this object's comparator of that name
     * has the same wrappers. The names of the lambdas inside would mean the same, but only until the wrappers are
     * edited. For example, a part has moved here from another object of the same class, with the comparator of that
     * object.
     */
    private static @Nullable Origin ofAnotherObject(Token token, StateWriter to) {
        StateTypes types = to.types();
        String wrappers = token.wrappers;
        for (Origin each : token.origins) {
            if (types != null
                    && wrappers != null
                    && each.isResolvable(to)
                    && types.constructedToken(each.name()) instanceof Token own
                    && wrappers.equals(own.wrappers)) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns the constant that names a comparator outside the collection of its field, since an edit of that field
     * must not reorder other collections. Returns null if the name of the field applies.
     *
     * @param collection the sorted collection of the JDK whose comparator is written; null for any other holder
     */
    static @Nullable Name constantInstead(Object order, Name name, @Nullable Object collection, StateTypes types) {
        Token token = TOKENS.get(order);
        if (token == null || !containsField(token.collectionFields, name)) {
            return null; // No collection in the named field has this comparator.
        }
        if (collection != null && containsField(fieldsOf(collection), name)) {
            return null; // The collection belongs to the named field.
        }
        List<Name> constants = token.constants;
        if (constants == null) {
            constants =
                    Stream.ofNullable(ComparatorConstants.find(order, types)).toList();
            token.constants = constants;
        }
        return constants.isEmpty() ? null : constants.get(0);
    }

    // ---- checking recovered comparators

    /**
     * Returns whether a recovered collection would now be saved with the name of a constant, rather than of a field.
     * That is the case if exactly one field names its comparator, the collection is not in that field, and a constant
     * holds the comparator too.
     */
    static boolean isOutsideItsField(@Nullable Object order, Object collection, StateTypes types) {
        Token token = order == null ? null : TOKENS.get(order);
        if (order == null || token == null || mustBeData(order, types.owners())) {
            return false;
        }
        List<Name> fields = token.origins.stream()
                .filter(each -> isDirect(each.name().index()))
                .filter(each -> each.hasInitializer() || types.mayHaveConstructed(each.name(), token))
                .map(Origin::name)
                .toList();
        Origin chosen = token.chosen;
        if (fields.size() != 1) {
            return false; // With several fields, chooseAmong prefers the constant for all collections.
        }
        Name name = chosen == null ? fields.get(0) : chosen.name();
        return constantInstead(order, name, collection, types) != null;
    }

    /**
     * Returns whether a recovered comparator is composed of named ones, and matches the comparator of no field. {@link
     * SavedOrders} then warns if the saved elements are out of order. A wrapper that was saved as data is always
     * composed by recovery, so it counts only if it now wraps a whole comparator.
     */
    static boolean isReassembled(Comparator<?> order) {
        boolean isOfField =
                hasName(order, /* parity= */ 0) || hasName(Collections.reverseOrder(order), /* parity= */ 1);
        if (isOfField || !ConstructorValues.needsName(order)) {
            return false;
        }
        return wrapsNamedComparator(order)
                ? wrapsWhole(order)
                : !ComparatorConstants.isReversedByConstant(Collections.reverseOrder(order));
    }

    /** Returns whether a comparator is named as that of a field (parity 0), or as its reverse (parity 1). */
    private static boolean hasName(Object order, int parity) {
        Token token = TOKENS.get(order);
        return token != null
                && token.origins.stream().anyMatch(each -> each.name().index() % 2 == parity);
    }

    /** Returns whether a wrapper contains the whole comparator of a field other than its own. */
    private static boolean wrapsWhole(Object order) {
        List<Object> parts = ComparatorSearch.all(order);
        // A woven wrapper names the comparator in its own field. Such names are recognized by their owner, and ignored.
        List<String> wrapperClasses =
                parts.stream().map(each -> each.getClass().getName()).toList();
        return parts.stream()
                .flatMap(each -> Stream.ofNullable(TOKENS.get(each)))
                .flatMap(each -> each.origins.stream())
                .anyMatch(each -> !wrapperClasses.contains(each.name().owner()));
    }
}
