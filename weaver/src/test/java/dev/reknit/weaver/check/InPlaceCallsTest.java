package dev.reknit.weaver.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.InPlaceCalls.Kind;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses.Use;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.BaseStream;
import java.util.stream.Collector;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Gatherer;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;
import org.junit.jupiter.api.Test;

/** Runs each method of {@code java.base} that the list accepts, to show that its function stays on the thread. */
@SuppressWarnings({"NullAway", "unchecked", "rawtypes"})
class InPlaceCallsTest {
    private final ClassIndex index = ClassIndex.of(getClass().getClassLoader());
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private int ranges;

    @Test
    void listedMethods_runTheirFunctionsInPlace() throws Exception {
        List<Method> all = methodsThatTakeAFunction();
        List<Method> listed =
                all.stream().filter(each -> kindOf(each) != Kind.UNKNOWN).toList();
        assertThat(all).hasSizeGreaterThan(700);
        assertThat(listed).hasSizeGreaterThan(250);

        List<Method> neverRun = new ArrayList<>();
        for (Method each : listed) {
            threads.clear();
            for (Object receiver : receivers(each)) {
                run(each, receiver);
            }
            assertThat(threads).as("%s", each).allMatch(Thread.currentThread()::equals);
            if (threads.isEmpty()) {
                neverRun.add(each);
            }
        }
        // An override in a class that this test cannot create has the contract of the listed method.
        assertThat(neverRun).allMatch(each -> receivers(each).isEmpty() && overridesAny(each, listed));
    }

    @Test
    void methodsThatUseOtherThreads_areUnknown() throws Exception {
        Set<Class<?>> owners = Set.of(
                Thread.class,
                CompletableFuture.class,
                CompletionStage.class,
                Executor.class,
                ExecutorService.class,
                ForkJoinPool.class);

        assertThat(methodsThatTakeAFunction())
                .filteredOn(each -> owners.contains(each.getDeclaringClass())
                        || each.getName().matches("parallel.*|mapConcurrent")
                        || (each.getDeclaringClass() == ConcurrentHashMap.class
                                && each.getParameterTypes()[0] == long.class))
                .hasSizeGreaterThan(100)
                .allMatch(each -> kindOf(each) == Kind.UNKNOWN);
    }

    private Kind kindOf(Method method) {
        return InPlaceCalls.kindOf(
                new Use(
                        false,
                        Type.getInternalName(method.getDeclaringClass()),
                        method.getName(),
                        Type.getMethodDescriptor(method)),
                index);
    }

    private static boolean overridesAny(Method method, List<Method> others) {
        return others.stream()
                .anyMatch(each -> each.getDeclaringClass() != method.getDeclaringClass()
                        && each.getDeclaringClass().isAssignableFrom(method.getDeclaringClass())
                        && each.getName().equals(method.getName()));
    }

