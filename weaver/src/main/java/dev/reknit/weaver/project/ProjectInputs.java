package dev.reknit.weaver.project;

import java.nio.file.Path;
import java.util.List;

/**
 * Everything besides the class files that determines how they are woven.
 *
 * @param folder the project's folder, which may have a {@code reknit.rules}
 * @param resources the folder of resources that are packaged with the classes; need not exist
 * @param classPath the directories and jars that the classes see
 * @param otherModules the elements of the class path that should be woven already
 * @param main whether these are the main classes, in which each rule and pattern is expected to match
 * @param libraries the dependencies to weave into the output
 */
public record ProjectInputs(
        Path folder,
        Path resources,
        List<Path> classPath,
        List<Path> otherModules,
        boolean main,
        WeaveOptions options,
        List<NamedLibrary> libraries) {

    /** Creates the inputs of a build that weaves no library. */
    public ProjectInputs(
            Path folder,
            Path resources,
            List<Path> classPath,
            List<Path> otherModules,
            boolean main,
            WeaveOptions options) {
        this(folder, resources, classPath, otherModules, main, options, List.of());
    }
}
