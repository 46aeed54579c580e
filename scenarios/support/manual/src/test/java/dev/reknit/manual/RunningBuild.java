package dev.reknit.manual;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A {@link Build} with an environment of its own, which stands for one process. */
final class RunningBuild implements AutoCloseable {
    private final Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final URLClassLoader loader;

    /** The codes of the events so far. */
    final Set<String> codes = ConcurrentHashMap.newKeySet();

    RunningBuild(Build build, Map<String, String> settings) throws IOException {
        settings.forEach((name, value) -> environment.configuration().set("reknit.store.default." + name, value));
        environment.add(event -> codes.add(event.eventCode().name()));
        loader = build.loader();
    }

    RunningBuild(Build build, Path store) throws IOException {
        this(build, Map.of("folder", store.toString()));
    }

    /** Builds version 1 or 2 of a source, in which {@code [[a|b]]} is {@code a} first, and then {@code b}. */
    static Build version(Path folder, String source, int number) throws IOException {
        return Build.of(
                folder,
                "import java.util.concurrent.*; import dev.reknit.runtime.durable.*;"
                        + source.replaceAll("(?s)\\[\\[(.*?)\\|(.*?)]]", "$" + number));
    }

    /** Returns the report of a check, whether it passes or not. */
    static String report(Supplier<String> check) {
        try {
            return check.get();
        } catch (AssertionError failed) {
            return failed.getMessage();
        }
    }

    static List<String> failures(String report) {
        return report.lines()
                .filter(each -> each.startsWith("FAIL"))
                .map(each -> each.split(" +", -1)[1])
                .toList();
    }

    Class<?>[] classes(String... names) throws ClassNotFoundException {
        Class<?>[] classes = new Class<?>[names.length];
        for (int i = 0; i < names.length; i++) {
            classes[i] = loader.loadClass(names[i]);
        }
        return classes;
    }

    /** Calls a static method without parameters. */
    Object call(String type, String name) throws Exception {
        try (Environment.Binding ignored = environment.bind()) {
            Method method = loader.loadClass(type).getDeclaredMethod(name);
            method.setAccessible(true);
            return method.invoke(null);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause() instanceof Exception cause ? cause : thrown;
        }
    }

    @Override
    public void close() throws IOException {
        try (loader;
                Environment.Binding ignored = environment.bind()) {
            Stores.of(environment).close();
        }
    }
}
