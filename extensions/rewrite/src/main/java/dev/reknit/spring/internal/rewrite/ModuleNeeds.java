package dev.reknit.spring.internal.rewrite;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** What the sources of one module need from its build file. Artifacts are written as {@code group:artifact}. */
final class ModuleNeeds {
    static final String STARTER = "dev.reknit:reknit-spring-boot-starter";
    static final String KOTLIN = "dev.reknit:reknit-kotlin";

    /** Has the interfaces of Spring Cloud's factory, which its starter for Resilience4j used to bring. */
    static final String CLOUD = "org.springframework.cloud:spring-cloud-starter";

    /** The version of the jar that contains the recipes. */
    static final String VERSION = version();

    /** The differences that are marked once for the module, because they depend on what happens at run time. */
    final Set<ReviewMark> marks = EnumSet.noneOf(ReviewMark.class);

    final Set<String> mainArtifacts = new TreeSet<>();
    final Set<String> testArtifacts = new TreeSet<>();
    boolean weavesMain;
    boolean weavesTests;
    boolean hasMainSources;

    /** Whether this is an application that is compiled with Spring Cloud's factory, but without bulkheads. */
    boolean withoutCloudBulkheads;

    /** Whether this is an application that is compiled with {@code resilience4j-reactor}. */
    boolean hadReactorOperators;

    /** Returns the artifacts that take the place of one of the old library. */
    static List<String> replacements(String artifact) {
        List<String> found = new ArrayList<>(List.of(STARTER));
        if (artifact.endsWith(":resilience4j-kotlin")) {
            found.add(KOTLIN);
        }
        if (artifact.startsWith(CLOUD)) {
            found.add(CLOUD);
        }
        return found;
    }

    void add(ModuleNeeds other) {
        marks.addAll(other.marks);
        mainArtifacts.addAll(other.mainArtifacts);
        testArtifacts.addAll(other.testArtifacts);
        weavesMain |= other.weavesMain;
        weavesTests |= other.weavesTests;
        withoutCloudBulkheads |= other.withoutCloudBulkheads;
        hadReactorOperators |= other.hadReactorOperators;
        hasMainSources |= other.hasMainSources;
    }

    boolean needsArtifacts() {
        return !mainArtifacts.isEmpty() || !testArtifacts.isEmpty();
    }

    boolean needsPlugin() {
        return weavesMain || weavesTests;
    }

    private static String version() {
        try (InputStream file = Objects.requireNonNull(ModuleNeeds.class.getResourceAsStream("version.txt"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
