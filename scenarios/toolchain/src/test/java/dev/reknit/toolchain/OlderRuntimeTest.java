package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.weaver.Weaver;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A build whose runtime is of another release than its plugin. */
class OlderRuntimeTest {
    @ParameterizedTest
    @CsvSource({"NO_NUMBER, 0, 1", "NUMBER, -1, 1", "NUMBER, 0, 0", "NUMBER, 1, 0"})
    void onlyAnOlderRuntime_isReported_andAStrictBuildPasses(
            String field, int offset, int warnings, @TempDir Path folder) throws Exception {
        String release = "package dev.reknit.runtime.internal; class ReleaseName { static final int %s = %d; }"
                .formatted(field, ReleaseName.NUMBER + offset);
        Build runtime = new Build(
                folder.resolve("runtime"),
                Map.of("Woven", "package dev.reknit.runtime; @interface Woven {}", "ReleaseName", release));
        Path manifest = Files.writeString(
                folder.resolve("manifest"), "Implementation-Version: 0.0.9\nImplementation-Build: 0123456789\n");
        Path jar = folder.resolve("runtime.jar");
        Build.tool("jar", "cfm", jar, manifest, "-C", runtime.classes, ".");
        Build build = new Build(folder, Map.of("Shop", "class Shop { @dev.reknit.Retry void call() {} }"), jar);
        String weaver = ReleaseName.of(Weaver.class);

        assertThat(build.weave(false))
                .hasSize(warnings)
                .allSatisfy(each -> assertThat(each).contains("runtime 0.0.9 (commit 01234567)", "weaver " + weaver));
    }
}
