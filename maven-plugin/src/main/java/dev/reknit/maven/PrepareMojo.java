package dev.reknit.maven;

import dev.reknit.weaver.project.NamedLibrary;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;

/**
 * Deletes the woven libraries of an earlier build from the output directory, if their jars have changed. The compiler
 * would otherwise see the classes of the former version. The plugin binds this goal itself if it is an extension.
 */
@Mojo(
        name = PrepareMojo.GOAL,
        defaultPhase = LifecyclePhase.PROCESS_RESOURCES,
        requiresDependencyResolution = ResolutionScope.COMPILE_PLUS_RUNTIME,
        threadSafe = true)
public final class PrepareMojo extends AbstractMojo {
    static final String GOAL = "prepare";

    /** The project whose classes are woven. */
    @Parameter(defaultValue = "${project}", readonly = true, required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private MavenProject project;

    /** The dependencies to weave, as for the goal {@code weave}. */
    @Parameter(property = "reknit.libraries")
    private List<String> libraries = List.of();

    /** Where the plugin keeps its files, as for the goal {@code weave}. */
    @Parameter(property = "reknit.reportDirectory", defaultValue = "${project.build.directory}/reknit")
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File reportDirectory;

    /** For Maven. */
    public PrepareMojo() {}

    @Override
    public void execute() throws MojoExecutionException {
        Path classes = Path.of(project.getBuild().getOutputDirectory());
        Path record = reportDirectory.toPath().resolve("libraries.state");
        try {
            StringBuilder jars = new StringBuilder();
            for (NamedLibrary library : LibraryCopies.resolve(libraries, project)) {
                for (Path each : library.jars()) {
                    jars.append(Fingerprint.stamp(each)).append('\n');
                }
            }
            if (!Files.exists(record) || !Files.readString(record).contentEquals(jars)) {
                LibraryCopies.update(classes, Map.of());
                AtomicFile.writeIfDifferent(record, jars.toString());
            }
        } catch (IOException failure) {
            throw new MojoExecutionException("Reknit could not prepare " + classes + ": " + failure, failure);
        }
    }
}
