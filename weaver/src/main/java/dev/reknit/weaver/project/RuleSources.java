package dev.reknit.weaver.project;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.rules.RuleBook;
import dev.reknit.weaver.rules.RuleFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The rules of a build. They come, in this order, from the configured files, from {@code reknit.rules} in the project's
 * folder, and from the files on the class path.
 *
 * @param book the rules; empty if a file has an error
 * @param own the rule files inside the project's folder
 * @param problems the errors and warnings of the files
 */
record RuleSources(RuleBook book, List<RuleFile> own, List<Problem> problems) {
    /**
     * Reads the rule files.
     *
     * @param configured the explicitly configured files, which must exist
     * @param project the project's folder
     */
    static RuleSources read(List<Path> configured, Path project, ClassPath classPath) throws IOException {
        Map<Path, byte[]> contents = new LinkedHashMap<>();
        for (Path each : configured) {
            if (!Files.isRegularFile(each)) {
                throw new IOException("there is no file " + each + ", which the setting rules names; correct the path");
            }
            contents.put(each.toRealPath(), Files.readAllBytes(each));
        }
        Path inProject = project.resolve(RuleFile.NAME);
        if (Files.isRegularFile(inProject)) {
            contents.put(inProject.toRealPath(), Files.readAllBytes(inProject));
        }
        contents.putAll(classPath.all(RuleFile.NAME));

        List<RuleFile> files = new ArrayList<>();
        List<RuleFile> own = new ArrayList<>();
        Path root = project.toRealPath();
        contents.forEach((place, content) -> {
            String name = name(root, place);
            RuleFile file = RuleFile.parse(name, content);
            files.add(file);
            if (place.startsWith(root)) {
                own.add(file);
            }
        });
        List<Problem> problems = files.stream()
                .flatMap(each -> Stream.concat(each.errors().stream(), each.warnings().stream()))
                .toList();
        return new RuleSources(RuleBook.of(files), own, problems);
    }

    /** Whether a file has an error, so that no rule is applied. */
    boolean hasErrors() {
        return problems.stream().anyMatch(each -> each.severity() == Problem.Severity.ERROR);
    }

    /** Returns a short name for a file. It is the same on every machine, so that reports can be compared. */
    private static String name(Path project, Path file) {
        Path shown = file.startsWith(project)
                ? project.relativize(file)
                : file.subpath(Math.max(0, file.getNameCount() - 2), file.getNameCount());
        return shown.toString().replace('\\', '/');
    }

    /**
     * Returns a warning for each of the project's rules that selected no method. Rules from jars are exempt, because
     * they serve many projects.
     */
    List<Problem> unmatched(Collection<String> matched) {
        return RuleBook.of(own).unmatched(matched);
    }
}
