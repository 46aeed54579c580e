package dev.reknit.releases;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.launcher.SlowExcept;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The classes that 6694f5d6 and each later release wove run on this runtime, even if that release stored nothing new. */
@Tag("integration")
@EnabledOnOs(value = OS.LINUX, disabledReason = "the application runs under /proc/self/cwd")
class RecentClassesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#since6694f5d6")
    void resilient_retriesTimesOutAndRejects(Release release) throws IOException {
        try (Application application = new Application(release.wovenClasses(), folder)) {
            assertThat(application.run("remote").lines())
                    .containsExactly("retry 3", "timeout TimeoutException", "breaker CircuitBreakerOpenException");
        }
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#since6694f5d6")
    @SlowExcept(3)
    void earlierAnnotations_takeEffect(Release release) throws IOException {
        new WovenClassesTest().stampedGates_haveAllTheseEffects(release, folder);
    }

    @ParameterizedTest
    @MethodSource("dev.reknit.releases.Release#since6694f5d6")
    @SlowExcept(1)
    void durableClasses_writeAStoreThatClassesOfThisBuildRecover(Release release) throws IOException {
        String written;
        try (Application application = new Application(release.wovenClasses(), folder)) {
            application.run("stock 5", "order tea 3.50", "deposit ann 100", "checkpoint", "pay ann", "ticket");
            written = application.run("state");
        }
        try (Application application = new Application(Release.THIS_BUILD, folder)) {
            assertThat(application.run("state")).isEqualTo(written).contains("tea", "ann");
        }
    }
}
