package dev.reknit.runtime.state.collections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Atomic;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.HeldLocks;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.DayOfWeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Enumeration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Spliterator;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap.KeySetView;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls each public method of each tracked collection, and of the views that it has returned before an atomic call. */
class ReadBarriersTest {
    private static final CheckpointGate GATE = CheckpointGate.create(MethodHandles.lookup(), "call", "()V");
    private static final DayOfWeek KEY = DayOfWeek.TUESDAY;
    private static final List<DayOfWeek> ALL = List.of(DayOfWeek.MONDAY, KEY, DayOfWeek.FRIDAY);

    /** The methods whose results do not depend on the contents. */
    private static final Set<String> CONSTANT = Set.of("""
            comparator getComparator characteristics hasCharacteristics getKey nextIndex previousIndex ensureCapacity
            trimToSize getClass wait notify notifyAll""".split("\\s"));

    private final Set<String> unreported = new TreeSet<>();

    @Atomic
    static void call() {}

    static Stream<Supplier<Marked>> collections() {
        return Stream.of(
                () -> new TrackedArrayList<>(ALL),
                () -> new TrackedLinkedList<>(ALL),
                () -> new TrackedCopyOnWriteArrayList<>(ALL),
                () -> new TrackedCopyOnWriteArraySet<>(ALL),
                () -> new TrackedArrayDeque<>(ALL),
                () -> new TrackedConcurrentLinkedQueue<>(ALL),
                () -> new TrackedPriorityQueue<>(ALL),
                () -> new TrackedHashSet<>(ALL),
                () -> new TrackedLinkedHashSet<>(ALL),
                () -> new TrackedTreeSet<>(ALL),
                () -> filled(new TrackedHashMap<>()),
                () -> filled(new TrackedLinkedHashMap<>()),
                () -> filled(new TrackedTreeMap<>()),
                () -> filled(new TrackedEnumMap<>(DayOfWeek.class)),
                () -> filled(new TrackedConcurrentHashMap<>()),
                TrackedBitSet::new);
    }

    private static Marked filled(Map<DayOfWeek, DayOfWeek> map) {
        ALL.forEach(each -> map.put(each, each));
        return (Marked) map;
    }

    @ParameterizedTest
    @MethodSource("collections")
    void everyMethod_passesABarrier(Supplier<Marked> collection) throws ReflectiveOperationException {
        check(collection, List.of(), new ArrayList<>());

        assertThat(unreported).isEmpty();
    }

    /** Checks the view at the end of a path of methods, and each new class of view that it returns. */
    private void check(Supplier<Marked> collection, List<Method> path, List<Class<?>> seen)
            throws ReflectiveOperationException {
        for (Method method : methodsOf(follow(collection.get(), path).getClass())) {
            Marked root = collection.get();
            root.reknit$mark(1);
            Object subject = follow(root, path);
            Barriers barriers = new Barriers(root);
            Object result = barriers.during(subject, method);
            if (!isView(result)) {
                boolean isSnapshot = root instanceof TrackedCopyOnWriteArraySet && subject != root;
                if (!barriers.arePassed && !isSnapshot && !isRejection(result) && !isConstant(subject, method)) {
                    unreported.add(subject.getClass().getName() + "." + method.getName());
                }
            } else if (isOwn(result) && !(result instanceof Marked) && !seen.contains(result.getClass())) {
                seen.add(result.getClass());
                check(
                        collection,
                        Stream.concat(path.stream(), Stream.of(method)).toList(),
                        seen);
            }
        }
    }

    private static boolean isView(Object result) {
        return Stream.of(Collection.class, Map.class, Iterator.class, Spliterator.class, BaseStream.class)
                        .anyMatch(each -> each.isInstance(result))
                || result instanceof Enumeration
                || (result instanceof Map.Entry && isOwn(result));
    }

    private static boolean isOwn(Object result) {
        return !(result instanceof KeySetView) && result.getClass().getName().startsWith("dev.reknit.");
    }

    private static boolean isRejection(Object result) {
        return result instanceof UnsupportedOperationException
                || result instanceof IllegalStateException
                || result instanceof ClassCastException;
    }

