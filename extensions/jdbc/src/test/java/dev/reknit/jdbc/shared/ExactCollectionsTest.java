package dev.reknit.jdbc.shared;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Bookings.Kind;
import dev.reknit.RefusedCallException;
import dev.reknit.runtime.event.StoreCode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Without the lock, no method of a tracked collection of a shared object changes it, nor does any of its views. */
@Tag("integration")
class ExactCollectionsTest extends TwoBookingNodes {
    private static final List<Class<?>> TYPES = List.of(
            Collection.class,
            List.class,
            Queue.class,
            Deque.class,
            NavigableSet.class,
            CopyOnWriteArrayList.class,
            Map.class,
            NavigableMap.class,
            Map.Entry.class,
            Iterator.class,
            ListIterator.class);

    private Map<Class<?>, Object> arguments;

    @ParameterizedTest
    @ValueSource(ints = {1, 7})
    void everyMethod_leavesTheCollectionUnchanged(int element) throws IllegalAccessException {
        start(Kind.WOVEN);
        List<Object> all = here.collections();
        String before = all.toString();
        arguments = Map.ofEntries(
                entry(Object.class, element),
                entry(int.class, 0),
                entry(boolean.class, true),
                entry(Collection.class, List.of(element, entry(1, 1))),
                entry(Map.class, Map.of(element, 9)),
                entry(Comparator.class, Comparator.<Integer>reverseOrder()),
                entry(Predicate.class, (Predicate<Object>) any -> true),
                entry(Function.class, (Function<Object, Object>) any -> 9),
                entry(UnaryOperator.class, (UnaryOperator<Object>) any -> 9),
                entry(BiFunction.class, (BiFunction<Object, Object, Object>) (key, value) -> 9));

        for (Object each : all) {
            assertThat(refusals(each, each, 3)).as("%s", each.getClass()).isGreaterThan(3);
            if (each instanceof List<?> list) {
                assertThat(refusals(each, list.subList(0, 2), 1)).isGreaterThan(3);
            }
        }

        save();
        assertThat(there.collections()).hasToString(before);
        assertThat(one.events.withCode(StoreCode.SHARED_EDIT_DISCARDED)).isEmpty();
    }

    /** Calls each method of a view, and those of its results down to a depth. Returns how many were refused. */
    private int refusals(Object collection, Object view, int depth) throws IllegalAccessException {
        String before = collection.toString();
        int count = 0;
        for (Method method : methodsOf(view)) {
            try {
                Object result = method.invoke(
                        view,
                        Stream.of(method.getParameterTypes())
                                .map(arguments::get)
                                .toArray());
                boolean isTrackedView = !method.getName().matches("clone|spliterator")
                        && !(result instanceof ConcurrentHashMap.KeySetView);
                count += depth > 0 && isTrackedView ? refusals(collection, result, depth - 1) : 0;
            } catch (InvocationTargetException thrown) {
                count += thrown.getCause() instanceof RefusedCallException ? 1 : 0;
            }
            assertThat(collection).as("%s of %s", method, view.getClass()).hasToString(before);
        }
        return count;
    }

    /** In the order of their names, so that an iterator's {@code next} precedes its {@code remove} and {@code set}. */
    private List<Method> methodsOf(Object view) {
        return TYPES.stream()
                .filter(type -> type.isInstance(view))
                .flatMap(type -> Stream.of(type.getMethods()))
                .filter(each -> !Modifier.isStatic(each.getModifiers()) && each.getDeclaringClass() != Object.class)
                .filter(each -> arguments.keySet().containsAll(List.of(each.getParameterTypes())))
                .distinct()
                .sorted(Comparator.comparing(Method::getName).thenComparing(Method::toString))
                .toList();
    }
}
