package dev.reknit.maven;

import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.project.ProjectWeaver;
import dev.reknit.weaver.project.WeaveOptions;
import dev.reknit.weaver.project.WovenProject;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.WeaveReport;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.maven.artifact.DependencyResolutionRequiredException;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;

/**
 * Prints which methods and fields of the project's classes and test classes are guarded, and by what.
 * It reads the class files and changes nothing; the project must have been compiled.
 */
@Mojo(name = "report", requiresDependencyResolution = ResolutionScope.TEST, threadSafe = true)
public final class ReportMojo extends AbstractMojo {
    @Parameter(defaultValue = "${project}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private MavenProject project;

    /** The directory of the project's classes. */
    @Parameter(property = "reknit.classesDirectory", defaultValue = "${project.build.outputDirectory}", required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File classesDirectory;

    /** The directory of the project's test classes. */
    @Parameter(
            property = "reknit.testClassesDirectory",
            defaultValue = "${project.build.testOutputDirectory}",
            required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File testClassesDirectory;

    /** Rule files, as for the {@code weave} goal. */
    @Parameter(property = "reknit.rules")
    private List<File> rules = List.of();

    /** For Maven. */
    public ReportMojo() {}

    @Override
    public void execute() throws MojoExecutionException {
        List<Path> classPath = new ArrayList<>();
        try {
            project.getTestClasspathElements().forEach(each -> classPath.add(Path.of(each)));
            report(classPath);
        } catch (IOException | DependencyResolutionRequiredException failure) {
            throw new MojoExecutionException("Reknit could not read the classes: " + failure, failure);
        }
    }

    private void report(List<Path> elements) throws IOException, MojoExecutionException {
        PathParameters parameters = new PathParameters(project.getBasedir());
        WeaveReport report = new WeaveReport();
        List<String> notWoven = new ArrayList<>();
        WeaveOptions options =
                new WeaveOptions(List.of(), List.of(), parameters.paths("rules", rules), true, false, false);
        for (Path each : List.of(
                parameters.path("classesDirectory", classesDirectory),
                parameters.path("testClassesDirectory", testClassesDirectory))) {
            WovenProject woven = ProjectWeaver.weave(
                    FileTrees.classes(each),
                    new ProjectInputs(project.getBasedir().toPath(), each, elements, List.of(), false, options));
            for (ClassReport type : woven.report().classes()) {
                report.add(type);
                if (woven.rewritten().containsKey(type.className().replace('.', '/') + ".class")) {
                    notWoven.add(type.className());
                }
            }
        }
        report.text().lines().forEach(getLog()::info);
        if (!notWoven.isEmpty()) {
            getLog().warn("Not woven yet: " + String.join(", ", notWoven) + "; run: mvn process-test-classes");
        }
    }
}
