package dev.reknit.maven;

import java.io.File;
import java.util.ArrayList;
import java.util.List;
import org.apache.maven.artifact.DependencyResolutionRequiredException;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.plugins.annotations.ResolutionScope;
import org.apache.maven.project.MavenProject;
import org.jspecify.annotations.Nullable;

/** Weaves the project's classes. Invalid annotations fail the build, which lists all of them. */
@Mojo(
        name = "weave",
        defaultPhase = LifecyclePhase.PROCESS_CLASSES,
        requiresDependencyResolution = ResolutionScope.COMPILE_PLUS_RUNTIME,
        threadSafe = true)
public final class WeaveMojo extends AbstractWeaveMojo {
    /** The directory whose classes are woven. */
    @Parameter(property = "reknit.classesDirectory", defaultValue = "${project.build.outputDirectory}", required = true)
    @SuppressWarnings("NullAway.Init") // set by Maven
    private File classesDirectory;

    /**
     * Where woven classes are written. Default: in place. If this is another directory, all other files are copied
     * there too, and files deleted from {@code classesDirectory} are deleted there. Configure packaging and tests to
     * use that directory.
     */
    @Parameter(property = "reknit.outputDirectory")
    private @Nullable File outputDirectory;

    /**
     * The dependencies to weave, each as {@code groupId:artifactId}, so that a checkpointed call logs the changes of
     * their objects instead of copying them. Their classes are written to the output directory.
     */
    @Parameter(property = "reknit.libraries")
    private List<String> libraries = List.of();

    /** For Maven. */
    public WeaveMojo() {}

    @Override
    String fileName() {
        return "weave";
    }

    @Override
    File classesDirectory() {
        return classesDirectory;
    }

    @Override
    List<String> libraries() {
        return libraries;
    }

    @Override
    boolean isForMainClasses() {
        return true;
    }

    @Override
    @Nullable
    File outputDirectory() {
        return outputDirectory;
    }

    @Override
    List<String> classPath(MavenProject project) throws DependencyResolutionRequiredException {
        List<String> elements = new ArrayList<>(project.getCompileClasspathElements());
        elements.addAll(project.getRuntimeClasspathElements());
        return elements;
    }
}
