package dev.reknit.agent;

import dev.reknit.weaver.model.RawClassFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * A jar or folder of a class loader, read directly. The loader's own lookup goes through a URL and takes ten times as
 * long. A jar stays open while this object is reachable, as it does in the loader. Thread-safe.
 */
final class ClassPathEntry {
    private static final String SUFFIX = ".class";
    private static final int MAX_MISSES = 1_000;

    /** The largest entry size that is taken on trust from a jar's directory, which may be damaged. */
    private static final int MAX_TRUSTED_SIZE = 1 << 20;

    private static final ClassPathEntry NOWHERE = new ClassPathEntry(null, null);

    private final @Nullable Path folder;
    private final @Nullable JarFile jar;

    private ClassPathEntry(@Nullable Path folder, @Nullable JarFile jar) {
        this.folder = folder;
        this.jar = jar;
    }

    /**
     * Opens a location. The returned place has no classes if the location is neither a folder nor a jar in the file
     * system.
     */
    static ClassPathEntry at(URL location) {
        if (!location.getProtocol().equals("file")) {
            return NOWHERE;
        }
        try {
            return at(new File(new URI(location.toString())));
        } catch (URISyntaxException | RuntimeException elsewhere) {
            return NOWHERE;
        }
    }

    static ClassPathEntry at(File file) {
        try {
            return file.isDirectory()
                    ? new ClassPathEntry(file.toPath(), null)
                    : new ClassPathEntry(null, new JarFile(file, false, ZipFile.OPEN_READ, Runtime.version()));
        } catch (IOException | RuntimeException unreadable) {
            return NOWHERE;
        }
    }

    /**
     * Returns the internal names of the classes to scan. A folder yields all its classes. A jar yields those in
     * {@code jarPackage} and below it, and those that the option {@code state} selects.
     *
     * @param jarPackage ends with a slash; empty for the unnamed package alone
     * @param wholeJarMember a class whose presence selects all classes of a jar; null for none
     */
    List<String> classes(String jarPackage, @Nullable String wholeJarMember, Options options) {
        List<String> names = new ArrayList<>();
        if (folder != null) {
            addClasses(folder.toFile(), "", names, MAX_MISSES);
        } else if (jar != null) {
            addJarClasses(jar, jarPackage, wholeJarMember, options, names);
        }
        return names;
    }

    private static void addJarClasses(
            JarFile jar, String jarPackage, @Nullable String wholeJarMember, Options options, List<String> names) {
        boolean isWhole = wholeJarMember != null && jar.getEntry(wholeJarMember.concat(SUFFIX)) != null;
        for (Enumeration<JarEntry> all = jar.entries(); all.hasMoreElements(); ) {
            String path = all.nextElement().getName();
            if (path.endsWith(SUFFIX)) {
                boolean isInPackage = jarPackage.isEmpty() ? path.indexOf('/') < 0 : path.startsWith(jarPackage);
                String name = path.substring(0, path.length() - SUFFIX.length());
                if (isWhole || isInPackage || options.isState(name)) {
                    names.add(name);
                }
            }
        }
    }

    /**
     * Adds the classes of a package and its subpackages. A class folder may be as large as the home or root directory,
     * so the search skips names such as {@code .git} and class files whose package does not match their path. It also
     * abandons a top-level directory after {@link #MAX_MISSES} consecutive entries that are not packages (misses),
     * which ends any loop of symbolic links.
     *
     * @return the number of misses that are still allowed; finding a package restores the full allowance
     */
    private int addClasses(File directory, String prefix, List<String> names, int allowedMisses) {
        List<String> classes = new ArrayList<>();
        List<String> subdirectories = new ArrayList<>();
        String[] files = directory.list();
        for (String each : files == null ? new String[0] : files) {
            if (each.endsWith(SUFFIX)) {
                classes.add(prefix.concat(each.substring(0, each.length() - SUFFIX.length())));
            } else if (each.indexOf('.') < 0 && each.indexOf('-') < 0) {
                subdirectories.add(each); // Judged by the name alone; a plain file lists nothing, and is a miss.
            }
        }
        boolean isRootOrPackage = prefix.isEmpty() || anyMatchesItsPath(classes);
        if (isRootOrPackage) {
            names.addAll(classes);
            // Each subdirectory gets a full allowance, so that one without packages cannot hide the packages beside it.
            for (String each : subdirectories) {
                int _ = addClasses(
                        new File(directory, each), prefix.concat(each).concat("/"), names, MAX_MISSES);
            }
            return MAX_MISSES;
        }
        int missesLeft = allowedMisses - 1;
        if (!classes.isEmpty()) {
            return missesLeft - classes.size(); // These class files belong to another root, so this is no package.
        }
        // A directory without classes, such as "com", may lead to packages. Its subdirectories share one allowance.
        for (String each : subdirectories) {
            if (missesLeft > 0) {
                missesLeft = addClasses(
                        new File(directory, each), prefix.concat(each).concat("/"), names, missesLeft);
            }
        }
        return missesLeft;
    }

    /** Returns whether any of some class files declares the name that its path implies. */
    private boolean anyMatchesItsPath(List<String> names) {
        for (String each : names) {
            byte[] classFile = read(each);
            RawClassFile pool =
                    classFile == null ? null : RawClassFile.of(classFile).orElse(null);
            if (pool != null && each.equals(pool.name())) {
                return true;
            }
        }
        return false;
    }

    void close() {
        try {
            if (jar != null) {
                jar.close();
            }
        } catch (IOException onlyRead) {
            // The failure is safe to ignore, because the jar was only read.
        }
    }

    /** Returns the class file with the given internal name, or null if this jar or folder does not contain it. */
    byte @Nullable [] read(String name) {
        try {
            if (folder != null) {
                Path file = folder.resolve(name.concat(SUFFIX));
                return Files.isRegularFile(file) ? Files.readAllBytes(file) : null;
            }
            ZipEntry entry = jar == null ? null : jar.getJarEntry(name.concat(SUFFIX));
            if (entry == null || jar == null) {
                return null;
            }
            try (InputStream in = jar.getInputStream(entry)) {
                long size = entry.getSize();
                if (size < 0 || size > MAX_TRUSTED_SIZE) {
                    return in.readAllBytes();
                }
                // readAllBytes would inflate the class in chunks, and then copy them.
                byte[] classFile = new byte[(int) size];
                return in.readNBytes(classFile, 0, classFile.length) == size ? classFile : null;
            }
        } catch (IOException | RuntimeException unreadable) {
            return null;
        }
    }
}
