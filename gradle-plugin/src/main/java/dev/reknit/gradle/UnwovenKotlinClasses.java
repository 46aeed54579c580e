package dev.reknit.gradle;

import java.io.File;
import java.util.List;
import java.util.concurrent.Callable;
import org.gradle.api.Project;
import org.gradle.api.file.Directory;
import org.gradle.api.file.FileTreeElement;
import org.gradle.api.file.SourceDirectorySet;
import org.gradle.api.provider.Provider;
import org.gradle.api.specs.Spec;
import org.gradle.api.tasks.SourceSet;
import org.gradle.api.tasks.SourceSetContainer;
import org.gradle.jvm.tasks.Jar;

/**
 * Matches the output of Kotlin's compiler. Kotlin's plugin adds this output to the jar and to the class paths of
 * associated compilations, in addition to the source set's output.
 */
final class UnwovenKotlinClasses implements Spec<FileTreeElement> {
    private final Provider<Directory> folder;

    private UnwovenKotlinClasses(Provider<Directory> folder) {
        this.folder = folder;
    }

    static void excludeFromJar(Project project, SourceSet sources) {
        if (sources.getExtensions().findByName("kotlin") instanceof SourceDirectorySet kotlin) {
            project.getTasks().withType(Jar.class).configureEach(jar -> {
                if (jar.getName().equals(sources.getJarTaskName())) {
                    jar.exclude(new UnwovenKotlinClasses(kotlin.getClassesDirectory()));
                }
            });
        }
    }

    static void excludeFromClassPath(Project project, SourceSet sources) {
        SourceSetContainer all = project.getExtensions().getByType(SourceSetContainer.class);
        Callable<List<Directory>> folders = () -> all.stream()
                .map(each -> each.getExtensions().findByName("kotlin"))
                .filter(SourceDirectorySet.class::isInstance)
                .map(each ->
                        ((SourceDirectorySet) each).getDestinationDirectory().get())
                .toList();
        project.getPluginManager()
                .withPlugin(
                        "org.jetbrains.kotlin.jvm",
                        kotlin -> sources.setRuntimeClasspath(
                                sources.getRuntimeClasspath().minus(project.files(folders))));
    }

    @Override
    public boolean isSatisfiedBy(FileTreeElement element) {
        // Compare the name first, because asking an archive entry for its file would extract the entry.
        File unwoven = element.getRelativePath().getFile(folder.get().getAsFile());
        return unwoven.isFile() && unwoven.equals(element.getFile());
    }
}
