package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.Tracked;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A tracked class has method references to a dependency that is missing when the class is woven. */
class OptionalDependencyTest {
    private static final ClassLoader PARENT = OptionalDependencyTest.class.getClassLoader();

    private static final String SINK = """
            package optional;
            public class Sink {
                public final java.util.List<String> lines = new java.util.ArrayList<>();
                public void add(String line) { lines.add(line); }
                public Sink drain(java.util.List<String> into) { into.addAll(lines); return this; }
                public static void drainAll(Sink[] sinks, java.util.List<String> into) { sinks[0].drain(into); }
            }""";

    /** This class is present, but cannot be loaded without its superclass. */
    private static final String OWN_SINK = """
            package shop;
            public class OwnSink extends optional.Sink {
                public void addOwn(String line) { add("own " + line); }
            }""";

    private static final String ORDERS = """
            package shop;
            import java.util.*;
            import java.util.function.*;
            import optional.Sink;
            public class Orders implements Function<Boolean, String> {
                private final List<String> names = new ArrayList<>();

                public String apply(Boolean exports) {
                    order("kept", exports, false);
                    try {
                        order("lost", exports, true);
                    } catch (IllegalStateException expected) {
                        return names.toString();
                    }
                    throw new AssertionError();
                }

                @dev.reknit.Checkpointed
                void order(String name, boolean exports, boolean fails) {
                    names.add(name);
                    if (exports) {
                        Supplier<OwnSink> create = OwnSink::new;
                        OwnSink sink = create.get();
                        List.of(name).forEach(sink::addOwn);
                        List.of(name).forEach(sink::add);
                        BiFunction<OwnSink, List<String>, Object> unbound = Sink::drain;
                        unbound.apply(sink, names);
                        BiConsumer<Sink[], List<String>> array = Sink::drainAll;
                        array.accept(new Sink[] {sink}, names);
                    }
                    if (fails) {
                        throw new IllegalStateException();
                    }
                }
            }""";

    private final Build build = Build.of(SINK, OWN_SINK, ORDERS);
    private final Map<String, byte[]> classes = new HashMap<>();

    OptionalDependencyTest() {
        classes.put("shop/OwnSink", build.classFile("shop/OwnSink"));
        classes.put("shop/Orders", build.classFile("shop/Orders"));
        Map<String, byte[]> unwoven = Map.copyOf(classes);
        ClassIndex parent = ClassIndex.of(PARENT);
        ClassIndex index = new ClassIndex(name -> unwoven.containsKey(name) ? unwoven.get(name) : parent.read(name));
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));
        classes.put(
                "shop/Orders", weaver.weave(unwoven.get("shop/Orders"), index).classFile());
    }

    @Test
    void withoutTheDependency_theClassIsReflectedAndRolledBack() throws ReflectiveOperationException {
        Function<Boolean, String> orders = create();

        assertThat(orders).isInstanceOf(Tracked.class);
        assertThat(orders.getClass().getDeclaredMethods())
                .extracting(Method::getName)
                .contains(Names.REFERENCE + 0);
        assertThat(orders.apply(false)).isEqualTo("[kept]");
    }

    @Test
    void withTheDependency_theReferencesWorkAndAreRolledBack() throws ReflectiveOperationException {
        classes.put("optional/Sink", build.classFile("optional/Sink"));

        assertThat(create().apply(true)).isEqualTo("[kept, own kept, kept, own kept, kept]");
    }

    @SuppressWarnings("unchecked")
    private Function<Boolean, String> create() throws ReflectiveOperationException {
        ClassLoader loader = new ClassLoader(PARENT) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                byte[] classFile = classes.get(name.replace('.', '/'));
                if (classFile == null) {
                    throw new ClassNotFoundException(name);
                }
                return defineClass(name, classFile, 0, classFile.length);
            }
        };
        return (Function<Boolean, String>)
                loader.loadClass("shop.Orders").getConstructor().newInstance();
    }
}
