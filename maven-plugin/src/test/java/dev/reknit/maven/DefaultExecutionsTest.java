package dev.reknit.maven;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.maven.model.Plugin;
import org.apache.maven.model.PluginExecution;
import org.codehaus.plexus.util.xml.Xpp3Dom;
import org.junit.jupiter.api.Test;

class DefaultExecutionsTest {
    private final Plugin plugin = new Plugin();

    @Test
    void extension_getsTwoExecutionsWithItsConfiguration_once() {
        Xpp3Dom configuration = new Xpp3Dom("configuration");
        configuration.addChild(new Xpp3Dom("excludes"));
        plugin.setConfiguration(configuration);
        plugin.setExtensions(true);

        DefaultExecutions.addTo(plugin);
        DefaultExecutions.addTo(plugin);

        assertThat(plugin.getExecutions()).map(PluginExecution::getPhase).containsExactly("compile", "process-classes");
        assertThat(plugin.getExecutions())
                .map(PluginExecution::getConfiguration)
                .containsOnly(configuration);
    }

    @Test
    void moduleWithoutTheExtension_isUnchanged() {
        DefaultExecutions.addTo(plugin);
        assertThat(plugin.getExecutions()).isEmpty();
    }

    @Test
    void declaredWeave_replacesTheDefaults() {
        addBeside("weave");
        assertThat(plugin.getExecutions()).hasSize(1);
    }

    @Test
    void declaredWeaveTests_keepsTheDefaults() {
        addBeside("weave-tests");
        assertThat(plugin.getExecutions())
                .flatMap(PluginExecution::getGoals)
                .containsExactly("weave-tests", "weave", "weave");
    }

    private void addBeside(String goal) {
        PluginExecution declared = new PluginExecution();
        declared.addGoal(goal);
        plugin.addExecution(declared);
        plugin.setExtensions(true);
        DefaultExecutions.addTo(plugin);
    }
}