    private static boolean isConstant(Object subject, Method method) throws NoSuchMethodException {
        Method declared = subject.getClass().getMethod(method.getName(), method.getParameterTypes());
        return declared.getDeclaringClass() == Object.class
                || (subject instanceof Spliterator<?> split
                        && !split.hasCharacteristics(Spliterator.SIZED)
                        && method.getName().equals("getExactSizeIfKnown"))
                || (subject instanceof Record && method.getName().matches("equals|hashCode|toString"))
                || (subject instanceof BitSet && method.getName().equals("size")); // The capacity.
    }

    /** Returns the instance methods that the public types of the JDK declare for a class. */
    private static List<Method> methodsOf(Class<?> type) {
        List<Method> methods = new ArrayList<>();
        if (type.getName().startsWith("java.") && Modifier.isPublic(type.getModifiers())) {
            methods.addAll(Arrays.asList(type.getMethods()));
        } else {
            methods.addAll(methodsOf(type.getSuperclass()));
            Stream.of(type.getInterfaces())
                    .filter(each -> each.getName().startsWith("java."))
                    .forEach(each -> methods.addAll(methodsOf(each)));
        }
        methods.removeIf(each -> Modifier.isStatic(each.getModifiers()) || CONSTANT.contains(each.getName()));
        return methods;
    }

    private static Object follow(Object root, List<Method> path) throws ReflectiveOperationException {
        Object view = root;
        for (Method each : path) {
            view = each.invoke(view, arguments(each, view));
        }
        return view;
    }

    private static Object[] arguments(Method method, Object subject) {
        Object[] all = Stream.of(method.getParameterTypes())
                .map(ReadBarriersTest::value)
                .toArray();
        if (method.getName().equals("subList")) {
            all[1] = 2;
        } else if (method.getName().equals("equals")) {
            all[0] = subject instanceof Map ? Map.of(KEY, KEY) : subject instanceof Set ? Set.of(KEY) : List.of(KEY);
        } else if (method.getName().equals("remove")
                && subject.getClass().getName().contains("Entries")) {
            Arrays.fill(all, Map.entry(KEY, KEY));
        } else if (method.getName().matches("contains(All)?") && subject.getClass() == ChainEntries.class) {
            all[0] = all[0] instanceof List ? List.of(Map.entry(KEY, KEY)) : Map.entry(KEY, KEY);
        }
        return all;
    }

    private static Object value(Class<?> type) {
        if (type == boolean.class) {
            return true;
        } else if (type == long.class) {
            return Long.MAX_VALUE; // Keeps a bulk operation on this thread.
        } else if (type.isPrimitive()) {
            return 0;
        } else if (type.isArray()) {
            return Array.newInstance(Object.class, 0);
        } else if (type == IntFunction.class) {
            return (IntFunction<Object[]>) Object[]::new;
        }
        return Stream.of(KEY, List.of(KEY), Map.of(KEY, KEY), new BitSet())
                .filter(type::isInstance)
                .findFirst()
                .map(Object.class::cast)
                .orElseGet(() -> Proxy.newProxyInstance(
                        ReadBarriersTest.class.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) ->
                                method.getReturnType() == double.class ? (Object) 0.0 : value(method.getReturnType())));
    }

    /** Notes whether an atomic call has reported a collection. */
    private static final class Barriers extends ReadLog {
        @Override
        protected boolean hasLeft(Marked part) {
            return false;
        }

        private final Marked collection;
        private boolean arePassed;

        Barriers(Marked collection) {
            this.collection = collection;
        }

        /** Returns the result or the exception of a method. */
        Object during(Object subject, Method method) throws IllegalAccessException {
            HeldLocks unit = new HeldLocks() {
                @Override
                protected void commit(UndoLog log) {}

                @Override
                protected void rollBack() {}
            };
            Scope scope = GATE.open(null, null, unit);
            unit.reads(this);
            try {
                return method.invoke(subject, arguments(method, subject));
            } catch (InvocationTargetException failure) {
                return failure.getCause();
            } finally {
                unit.reads(null);
                scope.failed(new ArithmeticException());
            }
        }

        @Override
        protected void read(Marked object) {
            arePassed |= object == collection;
        }

        @Override
        protected void write(Marked object) {
            arePassed |= object == collection;
        }

        @Override
        protected void expose(Marked holder, Object part) {}

        @Override
        protected void use(Object part) {}

        @Override
        protected boolean hasRead(InstanceLock lock) {
            return false;
        }

        @Override
        protected void locked(InstanceLock lock) {}

        @Override
        public boolean givesWay() {
            return false;
        }
    }
}
