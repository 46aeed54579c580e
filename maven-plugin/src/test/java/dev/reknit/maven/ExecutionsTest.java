package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.weaver.project.WeaveOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.plugin.logging.SystemStreamLog;
import org.apache.maven.project.MavenProject;
import org.junit.jupiter.api.Test;

/** The README's POM has two executions that weave the same folder. */
class ExecutionsTest {
    private static final WeaveOptions DEFAULTS = options(List.of(), false);
    private static final WeaveOptions STATE = options(List.of(), true);
    private static final WeaveOptions EXCLUDING = options(List.of("com.acme.generated"), false);

    private final MavenProject project = new MavenProject();

    @Test
    void executionWithoutOwnConfiguration_selectsTheClassesOfItsPredecessor() throws MojoFailureException {
        for (WeaveOptions first : List.of(STATE, EXCLUDING)) {
            String folder = first.state() ? "state" : "excluding";
            weaving(folder).optionsOf(first, true);

            assertThat(weaving(folder).optionsOf(DEFAULTS, false)).isEqualTo(first);
        }
    }

    @Test
    void executionWithoutOwnConfiguration_keepsTheOptionsThatSelectNoClasses() throws MojoFailureException {
        WeaveOptions first = new WeaveOptions(
                List.of(),
                List.of(),
                List.of(),
                /* tracking= */ false,
                /* failOnError= */ false,
                /* failOnWarning= */ true,
                /* state= */ false,
                /* coverage= */ true);
        weaving("classes").optionsOf(first, true);

        assertThat(weaving("classes").optionsOf(DEFAULTS, false)).isEqualTo(DEFAULTS);
    }

    @Test
    void stateOfThePlugin_isNotSwitchedOffByAPredecessor() throws MojoFailureException {
        weaving("classes").optionsOf(DEFAULTS, true);

        assertThat(weaving("classes").optionsOf(STATE, false)).isEqualTo(STATE);
    }

    @Test
    void executionWithOwnConfiguration_keepsIt_unlessItSelectsOtherClasses() throws MojoFailureException {
        weaving("classes").optionsOf(DEFAULTS, false);

        assertThat(weaving("classes").optionsOf(STATE, true)).isEqualTo(STATE);
        assertThatThrownBy(() -> weaving("classes").optionsOf(EXCLUDING, true))
                .hasMessageContainingAll("two executions", "com.acme.generated");
    }

    @Test
    void executionForAnotherFolder_isIndependent() throws MojoFailureException {
        weaving("classes").optionsOf(STATE, true);

        assertThat(weaving("other").optionsOf(DEFAULTS, false)).isEqualTo(DEFAULTS);
    }

    @Test
    void warning_isLoggedOnlyByTheExecutionThatFoundItFirst() {
        assertThat(logged("default", "java")).containsExactly("java");
        assertThat(logged("late", "java", "kotlin")).containsExactly("kotlin");
        // An IDE runs the same execution again after each change.
        assertThat(logged("default", "java")).containsExactly("java");
    }

    private List<String> logged(String id, String... warnings) {
        List<String> lines = new ArrayList<>();
        SystemStreamLog log = new SystemStreamLog() {
            @Override
            public void warn(CharSequence line) {
                lines.add(line.toString());
            }
        };
        List.of(warnings)
                .forEach(new MavenTool(log, "1", line -> weaving("classes").shouldLog(id, line))::warn);
        return lines;
    }

    private Executions weaving(String folder) {
        return Executions.of(project, new Directories(Path.of(folder), Path.of(folder)), Path.of("weave"));
    }

    private static WeaveOptions options(List<String> excludes, boolean state) {
        return new WeaveOptions(List.of(), excludes, List.of(), true, true, false, state, false);
    }
}
