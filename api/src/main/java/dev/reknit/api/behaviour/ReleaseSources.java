package dev.reknit.api.behaviour;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The tests and fixtures in the checkout of a release, and the references between them. */
final class ReleaseSources {
    private static final Pattern TEST_FILE =
            Pattern.compile("(?!.*/(src/it|target)/)(.*/src/test|(scenarios|samples)/.*/src/main)/.*");
    private static final Pattern COMPILED = Pattern.compile(".*/src/\\w+/(java\\d*|shared)/.*\\.java");

    /** The resources that a library loads although no test names them. */
    private static final Pattern IMPLICIT = Pattern.compile("META-INF/.*|[^/]*\\.properties");

    /** The module with the options of child JVMs. Like a POM, it decides only how the tests run. */
    private static final String LAUNCHER = "scenarios/launcher/";

    private static final Set<String> JUNIT_TESTS =
            Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate");

    private final Path root;
    private final List<String> testFiles = new ArrayList<>();
    private final List<String> pages = new ArrayList<>();
    private final List<JavaSource> sources;
    private final Map<JavaSource, List<JavaSource>> uses = new HashMap<>();
    private final Set<String> testAnnotations = new HashSet<>(JUNIT_TESTS);

    ReleaseSources(Path root) throws IOException {
        this.root = root;
        addFilesOf(root);
        sources = JavaSource.parse(
                root, testFiles.stream().filter(COMPILED.asMatchPredicate()).toList());
        Map<String, List<JavaSource>> byType = sources.stream().collect(Collectors.groupingBy(JavaSource::type));
        for (JavaSource source : sources) {
            testAnnotations.addAll(source.annotationsComposedOf(JUNIT_TESTS));
            uses.put(
                    source,
                    Stream.concat(source.references().stream(), source.strings().stream())
                            .flatMap(name -> nearest(source, byType.getOrDefault(name, List.of())).stream())
                            .toList());
        }
    }

