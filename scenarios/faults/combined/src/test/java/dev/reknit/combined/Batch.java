package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Classes that were compiled and woven together, as by a build with {@code failOnWarning}. */
record Batch(WovenProject project, URLClassLoader loader) implements AutoCloseable {
    static final WeaveOptions OPTIONS = new WeaveOptions(List.of(), List.of(), List.of(), true, true, true);

    /** Builds sources, given by the names of their classes. */
    static Batch of(Map<String, String> sources, Path folder) throws IOException {
        String classPath = System.getProperty("java.class.path");
        Path classes = Files.createDirectories(folder.resolve("classes"));
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", classes.toString()));
        for (Map.Entry<String, String> each : sources.entrySet()) {
            arguments.add(Files.writeString(folder.resolve(each.getKey() + ".java"), each.getValue())
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        SortedMap<String, byte[]> compiled = new TreeMap<>();
        try (Stream<Path> files = Files.list(classes.resolve(Source.PACKAGE))) {
            for (Path each : files.toList()) {
                compiled.put(Source.PACKAGE + "/" + each.getFileName(), Files.readAllBytes(each));
            }
        }
        List<Path> libraries =
                Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
        WovenProject woven = ProjectWeaver.weave(
                compiled, new ProjectInputs(folder, folder.resolve("resources"), libraries, List.of(), true, OPTIONS));
        assertThat(woven.failures()).isEmpty();
        for (Map.Entry<String, byte[]> each : woven.rewritten().entrySet()) {
            Files.write(classes.resolve(each.getKey()), each.getValue());
        }
        return new Batch(woven, new URLClassLoader(new URL[] {classes.toUri().toURL()}, Batch.class.getClassLoader()));
    }

    List<Problem> problems(Problem.Severity severity) {
        return project.report().problems(severity);
    }

    Class<?> load(String name) throws ClassNotFoundException {
        return loader.loadClass(Source.PACKAGE + "." + name);
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
