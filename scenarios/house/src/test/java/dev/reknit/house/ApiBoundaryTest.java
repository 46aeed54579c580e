package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.api.SupportedTypes.Tier;
import dev.reknit.house.House.Source;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipFile;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;

/** Javadoc, samples and woven code agree with {@code api/types.txt}. {@link ExamplesTest} checks the manual. */
class ApiBoundaryTest {
    private static final List<Source> JAVA = House.sources(".java");
    private static final Pattern LIBRARY = Pattern.compile(
            "(annotations|testkit|(runtime|extensions)/[^/]+)/src/main/java\\d*/.*|weaver/.*/ReknitPlugin.java");
    private static final Map<Tier, String> TAGS =
            Map.of(Tier.SPI, "@apiNote SPI", Tier.LINKAGE, "@hidden Linkage", Tier.INTERNAL, "@hidden Internal");

    /** Internal types that other packages call, and that use package-private members of an exported package. */
    private static final List<String> NEED_PACKAGE_ACCESS = List.of(
            "dev.reknit.reactor.ReactorResults",
            "dev.reknit.runtime.GuardedStream",
            "dev.reknit.runtime.LazyCall",
            "dev.reknit.runtime.LazyStage",
            "dev.reknit.runtime.ReactiveResult",
            "dev.reknit.runtime.state.ArrayMarks",
            "dev.reknit.runtime.state.EntryCursor",
            "dev.reknit.runtime.state.LogScope",
            "dev.reknit.runtime.state.OpenScopes",
            "dev.reknit.runtime.state.PoolOrder",
            "dev.reknit.runtime.state.Rollback",
            "dev.reknit.runtime.state.ScopeSlot");

    /** The public types that javadoc would show without a tag, by qualified name. */
    private static Map<String, Source> exportedTypes() {
        Map<String, String> descriptors = JAVA.stream()
                .filter(each -> each.name().equals("module-info.java"))
                .collect(Collectors.toMap(Source::directory, Source::text));
        return JAVA.stream()
                .filter(each ->
                        LIBRARY.matcher(each.path()).matches() && each.text().contains("\npublic "))
                .filter(each -> isExported(each, descriptors))
                .collect(Collectors.toMap(ApiBoundaryTest::nameOf, each -> each));
    }

    /** A jar without a module descriptor exports all packages but those named {@code internal}. */
    private static boolean isExported(Source type, Map<String, String> descriptors) {
        String descriptor = descriptors.get(type.path().replaceFirst("src/main/.*", "src/main/java/"));
        return descriptor == null
                ? !type.path().contains("/internal/")
                : descriptor.contains("exports " + nameOf(type).replaceFirst("\\.\\w+$", ";"));
    }

    private static String nameOf(Source type) {
        return type.path().replaceFirst(".*/(dev/reknit/.*)\\.java", "$1").replace('/', '.');
    }

    @Test
    void listedTypes_existAndAreExported() {
        assertThat(ApiBoundary.TYPES.tiers().keySet())
                .isNotEmpty()
                .isSubsetOf(exportedTypes().keySet());
    }

    @Test
    void exportedInternalTypes_areOnlyThoseOfReleases() throws IOException {
        try (ZipFile released =
                new ZipFile(House.root().resolve("api/baselines/latest.jar").toFile())) {
            assertThat(exportedTypes().keySet())
                    .filteredOn(name -> ApiBoundary.TYPES.tierOf(name) == Tier.INTERNAL)
                    .isNotEmpty()
                    .filteredOn(name -> released.getEntry(name.replace('.', '/') + ".class") == null)
                    .as("new internal types; make them package-private, or move them to a package that is not exported")
                    .containsExactlyInAnyOrderElementsOf(NEED_PACKAGE_ACCESS);
        }
    }

    @Test
    void exportedTypes_haveTheJavadocTagOfTheirTier() {
        SoftAssertions all = new SoftAssertions();
        exportedTypes().forEach((name, source) -> {
            String head = source.text().substring(0, source.text().indexOf("\npublic "));
            Tier tagged = TAGS.keySet().stream()
                    .filter(each -> head.contains(TAGS.get(each)))
                    .findFirst()
                    .orElse(Tier.API);
            all.assertThat(tagged)
                    .as("tier of %s by its javadoc tag; correct api/types.txt or the tag (%s)", name, TAGS)
                    .isEqualTo(ApiBoundary.TYPES.tierOf(name));
        });
        all.assertAll();
    }

    @Test
    void samples_useOnlyApiAndSpi() {
        assertThat(JAVA.stream()
                        .filter(each -> each.path().startsWith("samples/"))
                        .flatMap(each -> ApiBoundary.usedBySource(each.text()))
                        .filter(each -> !each.equals("dev/reknit/launcher/ChildJvm")) // used by their tests
                        .distinct())
                .contains("dev/reknit/Retry")
                .allMatch(ApiBoundary::isDocumented);
    }

    @Test
    void wovenClasses_linkOnlyToListedTypes() throws IOException {
        assertThat(ApiBoundary.usedByClasses(House.root().resolve("scenarios/by-maven-plugin/target/classes")))
                .contains("dev/reknit/runtime/Gate", "dev/reknit/runtime/journal/JournalGate")
                .allMatch(ApiBoundary::isListed);
    }
}
