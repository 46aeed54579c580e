package dev.reknit.maven;

import dev.reknit.weaver.LibraryStamp;
import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.NamedLibrary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.project.MavenProject;

/** The classes of the named libraries in an output directory. They are recognized by their {@link LibraryStamp}. */
final class LibraryCopies {
    private LibraryCopies() {}

    /** Finds the named dependencies. One that the container provides, or that only tests use, counts as missing. */
    static List<NamedLibrary> resolve(List<String> names, MavenProject project) {
        List<NamedLibrary> libraries = new ArrayList<>();
        for (String name : names.stream().map(String::strip).distinct().toList()) {
            List<Path> jars = project.getArtifacts().stream()
                    .filter(each -> name.equals(each.getGroupId() + ":" + each.getArtifactId())
                            && each.getArtifactHandler().isAddedToClasspath()
                            && List.of(Artifact.SCOPE_COMPILE, Artifact.SCOPE_RUNTIME)
                                    .contains(each.getScope()))
                    .map(each -> each.getFile().toPath().toAbsolutePath().normalize())
                    .toList();
            libraries.add(new NamedLibrary(name, jars));
        }
        return libraries;
    }

    /** Makes a directory contain exactly the given copies, by path. */
    static void update(Path directory, Map<String, byte[]> copies) throws IOException {
        for (Map.Entry<String, Path> each : FileTrees.list(directory).entrySet()) {
            if (each.getKey().endsWith(".class")
                    && !copies.containsKey(each.getKey())
                    && LibraryStamp.isOn(Files.readAllBytes(each.getValue()))) {
                FileTrees.delete(directory, directory.resolve(each.getKey()));
            }
        }
        for (Map.Entry<String, byte[]> each : copies.entrySet()) {
            if (!FileTrees.hasContent(directory.resolve(each.getKey()), each.getValue())) {
                AtomicFile.write(directory.resolve(each.getKey()), each.getValue());
            }
        }
    }
}