    /** Leaves out the root's build folder, which holds the checkouts of releases. */
    private void addFilesOf(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path each : entries.sorted().toList()) {
                if (Files.isRegularFile(each)) {
                    add(JavaSource.relative(root, each));
                } else if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS) && !each.equals(root.resolve("target"))) {
                    addFilesOf(each);
                }
            }
        }
    }

    private void add(String path) {
        if (TEST_FILE.matcher(path).matches()) {
            testFiles.add(path);
        } else if (path.endsWith(".md")) {
            pages.add(path);
        }
    }

    /** Several modules may have a fixture of one name. */
    private static List<JavaSource> nearest(JavaSource user, List<JavaSource> namesakes) {
        List<JavaSource> own = namesakes.stream()
                .filter(each -> each.module().equals(user.module()))
                .toList();
        return own.isEmpty() ? namesakes : own;
    }

    List<JavaSource> all() {
        return sources;
    }

    List<JavaSource> tests() {
        return sources.stream().filter(JavaSource::isTest).toList();
    }

    /** Returns whether a test class, or a class nested in it, declares or inherits a test method. */
    boolean hasTest(String type, String method) {
        return tests().stream()
                .filter(each -> each.type().equals(type))
                .anyMatch(each -> hasTest(each, method, new HashSet<>()));
    }

    private boolean hasTest(JavaSource source, String method, Set<JavaSource> visited) {
        return visited.add(source)
                && (source.declaresMethod(method, testAnnotations)
                        || uses.getOrDefault(source, List.of()).stream()
                                .anyMatch(each -> source.extendsClassOf(each) && hasTest(each, method, visited)));
    }

    /** Returns the given files and all that they refer to, directly or not. */
    Set<JavaSource> withFixtures(Collection<JavaSource> starts) {
        Set<JavaSource> reached = new HashSet<>();
        starts.forEach(each -> reach(each, reached));
        return reached;
    }

    private void reach(JavaSource source, Set<JavaSource> reached) {
        if (reached.add(source)) {
            uses.getOrDefault(source, List.of()).forEach(each -> reach(each, reached));
        }
    }

    /** Returns the tests that another checkout does not have in the same form, with the same fixtures and pages. */
    Set<JavaSource> testsChangedIn(Path current) throws IOException {
        MovedPages moved = new MovedPages(current);
        Set<String> files = changed(testFiles, current, moved);
        files.removeIf(each -> each.startsWith(LAUNCHER));
        Set<String> changedPages = changed(pages, current, moved);
        Set<JavaSource> changed = tests().stream()
                .filter(test -> withFixtures(List.of(test)).stream()
                        .anyMatch(each -> files.contains(each.path())
                                || (!test.checksTheCheckout() && namesAny(each, changedPages))))
                .collect(Collectors.toCollection(HashSet::new));
        withFixtures(tests()).forEach(each -> files.remove(each.path()));
        files.forEach(each -> changed.addAll(usersOf(each)));
        return changed;
    }

    /**
     * Returns the tests that name a resource or one of its folders, or have the simple name of a class as a string. If
     * none does, any test of its module may use it.
     */
    private List<JavaSource> usersOf(String file) {
        List<JavaSource> ofModule = tests().stream()
                .filter(each -> each.module().equals(JavaSource.moduleOf(file)))
                .toList();
        String resource = file.replaceFirst(".*?/src/\\w+/resources/", "");
        boolean isClass = COMPILED.matcher(file).matches();
        if ((resource.equals(file) && !isClass) || IMPLICIT.matcher(resource).matches()) {
            return ofModule;
        }
        List<String> names =
                isClass ? List.of(file.replaceFirst(".*/(.*)\\.java", "$1")) : List.of(resource.split("/"));
        List<JavaSource> naming = ofModule.stream()
                .filter(test -> withFixtures(List.of(test)).stream()
                        .flatMap(each -> each.strings().stream())
                        .flatMap(each -> Stream.of(each.split("[/:=]")))
                        .anyMatch(names::contains))
                .toList();
        return naming.isEmpty() ? ofModule : naming;
    }

    private Set<String> changed(List<String> paths, Path current, MovedPages moved) throws IOException {
        Set<String> changed = new HashSet<>();
        for (String each : paths) {
            Path successor = current.resolve(moved.presentPath(each));
            if (!Files.exists(successor) || isEdited(each, successor, moved)) {
                changed.add(each);
            }
        }
        return changed;
    }

    /** A source among the resources is data for a test, so its comments count. */
    private boolean isEdited(String path, Path successor, MovedPages moved) throws IOException {
        String before = withoutTier(root.resolve(path));
        String after = withoutTier(successor);
        if (before.equals(after)) {
            return false;
        }
        if (COMPILED.matcher(path).matches()) {
            return !TestCode.isSame(moved.withFormerPaths(before), moved.withFormerPaths(after), testAnnotations);
        }
        return !pages.contains(path) || !withoutLinkTargets(before).equals(withoutLinkTargets(after));
    }

    /** The targets change whenever this page or another one moves. */
    private static String withoutLinkTargets(String page) {
        return page.replaceAll("]\\([^)\\s]*\\)", "]");
    }

    /** A test that has moved to {@code -Pfull}, or has left cases to {@code -Pslow}, is still the same test. */
    private static String withoutTier(Path file) throws IOException {
        return Files.readString(file, StandardCharsets.ISO_8859_1)
                .replace("import org.junit.jupiter.api.Tag;\n", "")
                .replace("import dev.reknit.launcher.SlowExcept;\n", "")
                .replaceAll("@SlowExcept\\([\\d{}, ]+\\)\\s*", "")
                .replaceAll("@Tag\\(\"integration\"\\)\\s*", "");
    }

    private static boolean namesAny(JavaSource source, Set<String> pages) {
        return source.strings().stream()
                .filter(each -> each.endsWith(".md"))
                .anyMatch(name -> pages.stream().anyMatch(page -> page.endsWith(name.replace("../", ""))));
    }
}