    private static List<Method> methodsThatTakeAFunction() throws Exception {
        Path root = FileSystems.getFileSystem(URI.create("jrt:/")).getPath("/modules/java.base");
        List<Method> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).toList()) {
                String name = root.relativize(file).toString().replace('/', '.').replaceFirst("\\.class$", "");
                if (name.contains(".")
                        && Object.class.getModule().isExported(name.substring(0, name.lastIndexOf('.')))) {
                    Class<?> type = Class.forName(name, false, null);
                    Stream.of(type.getDeclaredMethods())
                            .filter(each -> Modifier.isPublic(type.getModifiers() & each.getModifiers()))
                            .filter(each -> Stream.of(each.getParameterTypes()).anyMatch(InPlaceCallsTest::isFunction))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    private static boolean isFunction(Class<?> type) {
        return type.isAnnotationPresent(FunctionalInterface.class) || type == Collector.class || type == Gatherer.class;
    }

    /** Returns objects with and without elements, since some functions run only for one of the two. */
    private List<Object> receivers(Method method) {
        Class<?> type = method.getDeclaringClass();
        if (Modifier.isStatic(method.getModifiers())) {
            return List.of("no receiver");
        } else if (isFunction(type)) {
            return List.of(function(type, true), function(type, false));
        }
        List<Object> found = Stream.of(
                        Stream.of(1, 2),
                        IntStream.of(1, 2),
                        LongStream.of(1, 2),
                        DoubleStream.of(1, 2),
                        new ArrayList<>(List.of(1, 2)),
                        List.of(1, 2).iterator(),
                        IntStream.of(1).iterator(),
                        new HashMap<>(Map.of(1, 2)),
                        new HashMap<>(),
                        Optional.of(1),
                        Optional.empty(),
                        OptionalInt.of(1),
                        OptionalInt.empty(),
                        OptionalLong.of(1),
                        OptionalLong.empty(),
                        OptionalDouble.of(1),
                        OptionalDouble.empty(),
                        new AtomicReference<>(1),
                        new AtomicInteger(),
                        new AtomicLong(),
                        Pattern.compile("a").matcher("a"),
                        "a",
                        ScopedValue.where(ScopedValue.newInstance(), 1))
                .filter(type::isInstance)
                .collect(Collectors.toList());
        try {
            Object filled = type.getConstructor().newInstance();
            if (filled instanceof Map map) {
                map.put(1, 2);
                found.addAll(List.of(filled, type.getConstructor().newInstance()));
            } else if (filled instanceof Collection elements && elements.addAll(List.of(1, 2))) {
                found.add(filled);
            }
        } catch (ReflectiveOperationException | RuntimeException needsOtherArguments) {
            // The class is left to the test of the method that it overrides.
        }
        return found;
    }

    /** Calls a method, and uses its result. A function's dummy result may make either step throw after it has run. */
    private void run(Method method, Object receiver) throws IllegalAccessException {
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(each -> argument(each, method))
                .toArray();
        if (method.getDeclaringClass() == Objects.class) {
            arguments[0] = null;
        }
        try {
            use(method.invoke(receiver, arguments), method);
        } catch (InvocationTargetException | RuntimeException ofDummyResult) {
            // The test needs only the thread.
        }
    }

    private void use(Object result, Method method) throws InvocationTargetException, IllegalAccessException {
        switch (result) {
            case BaseStream<?, ?> stream -> {
                try (stream) {
                    Iterator<?> elements = stream.iterator();
                    for (int i = 0; i < 2 && elements.hasNext(); i++) {
                        elements.next();
                    }
                }
            }
            case Collector collector ->
                assertThat(Stream.of(1, 1).collect(collector)).isNotSameAs(this);
            case Gatherer gatherer ->
                assertThat(Stream.of(1, 1).gather(gatherer).toList()).isNotNull();
            case null, default -> {
                if (kindOf(method) == Kind.WRAPS && isFunction(method.getReturnType())) {
                    Method call = Stream.of(method.getReturnType().getMethods())
                            .filter(each -> Modifier.isAbstract(each.getModifiers())
                                    && !each.getName().equals("equals"))
                            .findFirst()
                            .orElseThrow();
                    call.invoke(
                            result,
                            Collections.nCopies(call.getParameterCount(), 1).toArray());
                }
            }
        }
    }

    private Object argument(Class<?> type, Method method) {
        if (type == Collector.class) {
            return Collectors.groupingBy((Function) function(Function.class, true));
        } else if (type == Gatherer.class) {
            return Gatherers.fold((Supplier) function(Supplier.class, true), (one, other) -> one);
        } else if (isFunction(type)) {
            return function(type, true);
        } else if (type.isArray()) {
            return type == Object[].class ? new Object[] {1, 2} : Array.newInstance(type.getComponentType(), 2);
        } else if (type == int.class) {
            // Two such parameters are a range.
            return method.getName().equals("sort") ? 2 * (ranges++ % 2) : 1;
        }
        return Iterable.class.isAssignableFrom(type) ? new ArrayList<>(List.of(1, 2)) : dummy(type, true);
    }

    /** Returns a function that records its thread. Comparators tie, so that a chain reaches its last one. */
    private Object function(Class<?> type, boolean result) {
        return Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {type}, (proxy, called, given) -> {
            if (called.isDefault()) {
                return InvocationHandler.invokeDefault(proxy, called, given);
            }
            threads.add(Thread.currentThread());
            return called.getName().equals("compare") ? 0 : dummy(called.getReturnType(), result);
        });
    }

    private static Object dummy(Class<?> type, boolean flag) {
        return Map.<Class<?>, Object>of(boolean.class, flag, long.class, 1L, double.class, 1.0)
                .getOrDefault(type, 1);
    }
}
