package dev.reknit.weaver.project;

import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.Origin;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Reads class files from the running JDK, and then from directories and jars in order. A jar is opened on first access,
 * and stays open until {@link #close()}. Not thread-safe.
 */
final class ClassPath implements Closeable {
    private static final String CLASS = ".class";

    private final List<Path> elements;
    private final Map<Path, Optional<JarFile>> open = new LinkedHashMap<>();

    /** Creates a class path. Elements that do not exist, and files that are not archives, are ignored. */
    ClassPath(List<Path> elements) {
        this.elements = elements.stream().distinct().filter(Files::exists).toList();
    }

    /**
     * Returns an index that is valid until {@link #close()}.
     *
     * @param own the class files of the module, which take precedence
     * @param filter selects those of them that are woven
     * @param modules the jars that are other modules of the project, as all directories are
     */
    ClassIndex index(Map<String, byte[]> own, ClassFilter filter, List<Path> modules) {
        List<Path> jars = modules.stream().map(ClassPath::absolute).toList();
        List<Path> project = elements.stream()
                .filter(each -> Files.isDirectory(each) || jars.contains(absolute(each)))
                .toList();
        return new ClassIndex(new ClassIndex.ClassFiles() {
            @Override
            public byte @Nullable [] read(String name) {
                byte[] classFile = own.get(name + CLASS);
                return classFile != null ? classFile : find(name).orElse(null);
            }

            @Override
            public Origin origin(String name) {
                String file = name + CLASS;
                if (own.containsKey(file)) {
                    return filter.matches(file) ? Origin.OWN : Origin.EXCLUDED;
                }
                return project.stream().anyMatch(each -> contains(each, file)) ? Origin.MODULE : Origin.DEPENDENCY;
            }

            @Override
            public List<byte[]> resources(String path) {
                try {
                    return List.copyOf(all(path).values());
                } catch (IOException failure) {
                    throw new UncheckedIOException("cannot read " + path + " from the class path", failure);
                }
            }
        });
    }

    /** Names the release of the runtime on this class path, or else its location. */
    String runtimeRelease() throws IOException {
        for (Path each : elements) {
            if (contains(each, "dev/reknit/runtime/Woven.class")) {
                Optional<JarFile> jar = jar(each);
                Manifest manifest = jar.isPresent() ? jar.get().getManifest() : null;
                Attributes main = manifest == null ? new Attributes() : manifest.getMainAttributes();
                String version = main.getValue(Attributes.Name.IMPLEMENTATION_VERSION);
                return version == null ? "in " + each : ReleaseName.of(version, main);
            }
        }
        return "among the project's classes";
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** Returns the first folder or jar that has a file. */
    Optional<Path> elementWith(String file) {
        return elements.stream().filter(each -> contains(each, file)).findFirst();
    }

    /** Returns whether a folder or jar has a file. */
    boolean contains(Path element, String file) {
        return Files.isDirectory(element)
                ? Files.exists(element.resolve(file))
                : jar(element).map(each -> each.getEntry(file)).isPresent();
    }

    private Optional<JarFile> jar(Path path) {
        return open.computeIfAbsent(path, each -> open(each, Runtime.version()));
    }

    /** Returns the paths of the entries in the jars, except in some. */
    Stream<String> filesOfJars(Set<Path> except) {
        return elements.stream()
                .filter(each -> !except.contains(each))
                .flatMap(each -> jar(each).stream())
                .flatMap(JarFile::stream)
                .map(JarEntry::getName);
    }

    /** The class file of an internal name. */
    Optional<byte[]> find(String name) {
        String file = name + ".class";
        try {
            Optional<byte[]> found = fromJdk(file);
            for (int i = 0; found.isEmpty() && i < elements.size(); i++) {
                Path element = elements.get(i);
                found = Files.isDirectory(element) ? fromDirectory(element, file) : fromJar(element, file);
            }
            return found;
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + file + " from the class path", failure);
        }
    }

    /**
     * Returns the contents of all files with a name, keyed by their paths. In these paths, a jar appears as a folder.
     */
    Map<Path, byte[]> all(String file) throws IOException {
        Map<Path, byte[]> found = new LinkedHashMap<>();
        for (Path each : elements) {
            Optional<byte[]> content = Files.isDirectory(each) ? fromDirectory(each, file) : fromJar(each, file);
            if (content.isPresent()) {
                found.put(each.toRealPath().resolve(file), content.get());
            }
        }
        return found;
    }

    /**
     * Passes each class file of one element to a consumer, with its relative path. Multi-release versions in a jar are
     * skipped.
     */
    static void classFiles(Path element, BiConsumer<String, byte[]> to) throws IOException {
        if (Files.isDirectory(element)) {
            List<Path> files;
            try (Stream<Path> all = Files.walk(element)) {
                files = all.filter(each -> each.toString().endsWith(CLASS)).toList();
            }
            for (Path each : files) {
                to.accept(element.relativize(each).toString().replace('\\', '/'), Files.readAllBytes(each));
            }
            return;
        }
        Optional<JarFile> archive = open(element, JarFile.baseVersion());
        if (archive.isPresent()) {
            try (JarFile jar = archive.get()) {
                for (JarEntry each : Collections.list(jar.entries())) {
                    if (each.getName().endsWith(CLASS) && !each.getName().startsWith("META-INF/")) {
                        try (InputStream in = jar.getInputStream(each)) {
                            to.accept(each.getName(), in.readAllBytes());
                        }
                    }
                }
            }
        }
    }

    /** Opens a jar; empty for other files on the class path, such as a POM. A jar may start with a launch script. */
    private static Optional<JarFile> open(Path file, Runtime.Version version) {
        try {
            return Files.isRegularFile(file)
                    ? Optional.of(new JarFile(file.toFile(), false, ZipFile.OPEN_READ, version))
                    : Optional.empty();
        } catch (IOException noArchive) {
            return Optional.empty();
        }
    }

    private static Optional<byte[]> fromJdk(String file) throws IOException {
        try (InputStream in = ClassLoader.getPlatformClassLoader().getResourceAsStream(file)) {
            return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
        }
    }

    private static Optional<byte[]> fromDirectory(Path directory, String file) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(directory.resolve(file)));
        } catch (NoSuchFileException absent) {
            return Optional.empty();
        }
    }

    private Optional<byte[]> fromJar(Path path, String file) throws IOException {
        Optional<JarFile> jar = jar(path);
        ZipEntry entry = jar.map(each -> each.getEntry(file)).orElse(null);
        if (entry == null) {
            return Optional.empty();
        }
        try (InputStream in = jar.orElseThrow().getInputStream(entry)) {
            return Optional.of(in.readAllBytes());
        }
    }

    @Override
    public void close() throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (Optional<JarFile> each : open.values()) {
            try {
                if (each.isPresent()) {
                    each.get().close();
                }
            } catch (IOException failure) {
                failures.add(failure);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
    }
}
