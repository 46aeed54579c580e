package dev.reknit.maven;

import dev.reknit.Retry;
import dev.reknit.runtime.Gate;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.project.BuildTool;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.WeaveFailedException;
import dev.reknit.weaver.project.WeaveOptions;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the goal on class files that are copied from this module's tests. */
final class TestBuild implements BuildTool {
    final Path folder;
    final Path classes;
    final List<String> log = new ArrayList<>();
    Path output;
    String version = "1";

    TestBuild(Path folder) {
        this.folder = folder;
        this.classes = folder.resolve("classes");
        this.output = classes;
    }

    Path file(String type) {
        return output.resolve(type.replace('.', '/') + ".class");
    }

    byte[] compile(String type) throws IOException {
        String name = type.replace('.', '/') + ".class";
        try (InputStream in = TestBuild.class.getResourceAsStream("/" + name)) {
            byte[] content = in.readAllBytes();
            AtomicFile.write(classes.resolve(name), content);
            return content;
        }
    }

    /** Replaces a string in a class file by one of the same length. */
    void patch(String type, String from, String to) throws IOException {
        Files.writeString(file(type), text(type).replace(from, to), StandardCharsets.ISO_8859_1);
    }

    String text(String type) throws IOException {
        return Files.readString(file(type), StandardCharsets.ISO_8859_1);
    }

    boolean isWoven(String type) throws IOException {
        return text(type).contains(Marks.WOVEN);
    }

    DirectoryPass pass(String... excludes) {
        List<Path> runtime = Stream.of(Retry.class, Gate.class, CheckpointGate.class)
                .map(each -> Path.of(URI.create(
                        each.getProtectionDomain().getCodeSource().getLocation().toString())))
                .toList();
        WeaveOptions options = new WeaveOptions(List.of(), List.of(excludes), List.of(), true, true, false);
        return new DirectoryPass(
                new Directories(classes, output),
                new ProjectInputs(folder, classes, runtime, List.of(), true, options),
                folder.resolve("weave"),
                version,
                false);
    }

    /** Returns the summary. */
    String run(String... excludes) throws IOException, WeaveFailedException {
        log.clear();
        return pass(excludes).run(this).summary();
    }

    String report() throws IOException {
        return Files.readString(folder.resolve("weave.txt"));
    }

    @Override
    public void warn(String line) {
        log.add(line);
    }

    @Override
    public void error(String line) {
        log.add(line);
    }

    @Override
    public void debug(String line, Throwable cause) {}

    @Override
    public String howToAdd(String artifact) {
        return artifact;
    }
}
