package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.nio.file.Path;
import org.apache.maven.plugin.MojoExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PathParametersTest {
    @Test
    void valueThatMavenResolvedAgainstTheProject_isReadAsTyped(@TempDir File project) throws MojoExecutionException {
        PathParameters parameters = new PathParameters(project);

        assertThat(parameters.path("rules", new File(project, "a.rules")))
                .isEqualTo(project.toPath().resolve("a.rules"));
        assertThat(parameters.path("rules", new File(project, "~/a.rules")))
                .isEqualTo(Path.of(System.getProperty("user.home"), "a.rules"));
        assertThatThrownBy(() -> parameters.path("outputDirectory", new File(project, "${woven}/classes")))
                .hasMessageContainingAll("outputDirectory", "${woven}", "unresolved");
        assertThatThrownBy(() -> parameters.path("rules", null)).hasMessageContainingAll("rules", "empty");
    }
}
