package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Finds the views of the JDK's collections, and the views of those, by reflection, and writes through each. */
@Tag("integration")
class CollectionViewsTest {
    private static final String COLLECTIONS = "ArrayList LinkedList ArrayDeque PriorityQueue Vector Stack HashSet"
            + " LinkedHashSet TreeSet HashMap LinkedHashMap TreeMap Hashtable IdentityHashMap"
            + " concurrent.ConcurrentHashMap concurrent.ConcurrentSkipListMap concurrent.ConcurrentSkipListSet"
            + " concurrent.ConcurrentLinkedQueue concurrent.ConcurrentLinkedDeque concurrent.CopyOnWriteArrayList"
            + " concurrent.CopyOnWriteArraySet concurrent.LinkedBlockingQueue concurrent.LinkedBlockingDeque"
            + " concurrent.PriorityBlockingQueue";

    @ParameterizedTest
    @EnumSource(Way.class)
    void writeThroughAView_isRolledBack(Way way, @TempDir Path folder) throws Exception {
        List<String> sources = new ArrayList<>();
        StringBuilder calls = new StringBuilder();
        for (String each : COLLECTIONS.split(" ", -1)) {
            Class<?> type = Class.forName("java.util." + each);
            sources.add(holderOf(type));
            calls.append("Of%s.run();".formatted(type.getSimpleName()));
        }
        sources.add("package com.acme; public class Main { public static void main(String[] none) { %s } }"
                .formatted(calls));

        List<String> lines = new Project(way, folder)
                .unverified()
                .module(sources.toArray(String[]::new))
                .run("com.acme.Main");

        assertThat(lines)
                .filteredOn(each -> !each.matches("(restored|unsupported) .*"))
                .isEmpty();
        assertThat(lines).filteredOn(each -> each.startsWith("restored")).hasSizeGreaterThan(400);
    }

    private static String holderOf(Class<?> type) {
        Set<String> writes = new TreeSet<>();
        addWrites("data", type, 2, writes);
        StringBuilder methods = new StringBuilder();
        StringBuilder calls = new StringBuilder();
        int serial = 0;
        for (String each : writes) {
            methods.append(
                    "@Checkpointed void write%d() { %s throw new ArithmeticException(); }\n".formatted(serial, each));
            calls.append("check(it -> it.write%d(), \"%s\");\n".formatted(serial++, each));
        }
        boolean isMap = Map.class.isAssignableFrom(type);
        return """
            package com.acme;
            public class Of%1$s {
                private final %1$s<%2$s> data = new %1$s<>();
                %3$s
                static void run() { %4$s }
                Of%1$s() { for (int each = 0; each < 6; each++) data.%5$s; }
                static void check(java.util.function.Consumer<Of%1$s> write, String code) {
                    Of%1$s it = new Of%1$s();
                    String before = it.contents();
                    String outcome = "returned";
                    try { write.accept(it); }
                    catch (ArithmeticException failure) { outcome = failure.getSuppressed().length == 0 ? "restored" : "reported"; }
                    catch (UnsupportedOperationException | IllegalArgumentException | IndexOutOfBoundsException
                            | NoSuchElementException failure) { outcome = "unsupported"; }
                    System.out.println((before.equals(it.contents()) ? outcome : "changed") + " %1$s " + code);
                }
                String contents() { return %6$s.toString(); }
            }
            """.formatted(
                        type.getSimpleName(),
                        isMap ? "Integer, Integer" : "Integer",
                        methods,
                        calls,
                        isMap ? "put(each, each)" : "add(each)",
                        type == IdentityHashMap.class ? "new TreeMap<>(data)" : "data");
    }

    private static void addWrites(String view, Class<?> type, int depth, Set<String> writes) {
        if (Iterator.class.isAssignableFrom(type)) {
            writes.add("var cursor = %s; cursor.next(); cursor.remove();".formatted(view));
        } else if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
            writes.add(view + ".clear();");
            if (view.matches(".*[eE]ntrySet\\(\\)")) {
                writes.add("for (var each : %s) each.setValue(9);".formatted(view));
            }
            for (Method each : depth == 0 ? new Method[0] : type.getMethods()) {
                String arguments = argumentsOf(each);
                if (!Modifier.isStatic(each.getModifiers()) && !each.isBridge() && !arguments.contains("?")) {
                    addWrites(view + "." + each.getName() + arguments, each.getReturnType(), depth - 1, writes);
                }
            }
        }
    }

    /** Returns ascending bounds, with a question mark for each parameter that is no bound. */
    private static String argumentsOf(Method method) {
        Iterator<String> bounds = List.of("1", "3").iterator();
        return Stream.of(method.getParameterTypes())
                .map(each -> each == boolean.class
                        ? "true"
                        : (each == int.class || each == Object.class) && bounds.hasNext() ? bounds.next() : "?")
                .collect(Collectors.joining(", ", "(", ")"));
    }
}
