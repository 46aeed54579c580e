package dev.reknit.spring.internal.rewrite;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openrewrite.SourceFile;
import org.openrewrite.java.marker.JavaProject;
import org.openrewrite.java.marker.JavaSourceSet;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;

/** What the steps know about the whole build, before any file is changed. A module is known by its folder. */
public final class BuildSurvey {
    static final String APPLICATION = "org.springframework.boot.autoconfigure.SpringBootApplication";

    private static final Path ROOT = Path.of("");
    private static final String CLOUD_FACTORY = "org.springframework.cloud.circuitbreaker.resilience4j.";

    private static final Pattern REJECTING =
            Pattern.compile("io\\.github\\.resilience4j\\.(circuitbreaker|ratelimiter|bulkhead)\\..*");
    private static final Set<String> DISPATCHERS = Set.of(
            "org.springframework.web.servlet.DispatcherServlet", "org.springframework.web.reactive.DispatcherHandler");

    /** These libraries retry only if Spring Retry is on the class path. */
    private static final Set<String> SPRING_RETRY_CLIENTS = Set.of(
            "org.springframework.cloud.config.client.ConfigClientProperties",
            "org.springframework.cloud.loadbalancer.core.ReactorLoadBalancer");

    private final OldLibrary library;
    private final Set<Path> files = new HashSet<>();
    private final Map<Path, BuildFile> buildFiles = new HashMap<>();
    private final List<Source> sources = new ArrayList<>();
    private final Map<UUID, ClassPath> classPaths = new HashMap<>();
    private final Map<String, String> aliases = new HashMap<>();
    private final SettingsDifferences settings = new SettingsDifferences();
    private boolean timeLimits;
    private boolean rejections;
    private boolean cloudFactory;
    private @Nullable Map<Path, ModuleNeeds> modules;

    private record BuildFile(SourceFile file, Optional<UUID> project) {}

    private record Source(Path path, Optional<UUID> project, ModuleNeeds needs) {}

    private record ClassPath(
            boolean library,
            boolean cloudFactory,
            boolean bulkhead,
            boolean reactor,
            boolean springRetryClient,
            boolean web) {}

    BuildSurvey(OldLibrary library) {
        this.library = library;
    }

    void add(SourceFile file) {
        files.add(file.getSourcePath());
        Optional<UUID> project = file.getMarkers().findFirst(JavaProject.class).map(JavaProject::getId);
        if (PomEdit.isPom(file) || GradleEdit.isScript(file)) {
            buildFiles.put(file.getSourcePath(), new BuildFile(file, project));
        } else if (file.getSourcePath().endsWith("gradle/libs.versions.toml")) {
            aliases.putAll(GradleEdit.aliases(SourceText.of(file)));
        } else if (library == OldLibrary.RESILIENCE4J && SettingsFile.isSettings(file)) {
            settings.addNames(SettingsFile.of(file));
        } else if (SourceText.isJava(file) || SourceText.isKotlinOrGroovy(file)) {
            ModuleNeeds needs = SourceNeeds.of(file, library);
            sources.add(new Source(file.getSourcePath(), project, needs));
            if (library == OldLibrary.RESILIENCE4J) {
                addResilience4j(file, needs);
            } else {
                classPath(file);
            }
        }
    }

    /** Feign and Gateway use Spring Cloud's factory, and settings apply, even if no source names the library. */
    private void addResilience4j(SourceFile file, ModuleNeeds needs) {
        ClassPath classPath = classPath(file);
        cloudFactory |= classPath.cloudFactory();
        if (!(file instanceof J.CompilationUnit unit)) {
            return;
        }
        settings.addNames(unit);
        for (JavaType each : unit.getTypesInUse().getTypesInUse()) {
            String name = OldLibrary.name(each);
            timeLimits |= name.startsWith("io.github.resilience4j.timelimiter.");
            rejections |= REJECTING.matcher(name).matches();
            if (name.equals(APPLICATION) && needs.hasMainSources && classPath.library()) {
                needs.mainArtifacts.add(ModuleNeeds.STARTER);
                if (classPath.cloudFactory()) {
                    needs.marks.add(ReviewMark.CLOUD_THREAD_POOL);
                }
                needs.withoutCloudBulkheads = classPath.cloudFactory() && !classPath.bulkhead();
                needs.hadReactorOperators |= classPath.reactor();
            }
        }
    }

    private ClassPath classPath(SourceFile file) {
        return file.getMarkers()
                .findFirst(JavaSourceSet.class)
                .map(set -> classPaths.computeIfAbsent(set.getId(), id -> classPath(set)))
                .orElse(new ClassPath(false, false, false, false, false, false));
    }

