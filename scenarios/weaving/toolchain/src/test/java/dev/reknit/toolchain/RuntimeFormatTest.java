package dev.reknit.toolchain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.launcher.ChildJvm;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.internal.ReleaseName;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.project.WeaveFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program whose runtime is of another release than its plugin or agent. */
class RuntimeFormatTest {
    private static final Map<String, String> SHOP = Map.of("Shop", """
            class Shop {
                @dev.reknit.Retry
                public static void main(String[] arguments) { System.out.println("has run"); }
            }""");

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"Unnumbered, 0", "WeavingFormat, -1", "WeavingFormat, 1"})
    void runtimeOfAnotherFormat_failsTheBuild(String type, int offset) throws Exception {
        Build build = new Build(folder, SHOP, runtime(type, offset));
        if (type.equals("Unnumbered")) {
            build.classPath.remove(Build.locate(WeavingFormat.class.getName()));
            build.classPath.remove(Path.of(System.getProperty("reknit.toolchain.agent")));
        }

        assertThatThrownBy(() -> build.weave(false))
                .isInstanceOf(WeaveFailedException.class)
                .hasMessageContainingAll(
                        "runtime 0.0.9 (commit 01234567)",
                        "weaver " + ReleaseName.of(Weaver.class),
                        "use the same release");
    }

    @Test
    void otherReleaseOfTheSameFormat_isAccepted() throws Exception {
        assertThat(new Build(folder, SHOP, runtime("WeavingFormat", 0)).weave(false))
                .isEmpty();
    }

    /** A runtime on the module path takes precedence over that in the agent's jar. */
    @ParameterizedTest
    @CsvSource({"Unnumbered, 0", "WeavingFormat, 1"})
    void runtimeOfAnotherFormat_keepsAProgramWithTheAgentFromStarting(String type, int offset) throws Exception {
        Process program = ChildJvm.java()
                .options("-javaagent:" + System.getProperty("reknit.toolchain.agent"))
                .options("-p", runtime(type, offset).toString(), "--add-modules", "ALL-MODULE-PATH")
                .classPath(new Build(folder, SHOP).classes.toString())
                .main("Shop", List.of())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("another weaving format", "use the same release")
                .doesNotContain("has run");
        assertThat(program.waitFor()).isEqualTo(1);
    }

    private Path runtime(String type, int offset) throws IOException {
        String format = "package dev.reknit.runtime; public class %s { public static final int NUMBER = %d; }"
                .formatted(type, WeavingFormat.NUMBER + offset);
        Map<String, String> sources = Map.of(
                "Woven",
                "package dev.reknit.runtime; @interface Woven {}",
                "Api",
                "package dev.reknit; class Api {}",
                type,
                format);
        Path manifest = Files.writeString(
                folder.resolve("manifest"), "Implementation-Version: 0.0.9\nImplementation-Build: 0123456789\n");
        Path jar = folder.resolve("runtime.jar");
        Build.tool("jar", "cfm", jar, manifest, "-C", new Build(folder.resolve("runtime"), sources).classes, ".");
        return jar;
    }
}
