package com.acme.async;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.InPlaceCalls;
import dev.reknit.weaver.check.InPlaceCalls.Kind;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses.Use;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No method of a reactive library counts as running a function in place, unless it implements one of the JDK. */
@Tag("integration")
class ReactiveHandoffsTest {
    private final ClassIndex index = ClassIndex.of(getClass().getClassLoader());

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reactor.core.publisher.Flux",
                "io.reactivex.rxjava3.core.Flowable",
                "io.smallrye.mutiny.Uni",
                "io.vertx.core.Vertx",
                "io.lettuce.core.RedisFuture",
                "kotlinx.coroutines.flow.Flow"
            })
    void methodThatTakesAFunction_isNotInPlace(String ofLibrary) throws Exception {
        List<Method> methods = new ArrayList<>();
        URI location = Class.forName(ofLibrary)
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI();
        try (JarFile jar = new JarFile(Path.of(location).toFile())) {
            jar.stream()
                    .map(JarEntry::getName)
                    .filter(each -> each.endsWith(".class") && !each.contains("-"))
                    .forEach(each -> addMethods(each.replace('/', '.').replaceFirst("\\.class$", ""), methods));
        }

        assertThat(methods).hasSizeGreaterThan(50);
        assertThat(methods)
                .filteredOn(this::isInPlace)
                .allMatch(each -> Stream.of(Iterable.class, Iterator.class, Map.class)
                        .anyMatch(ofJdk -> ofJdk.isAssignableFrom(each.getDeclaringClass())));
    }

    private void addMethods(String name, List<Method> to) {
        try {
            Class<?> type = Class.forName(name, false, getClass().getClassLoader());
            Stream.of(type.getDeclaredMethods())
                    .filter(each -> Modifier.isPublic(type.getModifiers() & each.getModifiers()))
                    .filter(each -> Stream.of(each.getParameterTypes()).anyMatch(ReactiveHandoffsTest::isFunction))
                    .forEach(to::add);
        } catch (ClassNotFoundException | LinkageError optionalDependency) {
            // No program on this class path can call the class.
        }
    }

    private static boolean isFunction(Class<?> type) {
        return type.isInterface()
                && Stream.of(type.getMethods())
                                .filter(each -> Modifier.isAbstract(each.getModifiers()))
                                .count()
                        == 1;
    }

    private boolean isInPlace(Method method) {
        String descriptor = MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .toMethodDescriptorString();
        Kind kind = InPlaceCalls.kindOf(
                new Use(false, method.getDeclaringClass().getName().replace('.', '/'), method.getName(), descriptor),
                index);
        return kind == Kind.RUNS || kind == Kind.WRAPS;
    }
}
