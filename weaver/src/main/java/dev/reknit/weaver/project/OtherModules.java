package dev.reknit.weaver.project;

import dev.reknit.runtime.durable.Delivered;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds other modules whose classes have unwoven policies, which would have no effect at run time. Classes meant for
 * another weaver or the agent are reported too, because they look the same.
 */
final class OtherModules {
    private static final int MAX_NAMES = 3;

    /** The runtime only reads the annotations of this class of its own, so it is never woven. */
    private static final String DECLARATIONS = Delivered.class.getName().replace('.', '/') + ".class";

    private OtherModules() {}

    /**
     * Returns a warning for each module with unwoven policies.
     *
     * @param modules directories and jars
     */
    static List<Problem> unwoven(Collection<Path> modules, ClassIndex index) throws IOException {
        List<Problem> found = new ArrayList<>();
        for (Path each : modules) {
            List<String> classes = new ArrayList<>();
            ClassPath.classFiles(each, (name, classFile) -> {
                if (!name.equals(DECLARATIONS) && isUnwoven(classFile, index)) {
                    classes.add(
                            name.substring(0, name.length() - ".class".length()).replace('/', '.'));
                }
            });
            if (!classes.isEmpty()) {
                String names = classes.stream().sorted().limit(MAX_NAMES).collect(Collectors.joining(", "));
                int more = classes.size() - MAX_NAMES;
                found.add(Problem.at(
                        each.toString(),
                        Problem.Severity.WARNING,
                        "has classes whose policies are not woven: " + names
                                + (more > 0 ? " and " + more + " more" : "")
                                + "; add this plugin to that module, or run the program with the agent"));
            }
        }
        return found;
    }

    private static boolean isUnwoven(byte[] classFile, ClassIndex index) {
        Weaver weaver = Weaver.standard();
        if (!weaver.mayConcern(classFile, index::passesOnAnnotations)) {
            return false;
        }
        try {
            ClassModel type = index.whole(classFile);
            return !type.isWoven() && !weaver.plan(type, classFile, index).isEmpty();
        } catch (ClassFileException unreadable) {
            return false;
        }
    }
}
