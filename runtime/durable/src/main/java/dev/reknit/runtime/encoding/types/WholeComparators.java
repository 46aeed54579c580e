package dev.reknit.runtime.encoding.types;

import com.github.benmanes.caffeine.cache.Caffeine;
import dev.reknit.runtime.encoding.ClassTable;
import dev.reknit.runtime.encoding.ConstructorValues;
import dev.reknit.runtime.encoding.ConstructorValues.Name;
import dev.reknit.runtime.encoding.ConstructorValues.Origin;
import dev.reknit.runtime.encoding.StateTypes;
import dev.reknit.runtime.encoding.StateWriter;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Names the outermost comparators that a constructor assigns, with their wrappers. Such a name keeps its meaning when the
 * comparator is edited, unlike the name of a lambda inside a wrapper. Thread-safe.
 */
public final class WholeComparators {
    /** The first index. Each comparator of a field has an even index, and its reverse the next one. */
    public static final int FIRST = 1 << 17;

    private static final Map<Object, Names> NAMES = Caffeine.newBuilder()
            .weakKeys()
            .executor(Runnable::run)
            .<Object, Names>build()
            .asMap();

    private static final class Names {
        final CopyOnWriteArrayList<Origin> origins = new CopyOnWriteArrayList<>();

        /** The name that was written first. It stays, so that an unchanged object keeps its bytes. */
        volatile @Nullable Origin chosen;
    }

    private WholeComparators() {}

    /** Returns the outermost comparators in a value, and their reverses, by index. */
    public static Map<Integer, Object> indexed(@Nullable Object value) {
        Map<Integer, Object> found = new HashMap<>();
        ConstructorValues.search(
                value,
                new StateWriter(new ClassTable(), new CallNumbers()) {
                    @Override
                    public void putReference(@Nullable Object each) {
                        if (each instanceof Comparator<?> order) {
                            found.put(FIRST + found.size(), order);
                            found.put(FIRST + found.size(), Collections.reverseOrder(order));
                        } else {
                            super.putReference(each);
                        }
                    }
                },
                any -> false);
        return found;
    }

    /** Names those comparators in the value of a field that cannot be saved as data. */
    public static void assigned(@Nullable Object value, String owner, String field, boolean hasInitializer) {
        indexed(value).forEach((index, order) -> {
            // Reversing creates a new wrapper, or else returns the wrapped comparator, which others may hold.
            if ((index % 2 == 0 || !ComparatorConstants.isReversing(order)) && ConstructorValues.needsName(order)) {
                add(order, new Origin(new Name(owner, field, index), hasInitializer));
            }
        });
    }

    /** Names a wrapper that was read from a constant. Its lambda has no name, since no constructor has assigned it. */
    public static void recovered(Object order, StateTypes types) {
        Name constant = isNamed(order) ? null : ComparatorConstants.find(order, types);
        if (constant != null) {
            add(order, new Origin(constant, false));
        }
    }

    private static void add(Object order, Origin origin) {
        NAMES.computeIfAbsent(order, any -> new Names()).origins.addIfAbsent(origin);
    }

    public static boolean isNamed(Object order) {
        return NAMES.containsKey(order);
    }

    /**
     * Returns whether a comparator is put together from named ones, and orders as no field's comparator does.
     * A wrapper that was saved as data is always put together, so it counts only if it now wraps a whole comparator.
     */
    static boolean isReassembled(Comparator<?> order) {
        return !hasName(order, 0)
                && !hasName(Collections.reverseOrder(order), 1)
                && ConstructorValues.needsName(order)
                && (wasData(order)
                        ? wrapsWhole(order)
                        : !ComparatorConstants.isReversedByConstant(Collections.reverseOrder(order)));
    }

    /** Returns whether a wrapper contains the whole comparator of a field other than its own. */
    private static boolean wrapsWhole(Object order) {
        List<Object> parts = ConstructorValues.all(order);
        List<String> own = parts.stream().map(each -> each.getClass().getName()).toList();
        return parts.stream()
                .flatMap(each -> Stream.ofNullable(NAMES.get(each)))
                .flatMap(each -> each.origins.stream())
                .anyMatch(each -> !own.contains(each.name().owner()));
    }

    private static boolean hasName(Object order, int parity) {
        Names names = NAMES.get(order);
        return names != null
                && names.origins.stream().anyMatch(each -> each.name().index() % 2 == parity);
    }

    /** Returns the name of a comparator; null if it has none that recovery can resolve. */
    public static @Nullable Name name(Object order, StateWriter to) {
        Names names = NAMES.get(order);
        if (names == null || (to.types() != null && !to.owners().isExclusive() && wasData(order))) {
            return null;
        }
        Origin origin = names.chosen;
        if (origin == null || !origin.isResolvable(to)) {
            if (ConstructorValues.isData(order, to)) {
                return null;
            }
            origin = choose(
                    order,
                    names.origins.stream().filter(each -> each.isResolvable(to)).toList(),
                    to);
            if (names.chosen == null && to.types() != null) {
                names.chosen = origin;
            }
        }
        return origin == null ? null : origin.name();
    }

    /** Returns whether earlier releases save a comparator as data around a named one. They cannot read its own name. */
    private static boolean wasData(Object order) {
        Object core = ComparatorConstants.isReversing(order) ? ((Comparator<?>) order).reversed() : order;
        return !ConstructorValues.isNamed(core) && ConstructorValues.needsName(core);
    }

    /** Prefers a constant to one of several fields, since an edit of that field would reorder the other collections. */
    private static @Nullable Origin choose(Object order, List<Origin> origins, StateWriter to) {
        List<Origin> direct =
                origins.stream().filter(each -> each.name().index() % 2 == 0).toList();
        Name constant = direct.size() == 1 ? null : ComparatorConstants.find(order, to.types());
        return constant != null
                ? new Origin(constant, false)
                : (direct.isEmpty() ? origins : direct).stream().findFirst().orElse(null);
    }
}
