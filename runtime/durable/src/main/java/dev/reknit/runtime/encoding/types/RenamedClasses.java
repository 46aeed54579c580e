package dev.reknit.runtime.encoding.types;

import dev.reknit.FormerNames;
import dev.reknit.runtime.encoding.StateReadException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a renamed class by its {@link FormerNames} if no field has it as its declared type, as with the implementation
 * of an interface.
 *
 * @hidden Internal; not part of the API.
 */
public final class RenamedClasses {
    /** Starts an allowlist entry by which the weaver lists a class with former names, without allowing it. */
    public static final String PREFIX = "~";

    private static final String SUFFIX = ".class";

    private final @Nullable ClassLoader loader;
    private final Set<String> candidates = new TreeSet<>();
    private final Set<String> searched = new HashSet<>();

    public RenamedClasses(@Nullable ClassLoader loader, Collection<String> allowlist) {
        this.loader = loader;
        for (String each : allowlist) {
            if (each.startsWith(PREFIX)) {
                candidates.add(each.substring(PREFIX.length()));
            }
        }
    }

    /** Returns the current name of a class that no longer exists under a stored name; null if it has no successor. */
    public synchronized @Nullable String successor(String name) {
        List<String> found = new ArrayList<>();
        for (String each : candidates) {
            Class<?> type = load(each);
            if (type != null && EnumSerializer.formerNames(type).contains(name)) {
                found.add(each);
            }
        }
        if (found.isEmpty() || load(name) != null) {
            return null;
        }
        if (found.size() > 1) {
            throw new StateReadException("The saved state has the class " + name + ", which is a former name of "
                    + String.join(" and ", found) + ". Remove the name from all but one @FormerNames.");
        }
        return found.get(0);
    }

    private @Nullable Class<?> load(String name) {
        try {
            return Class.forName(name, false, loader);
        } catch (ClassNotFoundException | LinkageError gone) {
            return null;
        }
    }

    /** Searches the jar or folder of a class, which the weaver may not have read: a nested jar, or a dependency. */
    public synchronized void searchBeside(Class<?> type) {
        String path = type.getName().replace('.', '/') + SUFFIX;
        URL file = LibraryTypes.isKnown(type) ? null : type.getResource("/" + path);
        if (file == null || !searched.add(file.toString().replace(path, ""))) {
            return;
        }
        try {
            if (file.getProtocol().equals("file")) {
                Path root = Path.of(URI.create(file.toString().replace(path, "")));
                try (Stream<Path> all = Files.walk(root)) {
                    all.forEach(
                            each -> examine(root.relativize(each).toString().replace(File.separatorChar, '/'), type));
                }
            } else if (file.openConnection() instanceof JarURLConnection jar) {
                // The jar stays open, because the class loader may share it.
                jar.getJarFile().stream().forEach(each -> examine(each.getName(), type));
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException unreadable) {
            // Recovery reports the class that it has not found.
        }
    }

    /** Adds a class to the candidates if its class file mentions {@link FormerNames}. */
    private void examine(String path, Class<?> neighbour) {
        try (InputStream in = path.endsWith(SUFFIX) ? neighbour.getResourceAsStream("/" + path) : null) {
            if (in != null
                    && new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                            .contains(FormerNames.class.descriptorString())) {
                candidates.add(
                        path.substring(0, path.length() - SUFFIX.length()).replace('/', '.'));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
