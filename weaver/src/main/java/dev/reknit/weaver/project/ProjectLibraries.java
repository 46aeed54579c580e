package dev.reknit.weaver.project;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.LibraryWeaver;
import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Weaves the named libraries of a module into its output, where they precede the original jars on the class path.
 *
 * <p>Only the classes that the module's state leads to get barriers. Yet all classes of a library are copied, except
 * those with several versions. If several modules weave one library, the first copy on the class path thus wins as a
 * whole. No library links to the generated members of another.
 */
final class ProjectLibraries {
    private static final String VERSIONS = "META-INF/versions/";

    private final Map<String, byte[]> own;
    private final ClassPath classPath;
    private final ClassIndex index;
    private final TrackingDecisions decisions;

    /** The class files of the accepted libraries, by internal name. */
    private final SortedMap<String, byte[]> classes = new TreeMap<>();

    /** The internal names of the classes of each accepted library. */
    private final Map<String, Set<String>> namesByLibrary = new TreeMap<>();

    /** The unwoven classes that may use their fields: those of the module, of other jars, and of newer Java versions. */
    private final List<byte[]> others;

    /** The jars of all named libraries. */
    private final Set<Path> named = new HashSet<>();

    final List<Problem> problems = new ArrayList<>();

    /** Prepares the weaving, given the module's class files by path, and the decisions of their survey. */
    ProjectLibraries(Map<String, byte[]> own, ClassPath classPath, ClassIndex index, TrackingDecisions decisions) {
        this.own = own;
        this.classPath = classPath;
        this.index = index;
        this.decisions = decisions;
        this.others = new ArrayList<>(own.values());
    }

    /** Returns the class files to add to the module's output, by path. */
    SortedMap<String, byte[]> weave(List<NamedLibrary> libraries) throws IOException {
        libraries.forEach(each -> named.addAll(each.jars()));
        for (NamedLibrary each : libraries) {
            add(each);
        }
        SortedMap<String, byte[]> woven = new TreeMap<>();
        if (classes.isEmpty()) {
            return woven;
        }
        Set<String> tracked = new TreeSet<>(decisions.stateTypes());
        tracked.addAll(created());
        inPackagesOf(classes.keySet()).forEach(each -> classPath.find(each).ifPresent(others::add));
        LibraryWeaver ofAll = new LibraryWeaver(classes, others, tracked, index);
        Set<String> reached = ofAll.stateTypes();
        namesByLibrary.forEach((library, names) -> {
            LibraryWeaver weaver = names.size() == classes.size() ? ofAll : weaverOf(names, reached);
            Map<String, byte[]> files = new HashMap<>();
            names.forEach(
                    each -> files.put(each + ".class", weaver.weave(each, Objects.requireNonNull(classes.get(each)))));
            if (files.values().stream().anyMatch(ProjectLibraries::isWoven)) {
                woven.putAll(files);
            } else {
                warn(
                        library,
                        "no checkpointed state of this module leads to it; declare a field with one of its types");
            }
        });
        return woven;
    }

    /** Surveys one library alone, so that it works with any copy of the others. */
    private LibraryWeaver weaverOf(Set<String> names, Set<String> tracked) {
        Map<String, byte[]> selected = new TreeMap<>();
        List<byte[]> rest = new ArrayList<>(others);
        classes.forEach((name, classFile) -> {
            if (names.contains(name)) {
                selected.put(name, classFile);
            } else {
                rest.add(classFile);
            }
        });
        return new LibraryWeaver(selected, rest, tracked, index);
    }

    private static boolean isWoven(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(Marks.WOVEN);
    }

    private void add(NamedLibrary library) throws IOException {
        SortedMap<String, byte[]> found = new TreeMap<>();
        for (Path each : library.jars()) {
            String refusal = read(each, found);
            if (refusal != null) {
                problems.add(Problem.at(library.name(), Problem.Severity.ERROR, "cannot be woven, because " + refusal));
                return;
            }
        }
        String reason = LibraryWeaver.whyNotWoven(found.keySet(), decisions);
        if (library.jars().isEmpty()) {
            warn(
                    library.name(),
                    "this module has no such dependency at run time; write groupId:artifactId of one whose scope is"
                            + " not provided or test");
        } else if (reason != null) {
            warn(library.name(), reason);
        } else {
            found.forEach(classes::putIfAbsent);
            namesByLibrary.put(library.name(), found.keySet());
        }
    }

    private void warn(String library, String reason) {
        problems.add(new Problem(
                Problem.Severity.WARNING,
                library,
                "",
                "",
                null,
                null,
                "is not woven: " + reason,
                WeaveCode.LIBRARY_UNWOVEN));
    }

