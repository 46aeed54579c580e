package dev.reknit.maven;

import org.apache.maven.AbstractMavenLifecycleParticipant;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.model.Plugin;
import org.apache.maven.model.PluginExecution;
import org.apache.maven.project.MavenProject;
import org.codehaus.plexus.util.xml.Xpp3Dom;

/**
 * Binds the goal {@code weave} in each project that declares the plugin with {@code <extensions>true</extensions>},
 * unless the project binds that goal itself. If the project names libraries, it also binds {@code prepare}. Maven
 * finds this class in {@code META-INF/plexus/components.xml}.
 */
public final class DefaultExecutions extends AbstractMavenLifecycleParticipant {
    private static final String GOAL = "weave";

    /** For Maven. */
    public DefaultExecutions() {}

    @Override
    public void afterProjectsRead(MavenSession session) {
        for (MavenProject project : session.getProjects()) {
            for (Plugin plugin : project.getBuildPlugins()) {
                if (plugin.getKey().equals("dev.reknit:reknit-maven-plugin")) {
                    addTo(plugin);
                    if (plugin.isExtensions()
                            && namesLibraries(plugin, project, session)
                            && !binds(plugin, PrepareMojo.GOAL)) {
                        plugin.addExecution(execution(plugin, PrepareMojo.GOAL, "process-resources"));
                    }
                }
            }
        }
    }

    static void addTo(Plugin plugin) {
        if (plugin.isExtensions() && !binds(plugin, GOAL)) {
            plugin.addExecution(execution(plugin, GOAL, "compile"));
            // A compiler that a module declares runs after its parent's plugins of the same phase.
            plugin.addExecution(execution(plugin, GOAL, "process-classes"));
        }
    }

    static boolean binds(Plugin plugin, String goal) {
        return plugin.getExecutions().stream().anyMatch(each -> each.getGoals().contains(goal));
    }

    private static boolean namesLibraries(Plugin plugin, MavenProject project, MavenSession session) {
        return (plugin.getConfiguration() instanceof Xpp3Dom settings && settings.getChild("libraries") != null)
                || project.getProperties().containsKey("reknit.libraries")
                || session.getUserProperties().containsKey("reknit.libraries");
    }

    private static PluginExecution execution(Plugin plugin, String goal, String phase) {
        PluginExecution execution = new PluginExecution();
        execution.setId("reknit-" + phase);
        execution.setPhase(phase);
        execution.addGoal(goal);
        // Maven has already copied the plugin's configuration into the declared executions, and does not do so again.
        if (plugin.getConfiguration() instanceof Xpp3Dom configuration) {
            execution.setConfiguration(new Xpp3Dom(configuration));
        }
        return execution;
    }
}
