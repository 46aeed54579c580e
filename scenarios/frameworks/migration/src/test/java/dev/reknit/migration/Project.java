package dev.reknit.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.openrewrite.ExecutionContext;
import org.openrewrite.InMemoryExecutionContext;
import org.openrewrite.Recipe;
import org.openrewrite.Result;
import org.openrewrite.SourceFile;
import org.openrewrite.Tree;
import org.openrewrite.config.Environment;
import org.openrewrite.config.YamlResourceLoader;
import org.openrewrite.internal.InMemoryLargeSourceSet;
import org.openrewrite.java.JavaParser;
import org.openrewrite.java.marker.JavaProject;
import org.openrewrite.java.marker.JavaSourceSet;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.maven.MavenParser;
import org.openrewrite.maven.tree.MavenResolutionResult;
import org.openrewrite.maven.tree.ResolvedDependency;
import org.openrewrite.maven.tree.ResolvedGroupArtifactVersion;
import org.openrewrite.maven.tree.Scope;
import org.openrewrite.text.PlainText;

/** A build in memory, with the markers that OpenRewrite's plugins give its files. A module is named by its folder. */
final class Project {
    static final String RESILIENCE4J = "resilience4j";
    static final String SPRING_RETRY = "spring-retry";

    private static final Environment RECIPES = recipes();

    /** The signatures that the recipes look for in libraries which these tests do not need otherwise. */
    private static final String[] SIGNATURES = {
        "package api; public interface Api { @org.springframework.retry.annotation.Retryable void m(); }",
        "package org.reactivestreams; public interface Publisher<T> {}",
        """
        package reactor.core.publisher;
        public class Mono<T> implements org.reactivestreams.Publisher<T> {
            public native Mono<T> onErrorComplete(Class<? extends Throwable> type);
        }""",
        "package org.springframework.transaction.annotation; public @interface Transactional {}",
        """
        package org.springframework.cloud.client.circuitbreaker;
        public interface CircuitBreakerFactory { CircuitBreaker create(String id); }""",
        "package reactor.core.publisher; public class Flux<T> implements org.reactivestreams.Publisher<T> {}",
        "package org.springframework.boot.autoconfigure; public @interface SpringBootApplication {}",
        """
        package org.springframework.web.bind.annotation;
        public @interface ExceptionHandler { Class<? extends Throwable>[] value() default {}; }""",
        "package org.springframework.cloud.circuitbreaker.resilience4j; public class Resilience4JConfigBuilder {}",
        """
        package org.springframework.cloud.client.circuitbreaker;
        public interface CircuitBreaker {
            <T> T run(java.util.function.Supplier<T> call, java.util.function.Function<Throwable, T> fallback);
        }""",
        """
        package org.springframework.cloud.client.circuitbreaker;
        import reactor.core.publisher.*;
        public interface ReactiveCircuitBreaker { <T> Mono<T> run(Mono<T> call); <T> Flux<T> run(Flux<T> call); }"""
    };

    private static final JavaParser PARSER = JavaParser.fromJavaVersion()
            .classpath(Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                    .filter(each -> each.matches(
                            ".*/(resilience4j-(?!reactor)|spring-(retry|context|beans)-" + "|jakarta.annotation)[^/]*"))
                    .map(Path::of)
                    .toList())
            .dependsOn(SIGNATURES)
            .build();

    private final ExecutionContext context = new InMemoryExecutionContext(failure -> {
        throw new AssertionError(failure);
    });
    private final Map<String, JavaProject> modules = new HashMap<>();
    private final List<SourceFile> files = new ArrayList<>();
    private List<JavaType.FullyQualified> classPath = List.of();

    private static Environment recipes() {
        Environment.Builder builder = Environment.builder();
        for (String each : List.of("common", RESILIENCE4J, SPRING_RETRY)) {
            String name = "/META-INF/rewrite/reknit-" + each + ".yml";
            try (InputStream yaml = Project.class.getResourceAsStream(name)) {
                builder.load(new YamlResourceLoader(yaml, URI.create(name), new Properties()));
            } catch (IOException unreadable) {
                throw new AssertionError(unreadable);
            }
        }
        return builder.build();
    }

    /** Sets the classes that the build tool reports for the class path of the following sources. */
    Project classPath(String... classes) {
        classPath = Stream.of(classes)
                .<JavaType.FullyQualified>map(JavaType.ShallowClass::build)
                .toList();
        return this;
    }

    Project java(String module, String sourceSet, String source) {
        SourceFile file = PARSER.reset().parse(context, source).findFirst().orElseThrow();
        JavaSourceSet set = new JavaSourceSet(Tree.randomId(), sourceSet, classPath, Map.of());
        return add(
                module,
                "src/" + sourceSet + "/java/" + file.getSourcePath().getFileName(),
                file.withMarkers(file.getMarkers().add(set)));
    }

    /** Adds a POM, and the artifacts of Resilience4j that Maven resolves for it at run time. */
    Project pom(String module, String xml, String... atRunTime) {
        MavenParser parser =
                MavenParser.builder().skipDependencyResolution(true).build();
        SourceFile pom = parser.parse(context, xml).findFirst().orElseThrow();
        List<ResolvedDependency> resolved = Stream.of(atRunTime)
                .map(each -> ResolvedDependency.builder()
                        .gav(new ResolvedGroupArtifactVersion(null, "io.github.resilience4j", each, "2", null))
                        .build())
                .toList();
        MavenResolutionResult model =
                pom.getMarkers().findFirst(MavenResolutionResult.class).orElseThrow();
        return add(
                module,
                "pom.xml",
                pom.withMarkers(pom.getMarkers().setByType(model.withDependencies(Map.of(Scope.Runtime, resolved)))));
    }

    Project text(String module, String path, String text) {
        return add(
                module,
                path,
                PlainText.builder().sourcePath(Path.of(path)).text(text).build());
    }

    private Project add(String module, String path, SourceFile file) {
        JavaProject project = modules.computeIfAbsent(module, name -> new JavaProject(Tree.randomId(), name, null));
        SourceFile placed = file.withSourcePath(Path.of(module).resolve(path));
        files.add(placed.withMarkers(placed.getMarkers().add(project)));
        return this;
    }

    /** Runs the recipes of some libraries, and returns the changed and the new files by path. */
    Map<String, String> migrate(String... libraries) {
        Recipe recipe = RECIPES.activateRecipes(Stream.of(libraries)
                .map(each -> each.equals(RESILIENCE4J) ? "dev.reknit.FromResilience4j" : "dev.reknit.FromSpringRetry")
                .toList());
        assertThat(recipe.validateAll()).allMatch(each -> each.isValid());
        Map<String, String> changed = new TreeMap<>();
        for (Result each : recipe.run(new InMemoryLargeSourceSet(files), context)
                .getChangeset()
                .getAllResults()) {
            String path = each.getAfter().getSourcePath().toString().replace('\\', '/');
            assertThat(changed.put(path, each.getAfter().printAll()))
                    .as("a second result for %s", path)
                    .isNull();
        }
        return changed;
    }
}
