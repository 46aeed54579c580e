package dev.reknit.agent;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.LibraryWeaver;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.project.FileTrees;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/**
 * Weaves the classes that the option {@code library} selects, for one class loader. When the first of them loads from a
 * jar, the whole jar is surveyed, so that all users of a field are known, as in a build. All selected classes are
 * tracked, since the classes with state may load later. Thread-safe.
 */
final class LoadedLibraries {
    private final AppLoader appLoader;
    private final Options options;

    /** By location; empty if the classes there stay unwoven. */
    private final Map<String, Optional<LibraryWeaver>> weavers = new ConcurrentHashMap<>();

    /** The location of the first class in each package. */
    private final Map<String, String> packages = new ConcurrentHashMap<>();

    LoadedLibraries(AppLoader appLoader, Options options) {
        this.appLoader = appLoader;
        this.options = options;
    }

    /** Returns the woven class file, or null if the class stays as it is. */
    byte @Nullable [] weave(ClassLoader loader, String name, byte[] classFile, WeaveReporter weaveReporter)
            throws IOException, URISyntaxException {
        String location = Origin.in(loader, name).location();
        // Threads that arrive during a survey repeat it, because waiting with the loader's lock could deadlock.
        if (!location.isEmpty() && !weavers.containsKey(location)) {
            weavers.putIfAbsent(location, survey(loader, name, weaveReporter));
        }
        String first = packages.computeIfAbsent(name.substring(0, name.lastIndexOf('/') + 1), _ -> location);
        if (!location.isEmpty() && !first.isEmpty() && !first.equals(location)) {
            weaveReporter.warn(
                    loader,
                    name,
                    WeaveCode.LIBRARY_UNWOVEN,
                    "is woven apart from the rest of its package in " + first + ", so a rollback misses their writes to"
                            + " each other's fields; remove this package from the option library");
        }
        LibraryWeaver weaver = weavers.getOrDefault(location, Optional.empty()).orElse(null);
        return weaver == null ? null : weaver.weave(name, classFile);
    }

    private Optional<LibraryWeaver> survey(ClassLoader loader, String first, WeaveReporter weaveReporter)
            throws IOException, URISyntaxException {
        Map<String, byte[]> classes = new TreeMap<>();
        List<byte[]> others = new ArrayList<>();
        classFilesBeside(loader, first).forEach((path, classFile) -> {
            String name = path.substring(0, path.length() - ".class".length());
            if (!path.startsWith("META-INF/") && options.isLibrary(name) && !WeavingTransformer.isReknit(name)) {
                classes.put(name, classFile);
            } else {
                others.add(classFile);
            }
        });
        String refusal = LibraryWeaver.whyNotWoven(classes.keySet(), appLoader.tracking());
        if (refusal != null) {
            weaveReporter.warn(loader, first, WeaveCode.LIBRARY_UNWOVEN, "its library is not woven: " + refusal);
            return Optional.empty();
        }
        return Optional.of(new LibraryWeaver(classes, others, classes.keySet(), appLoader.index()));
    }

    /** Reads the classes in the jar or folder of a class, by path. The jar may be nested in another. */
    private static Map<String, byte[]> classFilesBeside(ClassLoader loader, String name)
            throws IOException, URISyntaxException {
        URL file = Objects.requireNonNull(loader.getResource(name + ".class"));
        if (!(file.openConnection() instanceof JarURLConnection connection)) {
            return FileTrees.classes(Path.of(new URI(Origin.in(loader, name).location())));
        }
        Map<String, byte[]> found = new TreeMap<>();
        JarFile jar = connection.getJarFile(); // The JDK caches it, so it stays open.
        for (JarEntry each : Collections.list(jar.entries())) {
            if (each.getName().endsWith(".class")) {
                try (InputStream in = jar.getInputStream(each)) {
                    found.put(each.getName(), in.readAllBytes());
                }
            }
        }
        return found;
    }
}
