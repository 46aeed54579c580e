package dev.reknit.gradle;

import java.io.File;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.gradle.api.GradleException;
import org.gradle.api.Plugin;
import org.gradle.api.Project;
import org.gradle.api.artifacts.Configuration;
import org.gradle.api.artifacts.component.ModuleComponentIdentifier;
import org.gradle.api.artifacts.component.ProjectComponentIdentifier;
import org.gradle.api.artifacts.result.ResolvedArtifactResult;
import org.gradle.api.file.ConfigurableFileCollection;
import org.gradle.api.file.Directory;
import org.gradle.api.file.DirectoryProperty;
import org.gradle.api.file.FileCollection;
import org.gradle.api.plugins.JavaBasePlugin;
import org.gradle.api.provider.Property;
import org.gradle.api.provider.Provider;
import org.gradle.api.tasks.SourceSet;
import org.gradle.api.tasks.SourceSetContainer;
import org.gradle.api.tasks.TaskProvider;

/**
 * Gives each source set a {@link WeaveTask}, and makes its output the classes of the source set. Jars, tests and other
 * projects thus see only woven classes. No two tasks write to one folder, which keeps incremental compilation and the
 * build cache intact.
 */
public final class ReknitGradlePlugin implements Plugin<Project> {
    @Override
    public void apply(Project project) {
        WeaveSettings settings = project.getExtensions().create("reknit", WeaveSettings.class);
        defaultTo(project, settings.getTracking(), "reknit.tracking", true);
        defaultTo(project, settings.getState(), "reknit.state", false);
        defaultTo(project, settings.getCoverage(), "reknit.coverage", false);
        defaultTo(project, settings.getFailOnError(), "reknit.failOnError", true);
        defaultTo(project, settings.getFailOnWarning(), "reknit.failOnWarning", false);
        defaultTo(project, settings.getSkip(), "reknit.skip", false);
        defaultTo(project, settings.getNativeImage(), "reknit.nativeImage", false);
        TaskProvider<ReportTask> report = project.getTasks().register("reknitReport", ReportTask.class, task -> {
            task.setGroup("help");
            task.setDescription("Prints the policies of all guarded methods and fields.");
        });
        project.getPlugins()
                .withType(
                        JavaBasePlugin.class,
                        java -> project.getExtensions()
                                .getByType(SourceSetContainer.class)
                                .all(sources -> {
                                    TaskProvider<WeaveTask> weave = addTask(project, sources, settings);
                                    report.configure(
                                            task -> task.getReports().from(weave.flatMap(WeaveTask::getTextReport)));
                                }));
        for (String each : List.of("com.android.base", "org.jetbrains.kotlin.multiplatform")) {
            project.getPluginManager().withPlugin(each, unsupported -> {
                throw new GradleException("Reknit cannot weave " + project + ", because " + each
                        + " does not package the classes of Java source sets; move the annotated"
                        + " classes to a JVM project");
            });
        }
    }

    private static void defaultTo(Project project, Property<Boolean> setting, String property, boolean standard) {
        String value = project.getProviders().gradleProperty(property).getOrElse(String.valueOf(standard));
        if (!List.of("", "true", "false").contains(value)) {
            throw new GradleException("Reknit: the property " + property + " is \"" + value + "\"; use true or false");
        }
        setting.convention(!value.equals("false"));
    }

    private static TaskProvider<WeaveTask> addTask(Project project, SourceSet sources, WeaveSettings settings) {
        ConfigurableFileCollection compiled = project.files();
        TaskProvider<WeaveTask> weave = project.getTasks()
                .register(sources.getTaskName("weave", "classes"), WeaveTask.class, task -> {
                    task.setDescription("Weaves the " + sources.getName() + " classes.");
                    task.getSettings().set(settings);
                    task.getCompiledClasses().from(compiled);
                    configureInputs(project, sources, settings, task);
                    DirectoryProperty build = project.getLayout().getBuildDirectory();
                    task.getDestinationDirectory().convention(build.dir("classes/reknit/" + sources.getName()));
                    task.getTextReport().convention(build.file("reports/reknit/" + sources.getName() + ".txt"));
                    task.getJsonReport().convention(build.file("reports/reknit/" + sources.getName() + ".json"));
                });
        project.getTasks().named(sources.getClassesTaskName()).configure(task -> task.dependsOn(weave));
        replaceClasses(project, sources, compiled, weave.flatMap(WeaveTask::getDestinationDirectory));
        return weave;
    }

    private static void configureInputs(Project project, SourceSet sources, WeaveSettings settings, WeaveTask task) {
        Configuration runtime = project.getConfigurations().getByName(sources.getRuntimeClasspathConfigurationName());
        // The runtime class path comes first, because on the compile class path other projects offer their classes
        // without resources.
        task.getClasspath().from(runtime, (Callable<FileCollection>) sources::getCompileClasspath);
        task.getOtherProjects()
                .from(runtime.getIncoming()
                        .artifactView(view -> view.componentFilter(id -> id instanceof ProjectComponentIdentifier))
                        .getFiles());
        Provider<Map<File, String>> jars = runtime.getIncoming()
                .artifactView(view -> view.componentFilter(id -> id instanceof ModuleComponentIdentifier))
                .getArtifacts()
                .getResolvedArtifacts()
                .map(ReknitGradlePlugin::namesByFile);
        // The configuration cache resolves and stores internal properties too, which only named libraries need.
        Provider<Map<File, String>> none = project.provider(Map::of);
        task.getDependencies().set(settings.getLibraries().flatMap(names -> names.isEmpty() ? none : jars));
        task.getProjectDirectory().set(project.getLayout().getProjectDirectory());
        task.getResourcesDirectory()
                .fileProvider(project.provider(() -> sources.getOutput().getResourcesDir()));
        task.dependsOn(sources.getProcessResourcesTaskName());
        task.getMain().set(SourceSet.isMain(sources));
    }

    private static Map<File, String> namesByFile(Set<ResolvedArtifactResult> artifacts) {
        Map<File, String> names = new LinkedHashMap<>();
        for (ResolvedArtifactResult each : artifacts) {
            if (each.getId().getComponentIdentifier() instanceof ModuleComponentIdentifier id) {
                names.put(each.getFile(), id.getGroup() + ":" + id.getModule());
            }
        }
        return names;
    }

    private static void replaceClasses(
            Project project, SourceSet sources, ConfigurableFileCollection compiled, Provider<Directory> woven) {
        ConfigurableFileCollection classes =
                (ConfigurableFileCollection) sources.getOutput().getClassesDirs();
        Runnable replace = () -> {
            compiled.from(classes.getFrom().stream()
                            .filter(each -> each != woven)
                            .toArray())
                    .builtBy(classes.getBuiltBy().toArray());
            classes.setFrom(woven);
        };
        // Exclude the unwoven classes now, before the script can read the class path, and again below, after the script
        // may have extended it.
        UnwovenKotlinClasses.excludeFromClassPath(project, sources);
        // Any plugin may add a compiler, and the script may read the folders right afterwards.
        project.getPlugins().all(_ -> replace.run());
        project.afterEvaluate(first -> {
            replace.run();
            // The nested action runs after those of other plugins.
            project.afterEvaluate(last -> {
                replace.run();
                UnwovenKotlinClasses.excludeFromJar(project, sources);
                UnwovenKotlinClasses.excludeFromClassPath(project, sources);
                // Forbid changes, because a folder that is added later would silently stay unwoven.
                classes.disallowChanges();
            });
        });
    }
}
