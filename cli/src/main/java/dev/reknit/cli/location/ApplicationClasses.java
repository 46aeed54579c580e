package dev.reknit.cli.location;

import dev.reknit.Checkpointed;
import dev.reknit.Workflow;
import dev.reknit.cli.exit.CannotException;
import dev.reknit.runtime.durable.DurableGate;
import dev.reknit.runtime.durable.check.BuildException;
import dev.reknit.runtime.internal.Locations;
import dev.reknit.workflow.internal.execution.Operation;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads a build from class folders, jars and Spring Boot archives. It shares Reknit's classes with the command line,
 * but none of its libraries.
 */
public final class ApplicationClasses extends URLClassLoader {
    private static final String SUFFIX = ".class";
    private static final String NESTED_CLASSES = "(BOOT|WEB)-INF/classes/";
    private static final String NESTED_JAR = "(BOOT|WEB)-INF/lib(-provided)?/[^/]+\\.jar";

    private final Set<Path> entries = new LinkedHashSet<>();
    private final Set<Class<?>> durable = new LinkedHashSet<>();
    private final Set<String> workflows = new LinkedHashSet<>();
    private @Nullable BuildException notLoaded;

    private ApplicationClasses() {
        super(new URL[0], ClassLoader.getPlatformClassLoader());
    }

    /**
     * Opens a build, and finds its durable classes without initializing them.
     *
     * @param paths each like the class path of {@code java}
     * @param scratch a folder for the contents of Spring Boot archives
     */
    public static ApplicationClasses of(List<String> paths, Path scratch) throws IOException {
        ApplicationClasses build = new ApplicationClasses();
        try {
            for (String path : paths) {
                for (String each : path.split(File.pathSeparator, -1)) {
                    build.addAll(each, scratch);
                }
            }
            build.addReferenced();
            for (Path each : build.entries) {
                build.search(each);
            }
            return build;
        } catch (IOException | RuntimeException failure) {
            build.close();
            throw failure;
        }
    }

    private void addAll(String text, Path scratch) throws IOException {
        boolean isWildcard = text.equals("*") || text.endsWith("/*") || text.endsWith(File.separator + "*");
        Path path = Locations.path(isWildcard ? text.substring(0, text.length() - 1) + "." : text);
        if (!Files.exists(path)) {
            throw new CannotException("The class path has " + text + ", which does not exist.");
        }
        if (isWildcard) {
            try (Stream<Path> all = Files.list(path)) {
                for (Path each : all.sorted().toList()) {
                    if (each.toString().endsWith(".jar")) {
                        addJar(each, scratch);
                    }
                }
            }
        } else if (Files.isDirectory(path)) {
            add(path);
        } else {
            addJar(path, scratch);
        }
    }

    private void add(Path entry) throws IOException {
        if (entries.add(entry.toRealPath())) {
            addURL(entry.toRealPath().toUri().toURL());
        }
    }

