package dev.reknit.gradle;

import java.io.File;
import org.gradle.api.Project;
import org.gradle.api.file.Directory;
import org.gradle.api.file.FileTreeElement;
import org.gradle.api.file.SourceDirectorySet;
import org.gradle.api.provider.Provider;
import org.gradle.api.specs.Spec;
import org.gradle.api.tasks.SourceSet;
import org.gradle.jvm.tasks.Jar;

/** Matches the output of Kotlin's compiler, which Kotlin's plugin adds to the jar besides the source set's output. */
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

    @Override
    public boolean isSatisfiedBy(FileTreeElement element) {
        // Asking an entry of an archive for its file extracts it, so the name is compared first.
        File unwoven = element.getRelativePath().getFile(folder.get().getAsFile());
        return unwoven.isFile() && unwoven.equals(element.getFile());
    }
}
