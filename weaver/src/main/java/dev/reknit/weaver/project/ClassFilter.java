package dev.reknit.weaver.project;

import dev.reknit.weaver.ClassNamePattern;
import dev.reknit.weaver.check.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects classes by {@linkplain ClassNamePattern name}. If there are no include patterns, every class is included. An
 * exclude pattern takes precedence over an include pattern.
 */
final class ClassFilter {
    private final List<ClassNamePattern> includes;
    private final List<ClassNamePattern> excludes;

    ClassFilter(List<String> includes, List<String> excludes) {
        this.includes = includes.stream().map(ClassNamePattern::of).toList();
        this.excludes = excludes.stream().map(ClassNamePattern::of).toList();
    }

    /** Whether a class file is chosen; its path is relative to its directory, with slashes. */
    boolean matches(String path) {
        String name = path.endsWith(".class") ? path.substring(0, path.length() - ".class".length()) : path;
        return ClassNamePattern.select(name, includes, excludes);
    }

    /** Returns a warning for each pattern that matched no class. */
    List<Problem> unmatched() {
        List<Problem> found = new ArrayList<>();
        warn("includes", includes, found);
        warn("excludes", excludes, found);
        return found;
    }

    private static void warn(String parameter, List<ClassNamePattern> patterns, List<Problem> into) {
        for (ClassNamePattern each : patterns) {
            if (!each.isUsed()) {
                into.add(Problem.at(
                        parameter,
                        Problem.Severity.WARNING,
                        "\"" + each + "\" matches no class of the project; look for a misspelled name"));
            }
        }
    }
}
