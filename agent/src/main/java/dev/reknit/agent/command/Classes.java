package dev.reknit.agent.command;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.rules.RuleFile;
import dev.reknit.weaver.track.Survey;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.ProviderNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The class files in folders and jars. A jar may have its classes in a subfolder, as executable jars and web archives
 * do.
 */
final class Classes implements AutoCloseable {
    private static final List<String> ROOTS = List.of("", "BOOT-INF/classes/", "WEB-INF/classes/");

    private final List<FileSystem> jars = new ArrayList<>();
    private final List<Path> roots = new ArrayList<>();

    private Classes() {}

    /**
     * Opens folders and jars.
     *
     * @throws IOException if a path is neither a folder nor a jar, or cannot be read; all jars are then closed
     */
    static Classes in(List<Path> paths) throws IOException {
        Classes classes = new Classes();
        try {
            for (Path each : paths) {
                classes.roots.add(classes.open(each));
            }
            return classes;
        } catch (IOException | RuntimeException failure) {
            classes.close();
            throw failure;
        }
    }

    private Path open(Path path) throws IOException {
        if (Files.isDirectory(path)) {
            return path;
        }
        if (!Files.isReadable(path)) {
            throw new IOException(path + " does not exist, or cannot be read; name a folder of classes or a jar");
        }
        try {
            FileSystem jar = FileSystems.newFileSystem(path);
            jars.add(jar);
            return jar.getPath("/");
        } catch (ProviderNotFoundException unknown) {
            throw new IOException(path + " is neither a folder nor a jar", unknown);
        }
    }

    /** Surveys all class files, and returns those that may concern the weaver. */
    List<byte[]> concerning(Weaver weaver, ClassIndex index) throws IOException {
        Survey survey = weaver.survey(index);
        if (survey != null) {
            all(survey::add);
            survey.finish();
        }
        List<byte[]> found = new ArrayList<>();
        all(classFile -> {
            if (weaver.mayConcern(classFile, index::passesOnAnnotations)) {
                found.add(classFile);
            }
        });
        return found;
    }

    private void all(Consumer<byte[]> classFiles) throws IOException {
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                for (Path each : (Iterable<Path>) files.sorted()::iterator) {
                    if (each.toString().endsWith(".class")) {
                        classFiles.accept(Files.readAllBytes(each));
                    }
                }
            }
        }
    }

    /** Returns the rule files in these folders and jars. */
    List<RuleFile> rules() throws IOException {
        List<RuleFile> found = new ArrayList<>();
        for (Path root : roots) {
            for (String below : ROOTS) {
                Path file = root.resolve(below + RuleFile.NAME);
                if (Files.exists(file)) {
                    found.add(RuleFile.parse(below + RuleFile.NAME, Files.readAllBytes(file)));
                }
            }
        }
        return found;
    }

    /** Returns an index of these classes and of the classes of the JDK and of Reknit. */
    ClassIndex index() {
        return new ClassIndex(new ClassIndex.ClassFiles() {
            @Override
            public byte @Nullable [] read(String name) {
                return Classes.this.read(name);
            }

            @Override
            public List<byte[]> resources(String path) {
                return ClassIndex.resources(roots.stream()
                        .flatMap(root -> ROOTS.stream().map(below -> root.resolve(below + path)))
                        .toList());
            }
        });
    }

    private byte @Nullable [] read(String name) {
        try {
            for (Path root : roots) {
                for (String below : ROOTS) {
                    Path file = root.resolve(below + name + ".class");
                    if (Files.exists(file)) {
                        return Files.readAllBytes(file);
                    }
                }
            }
            try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
                return in == null ? null : in.readAllBytes();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + name, failure);
        }
    }

    @Override
    public void close() throws IOException {
        for (FileSystem each : jars) {
            each.close();
        }
    }
}
