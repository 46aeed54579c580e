package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The attributes and combinations that 0.1.0-M8 added take effect, as this build and each release since wove them. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the application runs under /proc/self/cwd")
class CombinedClassesTest {
    @TempDir
    Path folder;

    static Stream<Named<String>> classPaths() throws IOException, URISyntaxException {
        List<String> commits = Milestone.all().stream()
                .filter(each -> each.number() >= 8)
                .map(Milestone::commit)
                .toList();
        return Stream.concat(
                Stream.of(Named.of("this build", Release.THIS_BUILD)),
                Release.frozen().stream()
                        .filter(each -> commits.contains(each.toString()))
                        .map(each -> Named.of(each.toString(), each.wovenClasses())));
    }

    @ParameterizedTest
    @MethodSource("classPaths")
    void retry_knowsItsAnswers_limitsTheCall_andAwaitsARecovery(String classPath) throws IOException {
        try (Application application = new Application(classPath, folder)) {
            assertThat(application.run("lookups").lines())
                    .containsExactly(
                            "answer NoSuchElementException 1", "call timeout IOException 2", "recovery found 4");
        }
    }

    @ParameterizedTest
    @MethodSource("classPaths")
    @SlowExcept(1)
    void onlyTheChangesOfReturnedResults_surviveAKill(String classPath) throws IOException {
        try (Application application = new Application(classPath, folder)) {
            assertThat(application.run("book-rooms inn").lines())
                    .containsExactly("late result kept", "failed result invoice", "atomic free", "journaled free");
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("rooms inn")).isEqualTo("inn [late, free, free]");
        }
    }
}