    private void addJar(Path jar, Path scratch) throws IOException {
        Path folder = Files.createDirectories(scratch.resolve("archive" + entries.size()));
        Path classes = folder.resolve("classes");
        List<Path> libraries = new ArrayList<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry each : Collections.list(zip.entries())) {
                String name = each.getName();
                if (name.matches(NESTED_JAR)) {
                    libraries.add(extract(zip, each, folder, libraries.size() + ".jar"));
                } else if (name.matches(NESTED_CLASSES + ".*[^/]")) {
                    Path _ = extract(zip, each, classes, name.replaceFirst(NESTED_CLASSES, ""));
                }
            }
        } catch (ZipException other) {
            throw new CannotException("The class path has " + jar + ", which is neither a folder nor a jar.");
        }
        if (Files.exists(classes)) {
            add(classes);
        }
        add(jar);
        for (Path each : libraries) {
            add(each);
        }
    }

    private static Path extract(ZipFile zip, ZipEntry entry, Path folder, String name) throws IOException {
        Path file = folder.resolve(name).normalize();
        if (!file.startsWith(folder)) {
            throw new CannotException(zip.getName() + " has the invalid entry " + entry.getName() + ".");
        }
        Files.createDirectories(file.getParent());
        try (InputStream in = zip.getInputStream(entry)) {
            Files.copy(in, file);
        }
        return file;
    }

    /** Includes the jars that the {@code Class-Path} of a manifest names in the search. */
    private void addReferenced() throws IOException {
        for (URL each : Collections.list(findResources(JarFile.MANIFEST_NAME))) {
            try {
                if (each.openConnection() instanceof JarURLConnection jar) {
                    entries.add(Path.of(jar.getJarFileURL().toURI()).toRealPath());
                }
            } catch (URISyntaxException invalid) {
                throw new CannotException("A manifest on the class path names the invalid location " + each + ".");
            }
        }
    }

    private void search(Path entry) throws IOException {
        if (Files.isDirectory(entry)) {
            try (Stream<Path> all = Files.walk(entry)) {
                for (Path each :
                        all.filter(file -> file.toString().endsWith(SUFFIX)).toList()) {
                    examine(
                            entry.relativize(each).toString().replace(File.separatorChar, '/'),
                            Files.readAllBytes(each));
                }
            }
            return;
        }
        try (ZipFile zip = new ZipFile(entry.toFile())) {
            for (ZipEntry each : Collections.list(zip.entries())) {
                if (each.getName().endsWith(SUFFIX) && !each.getName().matches("(BOOT|WEB|META)-INF/.*")) {
                    try (InputStream in = zip.getInputStream(each)) {
                        examine(each.getName(), in.readAllBytes());
                    }
                }
            }
        }
    }

    /** A class that inherits the annotation does not name it, but has a gate if it is woven. */
    private void examine(String file, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        String name = file.substring(0, file.length() - SUFFIX.length()).replace('/', '.');
        if (text.contains(Workflow.class.descriptorString())) {
            addWorkflows(name);
        }
        if (text.contains(Checkpointed.class.descriptorString())
                || text.contains(DurableGate.class.descriptorString())) {
            // A class file is misplaced if the class path has a folder above its root.
            Class<?> type = text.contains(name.replace('.', '/')) ? durable(name) : null;
            if (type != null) {
                durable.add(type);
            }
        }
    }

    private void addWorkflows(String className) {
        try {
            Stream.of(Class.forName(className, false, this).getDeclaredMethods())
                    .flatMap(each -> Stream.ofNullable(Operation.workflowName(each)))
                    .forEach(workflows::add);
        } catch (ClassNotFoundException misplaced) {
            // The class path has a folder above its root.
        } catch (LinkageError failure) {
            notLoaded = notLoaded == null ? BuildException.notLoaded(className, failure) : notLoaded;
        }
    }

    /** Returns the stored names of the application's workflows. */
    public Set<String> workflows() {
        return workflows;
    }

    /** Returns the class with a name if it is a durable class of the application; otherwise null. */
    public @Nullable Class<?> durable(String name) {
        try {
            Class<?> type = Class.forName(name, false, this);
            return type.isAnnotationPresent(Checkpointed.class) && !isOfReknit(type) ? type : null;
        } catch (ClassNotFoundException absent) {
            return null;
        } catch (LinkageError failure) {
            notLoaded = notLoaded == null ? BuildException.notLoaded(name, failure) : notLoaded;
            return null;
        }
    }

    private static boolean isOfReknit(Class<?> type) {
        return type.getName().startsWith("dev.reknit.runtime.")
                || type.getName().startsWith("dev.reknit.workflow.");
    }

    public Set<Class<?>> durable() {
        return durable;
    }

    /** Throws if objects may be unclaimed only because the class path is wrong or incomplete. */
    public void requireComplete() {
        if (notLoaded != null) {
            throw notLoaded;
        }
        if (durable.isEmpty() && workflows.isEmpty()) {
            throw new CannotException("The class path has no durable class. Name the application's jar, or the folder"
                    + " at the root of its packages, such as target/classes.");
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        ClassLoader own = ApplicationClasses.class.getClassLoader();
        return name.startsWith("dev.reknit.") && own.getResource(name.replace('.', '/') + SUFFIX) != null
                ? own.loadClass(name)
                : super.loadClass(name, resolve);
    }
}
