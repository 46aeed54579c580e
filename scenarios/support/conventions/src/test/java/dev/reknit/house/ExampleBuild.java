package dev.reknit.house;

import dev.reknit.house.Examples.Program;
import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.ReknitPlugin;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.ToolProvider;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.build.Plugin.Engine.ErrorHandler.Enforcing;
import net.bytebuddy.dynamic.ClassFileLocator;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Builds and runs examples with this build of Reknit, in a folder. Each step returns its failures, by class name. */
record ExampleBuild(Path folder) {
    Path classes() {
        return folder.resolve("classes");
    }

    Path woven() {
        return folder.resolve("woven");
    }

    Map<String, String> compile(Stream<JavaFileObject> sources, String... more) throws IOException {
        List<String> options = new ArrayList<>(List.of("-proc:none", "-parameters", "--release", "25"));
        options.addAll(List.of("-d", Files.createDirectories(classes()).toString(), "-XDshould-stop.ifError=FLOW"));
        options.addAll(List.of(more));
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        ToolProvider.getSystemJavaCompiler()
                .getTask(new StringWriter(), null, found, options, null, sources.toList())
                .call();
        Map<String, String> failures = new TreeMap<>();
        for (Diagnostic<? extends JavaFileObject> each : found.getDiagnostics()) {
            if (each.getKind() == Diagnostic.Kind.ERROR) {
                String type = each.getSource() == null ? "" : each.getSource().getName();
                failures.merge(type, each + "\n", String::concat);
            }
        }
        return failures;
    }

    Map<String, String> weave() throws IOException {
        Map<String, String> failures = new TreeMap<>();
        // The weaver accepts a retried transaction only if it finds the starter, which the examples do not call.
        Path starter = House.root().resolve("extensions/spring-boot/target/classes");
        new Plugin.Engine.Default()
                .with(new ClassFileLocator.ForFolder(starter.toFile()))
                .with(ClassFileLocator.ForClassLoader.of(getClass().getClassLoader()))
                .withErrorHandlers(Enforcing.ALL_TYPES_RESOLVED, Enforcing.NO_LIVE_INITIALIZERS)
                .apply(
                        classes().toFile(),
                        Files.createDirectory(woven()).toFile(),
                        new Plugin.Factory.Simple(new ReknitPlugin()))
                .getFailed()
                .forEach((type, errors) -> failures.put(type.getName(), errors.toString()));
        return failures;
    }

    /** Runs the woven classes whose names end with {@code Test}. A class fails too if it runs no test. */
    Map<String, String> test() throws IOException, ClassNotFoundException {
        List<String> tests;
        try (Stream<Path> classes = Files.walk(woven())) {
            tests = classes.map(each -> woven().relativize(each).toString())
                    .filter(each -> each.endsWith("Test.class"))
                    .map(each -> each.replace(".class", "").replace(File.separatorChar, '.'))
                    .toList();
        }
        Map<String, String> failures = new TreeMap<>();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {woven().toUri().toURL()}, getClass().getClassLoader())) {
            for (String each : tests) {
                TestExecutionSummary summary = execute(loader.loadClass(each));
                summary.getFailures()
                        .forEach(failure -> failures.merge(each, failure.getException() + "\n", String::concat));
                if (summary.getTestsSucceededCount() == 0) {
                    failures.putIfAbsent(each, "has run no test");
                }
            }
        }
        return failures;
    }

    private static TestExecutionSummary execute(Class<?> test) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(test))
                                .build(),
                        listener);
        return listener.getSummary();
    }

    /** Runs each program in a new folder, and compares its output with that on its page. */
    Map<String, String> run(List<Program> programs) throws IOException, InterruptedException {
        Map<String, String> failures = new TreeMap<>();
        for (Program each : programs) {
            Path directory = Files.createDirectories(folder.resolve("runs").resolve(each.name()));
            if (!each.settings().isEmpty()) {
                Files.writeString(directory.resolve("reknit.properties"), each.settings());
            }
            Path output = folder.resolve(each.name() + ".output");
            Path errors = folder.resolve(each.name() + ".errors");
            int unused = ChildJvm.java()
                    .options("-Dfile.encoding=UTF-8", "-Dstdout.encoding=UTF-8")
                    .classPath(woven() + File.pathSeparator + System.getProperty("java.class.path"))
                    .main(each.name(), List.of())
                    .directory(directory.toFile())
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile())
                    .start()
                    .waitFor();
            String printed = Files.readString(output);
            if (!printed.equals(each.prints())) {
                failures.put(
                        each.name(),
                        "\nexpected:\n" + each.prints() + "printed:\n" + printed + "stderr:\n"
                                + Files.readString(errors));
            }
        }
        return failures;
    }
}
