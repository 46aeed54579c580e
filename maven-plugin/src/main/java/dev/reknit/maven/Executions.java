package dev.reknit.maven;

import dev.reknit.weaver.project.WeaveOptions;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.maven.plugin.MojoFailureException;
import org.apache.maven.project.MavenProject;
import org.jspecify.annotations.Nullable;

/**
 * The executions of one build that share their directories and their state. A later one completes the work of an
 * earlier one, and must neither undo it nor repeat its warnings. Not thread-safe.
 */
final class Executions {
    private final Path classes;

    /** For each warning, the ID of the execution that logged it first. */
    private final Map<String, String> warnings = new HashMap<>();

    private @Nullable WeaveOptions latest;

    private boolean isForImage;

    private List<String> libraries = List.of();

    private Executions(Path classes) {
        this.classes = classes;
    }

    static Executions of(MavenProject project, Directories directories, Path report) {
        String key = directories + " " + report;
        if (project.getContextValue(key) instanceof Executions known) {
            return known;
        }
        Executions created = new Executions(directories.from());
        project.setContextValue(key, created);
        return created;
    }

    /**
     * Returns the options of the next execution. One without a configuration of its own weaves the classes that its
     * predecessor selects, also as state. It keeps its other options, since a build may be strict or measure coverage
     * in one execution only.
     *
     * @throws MojoFailureException if its own configuration selects other classes than its predecessor's
     */
    WeaveOptions optionsOf(WeaveOptions given, boolean hasOwnConfiguration) throws MojoFailureException {
        if (latest != null && !hasOwnConfiguration) {
            return new WeaveOptions(
                    latest.includes(),
                    latest.excludes(),
                    latest.rules(),
                    given.tracking(),
                    given.failOnError(),
                    given.failOnWarning(),
                    given.state() || latest.state(),
                    given.coverage());
        }
        if (latest != null && !selection(latest).equals(selection(given))) {
            throw new MojoFailureException("Reknit: two executions weave " + classes + ", one with " + selection(latest)
                    + " and one with " + selection(given) + "; merge them, or give each its own reportDirectory");
        }
        latest = given;
        return given;
    }

    /** Returns the libraries that the next execution names, or else those of its predecessor. */
    List<String> librariesOf(List<String> given) {
        libraries = given.isEmpty() ? libraries : given;
        return libraries;
    }

    /** Returns whether the next execution or an earlier one asks for the metadata of a native image. */
    boolean wantsImageMetadata(boolean asks) {
        isForImage |= asks;
        return isForImage;
    }

    /** Returns whether an execution should log a warning, which is so unless another one has logged it. */
    boolean shouldLog(String executionId, String warning) {
        return warnings.computeIfAbsent(warning, _ -> executionId).equals(executionId);
    }

    private static String selection(WeaveOptions options) {
        return "includes " + options.includes() + ", excludes " + options.excludes() + ", rules " + options.rules();
    }
}
