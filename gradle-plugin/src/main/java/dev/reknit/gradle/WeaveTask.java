package dev.reknit.gradle;

import dev.reknit.weaver.project.ImageMetadata;
import dev.reknit.weaver.project.NamedLibrary;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveFailedException;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import dev.reknit.weaver.report.WeaveReport;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.gradle.api.DefaultTask;
import org.gradle.api.file.ConfigurableFileCollection;
import org.gradle.api.file.DirectoryProperty;
import org.gradle.api.file.FileCollection;
import org.gradle.api.file.RegularFileProperty;
import org.gradle.api.provider.MapProperty;
import org.gradle.api.provider.Property;
import org.gradle.api.tasks.CacheableTask;
import org.gradle.api.tasks.Classpath;
import org.gradle.api.tasks.IgnoreEmptyDirectories;
import org.gradle.api.tasks.Input;
import org.gradle.api.tasks.InputFiles;
import org.gradle.api.tasks.Nested;
import org.gradle.api.tasks.OutputDirectory;
import org.gradle.api.tasks.OutputFile;
import org.gradle.api.tasks.PathSensitive;
import org.gradle.api.tasks.PathSensitivity;
import org.gradle.api.tasks.TaskAction;

/** Weaves the output of all compilers of a source set into one folder. The compilers' folders stay unchanged. */
@CacheableTask
public abstract class WeaveTask extends DefaultTask {
    /** The project's settings. */
    @Nested
    public abstract Property<WeaveSettings> getSettings();

    /** The output folders of the compilers. */
    @InputFiles
    @IgnoreEmptyDirectories
    @PathSensitive(PathSensitivity.RELATIVE)
    public abstract ConfigurableFileCollection getCompiledClasses();

    /** The dependencies. The weaver reads their private fields and code, so more than their ABI is an input. */
    @Classpath
    public abstract ConfigurableFileCollection getClasspath();

    /** The outputs of other projects. Those on the class path are checked for unwoven policies. */
    public abstract ConfigurableFileCollection getOtherProjects();

    /** The jars of the class path at run time, each with its {@code group:name}; empty unless libraries are named. */
    public abstract MapProperty<File, String> getDependencies();

    /** The project's folder, which may have a {@code reknit.rules}. */
    public abstract DirectoryProperty getProjectDirectory();

    /** The processed resources of the source set. */
    public abstract DirectoryProperty getResourcesDirectory();

    /** Whether these are the main classes, in which each rule and pattern is expected to match. */
    @Input
    public abstract Property<Boolean> getMain();

    /** The folder for all classes, woven or not. Other files in it are deleted. */
    @OutputDirectory
    public abstract DirectoryProperty getDestinationDirectory();

    /** The weave report as text. */
    @OutputFile
    public abstract RegularFileProperty getTextReport();

    /** The weave report as JSON. */
    @OutputFile
    public abstract RegularFileProperty getJsonReport();

    /** Returns the rule file in the project's folder, which need not exist. */
    @InputFiles
    @PathSensitive(PathSensitivity.NONE)
    public FileCollection getProjectRules() {
        return getProjectDirectory().files("reknit.rules");
    }

    /** Returns the resources that the weaver reads. Other tasks may write further files to their folder. */
    @InputFiles
    @PathSensitive(PathSensitivity.RELATIVE)
    public FileCollection getWeaverResources() {
        return getResourcesDirectory()
                .files("reknit.rules", "reknit.properties", "reknit.classes", "META-INF/services");
    }

    /** Returns the rule files in order. Order affects the result, but not the fingerprint of a file collection. */
    @Input
    public List<String> getRuleOrder() {
        File project = getProjectDirectory().get().getAsFile();
        return paths(getSettings().get().getRules()).stream()
                .map(each -> project.toURI().relativize(each.toUri()).toString())
                .toList();
    }

    /** Returns the version of the JDK whose classes the weaver reads. */
    @Input
    public int getJavaVersion() {
        return Runtime.version().feature();
    }

    /** Weaves all classes, and writes those that differ from the last build's. */
    @TaskAction
    public void weave() throws IOException, WeaveFailedException {
        MergedOutput output = new MergedOutput(paths(getCompiledClasses()));
        Path destination = getDestinationDirectory().get().getAsFile().toPath();
        SortedMap<String, byte[]> classes = output.classes();
        if (classes.isEmpty() || getSettings().get().getSkip().get()) {
            write(new WeaveReport());
            output.write(destination, Map.of());
            return;
        }
        ProjectInputs inputs = projectInputs();
        WovenProject woven = ProjectWeaver.weave(classes, inputs);
        write(woven.report());
        woven.check(inputs.options(), new GradleTool(getLogger()));
        if (getSettings().get().getNativeImage().get()) {
            classes.putAll(woven.rewritten());
            output.addGenerated(ImageMetadata.generate(classes, inputs));
        }
        output.addGenerated(woven.libraries());
        output.write(destination, woven.rewritten());
        getLogger().lifecycle(woven.summary(classes.size(), classes.keySet()));
    }

    private ProjectInputs projectInputs() {
        WeaveSettings settings = getSettings().get();
        WeaveOptions options = new WeaveOptions(
                settings.getIncludes().get(),
                settings.getExcludes().get(),
                paths(settings.getRules()),
                settings.getTracking().get(),
                settings.getFailOnError().get(),
                settings.getFailOnWarning().get(),
                settings.getState().get(),
                settings.getCoverage().get());
        // Annotation processors write service files beside the classes.
        List<Path> classPath = paths(getCompiledClasses().plus(getClasspath()));
        return new ProjectInputs(
                getProjectDirectory().get().getAsFile().toPath(),
                getResourcesDirectory().get().getAsFile().toPath(),
                classPath,
                paths(getOtherProjects()).stream().filter(classPath::contains).toList(),
                getMain().get(),
                options,
                getMain().get()
                        ? settings.getLibraries().get().stream()
                                .distinct()
                                .map(this::library)
                                .toList()
                        : List.of());
    }

    private NamedLibrary library(String name) {
        return new NamedLibrary(
                name,
                getDependencies().get().entrySet().stream()
                        .filter(each -> each.getValue().equals(name))
                        .map(each -> each.getKey().toPath())
                        .toList());
    }

    private void write(WeaveReport report) throws IOException {
        Files.writeString(getTextReport().get().getAsFile().toPath(), report.text());
        Files.writeString(getJsonReport().get().getAsFile().toPath(), report.json());
    }

    private static List<Path> paths(FileCollection files) {
        return files.getFiles().stream().map(File::toPath).toList();
    }
}
