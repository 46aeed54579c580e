package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Classes that a release wove run on this runtime. {@link StoredDataTest} runs the durable ones. */
@Tag("integration")
class WovenClassesTest {
    @EachRelease
    @Tag("smoke")
    void policies_takeEffect(Release release, @TempDir Path folder) throws IOException {
        try (Application application = new Application(release.wovenClasses(), folder, Setup.LOCKS)) {
            assertThat(application.run("policies").lines())
                    .containsExactly(
                            "retry 3",
                            "stage 2",
                            "fallback substitute",
                            "breaker IllegalStateException CircuitBreakerOpenException",
                            "rate limit admitted RateLimitException",
                            "timeout TimeoutException",
                            // The inner call of the fixture belongs to the outer one.
                            "bulkhead inner",
                            "hedge true",
                            "redundant up substitute",
                            "probe true",
                            "rollback IllegalStateException []",
                            "backed up IllegalStateException before",
                            "leader true",
                            "locked true");
        }
    }

    @SinceFormat4
    void classificationAndNamedConfigurations_takeEffect(Release release, @TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("reknit.properties"), "reknit/configs/patient/Retry/maxRetries = 5");
        try (Application application = new Application(release.wovenClasses(), folder)) {
            assertThat(application.run("classified").lines())
                    .containsExactly("classify 3 ready", "not idempotent 1 reset", "configured 6 down");
        }
    }

    @Since965233e2
    void laterAttributes_takeEffect(Release release, @TempDir Path folder) throws IOException {
        try (Application application = new Application(release.wovenClasses(), folder)) {
            assertThat(application.run("tuned").lines())
                    .containsExactly(
                            "attempt 2 down",
                            "breaker IllegalStateException CircuitBreakerOpenException",
                            "permits admitted RateLimitException",
                            "detached CompletionException false",
                            "executor own own");
        }
    }

    @Since5b2a88de
    void namesGracePeriodAndReadOnly_takeEffect(Release release, @TempDir Path folder) throws IOException {
        try (Application application = new Application(release.wovenClasses(), folder)) {
            assertThat(application.run("named").lines())
                    .containsExactly(
                            "grace period admitted", "read only IllegalStateException", "names [patient, slow]");
        }
    }

    @SinceCbcd321e
    void stampedGates_haveAllTheseEffects(Release release, @TempDir Path folder) throws IOException {
        policies_takeEffect(release, folder);
        laterAttributes_takeEffect(release, folder);
        namesGracePeriodAndReadOnly_takeEffect(release, folder);
        classificationAndNamedConfigurations_takeEffect(release, folder);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#frozen")
    void fixture_usesEveryAnnotationOfItsRelease(Release release) throws IOException {
        StringBuilder classFiles = new StringBuilder();
        try (FileSystem jar = FileSystems.newFileSystem(release.wovenJar())) {
            for (Path each : Freeze.tree(jar.getPath("com"))) {
                if (Files.isRegularFile(each)) {
                    classFiles.append(Files.readString(each, StandardCharsets.ISO_8859_1));
                }
            }
        }
        assertThat(release.expected("annotations").lines())
                .filteredOn(name -> classFiles.indexOf("L" + name.replace('.', '/') + ";") < 0)
                .as("unused annotations; @InUnit only annotates the attributes of the others")
                .containsExactly("dev.reknit.InUnit");
    }
}
