package dev.reknit.maven;

import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.Locations;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.maven.plugin.MojoExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Parses file parameters. Maven has already prepended the project's folder to each value, even to {@code ~} or a URL.
 */
record PathParameters(File basedir) {
    /** Returns an absolute path. Maven passes null for a list element that is an undefined property. */
    Path path(String parameter, @Nullable File value) throws MojoExecutionException {
        String text = value == null ? "" : value.getPath();
        String prefix = basedir + File.separator;
        try {
            return Locations.path(basedir.toPath(), text.startsWith(prefix) ? text.substring(prefix.length()) : text)
                    .toAbsolutePath()
                    .normalize();
        } catch (LocationException e) {
            throw new MojoExecutionException("Reknit: parameter " + parameter + " = " + e.getMessage(), e);
        }
    }

    List<Path> paths(String parameter, List<File> values) throws MojoExecutionException {
        List<Path> paths = new ArrayList<>();
        for (File each : values) {
            paths.add(path(parameter, each));
        }
        return paths;
    }
}
