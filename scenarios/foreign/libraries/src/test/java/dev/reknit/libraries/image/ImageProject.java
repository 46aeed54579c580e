package dev.reknit.libraries.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.ImageMetadata;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The programs of the README and of {@code src/test/resources/image}, woven and with generated metadata. */
final class ImageProject {
    private static final Path SOURCES = Path.of("src/test/resources/image");

    /** One class of each jar that the application depends on. */
    private static final List<String> DEPENDENCIES = List.of(
            "dev.reknit.Retry",
            "dev.reknit.runtime.Guard",
            "dev.reknit.runtime.state.UndoLog",
            "dev.reknit.runtime.store.Stores",
            "dev.reknit.runtime.backup.BackedUpFactory",
            "dev.reknit.runtime.shipping.ShippingDecorator",
            "dev.reknit.runtime.durable.Outbox",
            "com.github.benmanes.caffeine.cache.Cache",
            "com.google.common.collect.Multimap",
            "com.google.common.util.concurrent.internal.InternalFutures",
            "org.slf4j.Logger");

    final Path classes;

    private final List<Path> libraries = new ArrayList<>();

    /** What a process has printed. */
    record Output(String out, String err) {}

    ImageProject(Path folder) throws Exception {
        classes = folder.resolve("classes");
        for (String each : DEPENDENCIES) {
            Class<?> type = Class.forName(each, false, ImageProject.class.getClassLoader());
            libraries.add(Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI()));
        }
        libraries.add(compile(folder.resolve("library"), SOURCES.resolve("library")));
        compile(classes, SOURCES.resolve("application"), readmePrograms(folder.resolve("readme")));
        Files.writeString(classes.resolve("reknit.classes"), "# behind an interface\norg.listed.Listed\n");
        Files.writeString(classes.resolve("reknit.properties"), """
                com.acme.Calls/configured/Retry/maxRetries = 5
                com.acme.Calls/configured/Retry/abortOn = java.util.zip.DataFormatException
                reknit.locks.folder = locks
                """);
        WeaveOptions options = new WeaveOptions(List.of(), List.of(), List.of(), true, true, false);
        ProjectInputs inputs = new ProjectInputs(folder, classes, libraries, List.of(), true, options);
        SortedMap<String, byte[]> files = FileTrees.classes(classes);
        files.putAll(ProjectWeaver.weave(files, inputs).rewritten());
        files.putAll(ImageMetadata.generate(files, inputs));
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path file = classes.resolve(each.getKey());
            Files.createDirectories(file.getParent());
            Files.write(file, each.getValue());
        }
    }

    private static Path readmePrograms(Path folder) throws IOException {
        Files.createDirectories(folder);
        Matcher block = Pattern.compile("(?s)```java[^\n]*\n(.*?public class (\\w+).*?)```")
                .matcher(Files.readString(Path.of("../../../README.md")));
        while (block.find()) {
            Files.writeString(folder.resolve(block.group(2) + ".java"), block.group(1));
        }
        return folder;
    }

    private Path compile(Path target, Path... sources) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-nowarn", "--release", "25", "-cp", classPath(), "-d", target.toString()));
        for (Path folder : sources) {
            FileTrees.list(folder).values().forEach(each -> arguments.add(each.toString()));
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
        return target;
    }

    String classPath() {
        return Stream.concat(Stream.of(classes), libraries.stream())
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns the command that runs the application on a JVM. */
    List<String> jvm(String... options) {
        return ChildJvm.java()
                .classPath(classPath())
                .options(options)
                .main("Main", List.of())
                .command();
    }

    /** Prepares a command with further arguments, which are separated by spaces. */
    static ProcessBuilder process(List<String> command, Path folder, String arguments) throws IOException {
        return new ProcessBuilder(Stream.concat(command.stream(), Stream.of(arguments.split(" ")))
                        .toList())
                .directory(Files.createDirectories(folder).toFile())
                .redirectError(folder.resolve("err.txt").toFile());
    }

    static Output run(List<String> command, Path folder, String arguments) throws Exception {
        return run(process(command, folder, arguments), 2);
    }

    static Output run(ProcessBuilder builder, int minutes) throws Exception {
        Path out = builder.directory().toPath().resolve("out.txt");
        Process process = builder.redirectOutput(out.toFile()).start();
        try {
            assertThat(process.waitFor(minutes, TimeUnit.MINUTES))
                    .as("%s ends", builder.command())
                    .isTrue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        return new Output(Files.readString(out).strip(), Files.readString(out.resolveSibling("err.txt")));
    }
}