    private ClassPath classPath(JavaSourceSet set) {
        List<String> names = set.getClasspath().stream().map(OldLibrary::name).toList();
        return new ClassPath(
                names.stream().anyMatch(library::isNamedIn),
                names.stream().anyMatch(each -> each.startsWith(CLOUD_FACTORY)),
                names.contains("io.github.resilience4j.bulkhead.Bulkhead"),
                names.stream().anyMatch(each -> each.startsWith("io.github.resilience4j.reactor.")),
                names.stream().anyMatch(SPRING_RETRY_CLIENTS::contains),
                names.stream().anyMatch(DISPATCHERS::contains));
    }

    /** Returns the text of a settings file with its marks. A build that has been migrated gets none. */
    String marked(SourceFile file) {
        return library == OldLibrary.RESILIENCE4J && modules().values().stream().anyMatch(ModuleNeeds::needsArtifacts)
                ? settings.marked(SettingsFile.of(file))
                : SourceText.of(file);
    }

    /** Returns the marks that concern a whole module. */
    List<ReviewMark> marks(Path module, ModuleNeeds needs) {
        return needs.marks.stream()
                .filter(each -> each != ReviewMark.CLOUD_THREAD_POOL || !hadNoCloudBulkheads(module, needs))
                .toList();
    }

    /** Returns whether any module has a time limiter. Its exception can reach the handlers of other modules. */
    boolean hasTimeLimits() {
        return timeLimits || cloudFactory;
    }

    /** Returns whether a file is compiled with Spring MVC or WebFlux, and a policy in any module can reject calls. */
    boolean answersRejections(SourceFile file) {
        return rejections && classPath(file).web();
    }

    /**
     * Returns whether a module is an application in which Spring Cloud's factory had no bulkheads. They needed
     * {@code resilience4j-bulkhead} only at run time, and sources know only the compiler's class path. Maven's model
     * knows the rest; without it, {@code resilience4j-reactor} is taken to bring the dependencies that it declares.
     */
    boolean hadNoCloudBulkheads(Path module, ModuleNeeds needs) {
        return needs.withoutCloudBulkheads
                && !buildFiles(module).stream()
                        .filter(PomEdit::isPom)
                        .findFirst()
                        .map(pom ->
                                new PomEdit(pom, library).runsWith("io.github.resilience4j", "resilience4j-bulkhead"))
                        .orElse(needs.hadReactorOperators);
    }

    /** Returns whether Resilience4j implements Spring Cloud's factory in any module. */
    boolean hasCloudFactory() {
        return cloudFactory;
    }

    /** Returns whether the dependency must stay, because another library would silently stop retrying. */
    boolean keepsLibrary() {
        return library == OldLibrary.SPRING_RETRY
                && classPaths.values().stream().anyMatch(ClassPath::springRetryClient);
    }

    boolean hasFile(Path path) {
        return files.contains(path);
    }

    /** Returns the artifacts of Gradle's version catalog, by accessor. */
    Map<String, String> aliases() {
        return aliases;
    }

    /** Returns the unchanged build files of a module: none, or one for each build tool. */
    List<SourceFile> buildFiles(Path module) {
        return candidates(module).stream().map(BuildFile::file).toList();
    }

    /** Returns the modules that have sources. Call it only after all files were added. */
    Map<Path, ModuleNeeds> modules() {
        if (modules == null) {
            modules = new TreeMap<>();
            for (Source each : sources) {
                modules.computeIfAbsent(module(each), folder -> new ModuleNeeds())
                        .add(each.needs());
            }
        }
        return modules;
    }

    static Path folder(Path file) {
        return file.getParent() == null ? ROOT : file.getParent();
    }

    /** Asks the build tool first. A Gradle project may have no script of its own, and then has the standard layout. */
    private Path module(Source source) {
        for (BuildFile each : buildFiles.values()) {
            if (each.project().isPresent() && each.project().equals(source.project())) {
                return folder(each.file().getSourcePath());
            }
        }
        Path at = folder(source.path());
        while (!at.equals(ROOT) && candidates(at).isEmpty()) {
            if (at.endsWith("src") && source.project().isPresent()) {
                return folder(at);
            }
            at = folder(at);
        }
        return at;
    }

    private List<BuildFile> candidates(Path module) {
        return Stream.of("pom.xml", "build.gradle", "build.gradle.kts")
                .map(module::resolve)
                .filter(buildFiles::containsKey)
                .map(buildFiles::get)
                .toList();
    }
}