    /** Reads the classes of a jar by their internal names. Returns why it cannot be woven, or null. */
    private @Nullable String read(Path file, Map<String, byte[]> into) throws IOException {
        if (!Files.isRegularFile(file)) {
            return "it is a module of this build; set state = true for the plugin there";
        }
        String useAgent = "; use the agent's option library instead";
        if (own.containsKey(ModuleDeclaration.FILE)) {
            return "its packages would be split between its own module and this one" + useAgent;
        }
        Set<String> versioned = new HashSet<>();
        boolean isSigned = false;
        boolean isProvider;
        boolean isSealed;
        try (JarFile jar = new JarFile(file.toFile(), /* verify= */ false)) {
            isSealed = isSealed(jar.getManifest());
            isProvider = jar.getEntry("META-INF/services/java.security.Provider") != null;
            for (JarEntry entry : Collections.list(jar.entries())) {
                String path = entry.getName();
                if (path.matches("(?i)META-INF/[^/]*\\.SF")) {
                    isSigned = true;
                } else if (path.endsWith(".class") && !path.endsWith(ModuleDeclaration.FILE)) {
                    try (InputStream in = jar.getInputStream(entry)) {
                        if (path.startsWith(VERSIONS)) {
                            versioned.add(topLevelOf(
                                    FileTrees.internalName(path.substring(path.indexOf('/', VERSIONS.length()) + 1))));
                            others.add(in.readAllBytes());
                        } else {
                            into.put(FileTrees.internalName(path), in.readAllBytes());
                        }
                    }
                }
            }
        }
        // All classes of a sealed package must come from one place.
        if (isSealed && !versioned.isEmpty()) {
            return "its packages are sealed, and some of its classes depend on the Java version" + useAgent;
        }
        // A class with several versions stays in the jar, with its nest, so that the JVM still chooses the version.
        for (String each : List.copyOf(into.keySet())) {
            if (versioned.contains(topLevelOf(each))) {
                others.add(into.remove(each));
            }
        }
        // The copies are unsigned. The JVM rejects a package that has both signed and unsigned classes.
        if (isSigned
                && (isProvider
                        || !versioned.isEmpty()
                        || !inPackagesOf(into.keySet()).isEmpty())) {
            return "its jar is signed, and it is a security provider or shares its packages with other signed classes"
                    + useAgent;
        }
        for (Map.Entry<String, byte[]> each : into.entrySet()) {
            String path = each.getKey() + ".class";
            if (own.containsKey(path)) {
                return "this module replaces its class " + FileTrees.className(path) + "; remove one of the two";
            } else if (isWoven(each.getValue()) || Marks.isOurs(each.getKey())) {
                return "its own build weaves it; set state = true for the plugin there";
            }
        }
        return null;
    }

    /** Returns the further classes that unnamed jars have in the packages of some classes. */
    private List<String> inPackagesOf(Set<String> names) {
        Set<String> packages = names.stream().map(ProjectLibraries::packageOf).collect(Collectors.toSet());
        return classPath
                .filesOfJars(named)
                .filter(each -> each.endsWith(".class")
                        && !each.endsWith(ModuleDeclaration.FILE)
                        && packages.contains(packageOf(each)))
                .map(FileTrees::internalName)
                .filter(each -> !names.contains(each))
                .toList();
    }

    private static String topLevelOf(String name) {
        int nested = name.indexOf('$', name.lastIndexOf('/') + 1);
        return nested < 0 ? name : name.substring(0, nested);
    }

    private static String packageOf(String path) {
        return path.substring(0, path.lastIndexOf('/') + 1);
    }

    private static boolean isSealed(@Nullable Manifest manifest) {
        return manifest != null
                && Stream.concat(Stream.of(manifest.getMainAttributes()), manifest.getEntries().values().stream())
                        .anyMatch(each -> Boolean.parseBoolean(each.getValue(Attributes.Name.SEALED)));
    }

    /**
     * Returns the classes whose constructors and factories the module's state classes call, directly or through others
     * of these. A field of the type {@code Map} does not show them.
     */
    private Set<String> created() {
        CodeUses code = new CodeUses(index);
        Deque<CodeUses.Use> pending = new ArrayDeque<>();
        for (String name : decisions.stateTypes()) {
            if (own.containsKey(name + ".class")) {
                index.find(name)
                        .ifPresent(type -> type.methods().stream()
                                .filter(each -> !each.name().equals("<clinit>"))
                                .forEach(each ->
                                        pending.add(new CodeUses.Use(false, name, each.name(), each.descriptor()))));
            }
        }
        Set<CodeUses.Use> seen = new HashSet<>();
        Set<String> found = new TreeSet<>();
        for (CodeUses.Use next = pending.poll(); next != null; next = pending.poll()) {
            for (CodeUses.Use each : code.of(next)) {
                if (classes.containsKey(each.owner()) && creates(each) && seen.add(each)) {
                    found.add(each.owner());
                    pending.add(each);
                }
            }
        }
        return found;
    }

    private boolean creates(CodeUses.Use call) {
        return call.name().equals("<init>")
                || (call.descriptor().endsWith(";")
                        && index.find(call.owner())
                                .flatMap(type -> type.method(call.name(), call.descriptor()))
                                .filter(MethodModel::isStatic)
                                .isPresent());
    }
}
