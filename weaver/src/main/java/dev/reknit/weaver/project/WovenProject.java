package dev.reknit.weaver.project;

import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.report.WeaveReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The in-memory result of weaving a project. Call {@link #check} before writing the result.
 *
 * @param rewritten the class files that weaving changed, by path
 * @param libraries the class files of the woven libraries, which belong into the same output, by path
 * @param guarded the paths of the woven classes, including those that were woven before
 * @param needed the part of the runtime that the woven classes call
 * @param available the parts of the runtime on the class path
 * @param otherRuntime the release of that runtime, if it has another weaving format; otherwise null
 * @param module the module declaration after weaving; null if there is no declaration or no woven class
 * @param failures the classes that could not be processed, by name
 */
public record WovenProject(
        Map<String, byte[]> rewritten,
        Map<String, byte[]> libraries,
        Set<String> guarded,
        RuntimePart needed,
        List<RuntimePart> available,
        @Nullable String otherRuntime,
        @Nullable ModuleDeclaration module,
        WeaveReport report,
        Map<String, RuntimeException> failures) {

    /**
     * Logs all problems.
     *
     * @return the lines that were logged as warnings
     * @throws WeaveFailedException if a problem fails the build
     */
    public List<String> check(WeaveOptions options, BuildTool tool) throws WeaveFailedException {
        return new Verdict(this, options, tool).check();
    }

    /**
     * Describes a build that read a number of classes and wrote the given files, as in {@code Reknit: 3 methods in 2
     * classes woven, 40 classes looked at}. The total of woven classes is appended if it differs from the first count
     * of classes.
     */
    public String summary(int read, Set<String> written) {
        Set<String> names = written.stream()
                .filter(each -> rewritten.containsKey(each) && !each.equals(ModuleDeclaration.FILE))
                .map(FileTrees::className)
                .collect(Collectors.toSet());
        WeaveReport writtenReport = new WeaveReport();
        report.classes().stream()
                .filter(each -> names.contains(each.className()))
                .forEach(writtenReport::add);
        WeaveReport.Totals woven = writtenReport.totals();
        String members = count(woven.methods(), "method", "methods")
                + (woven.fields() > 0 ? " and " + count(woven.fields(), "field", "fields") : "");
        return "Reknit: "
                + (woven.classes() == 0
                        ? (names.isEmpty() ? "nothing new to weave" : classes(names.size()) + " woven as state")
                        : members + " in " + classes(woven.classes()) + " woven")
                + ", " + classes(read) + " looked at"
                + (guarded.size() == (woven.classes() == 0 ? names.size() : woven.classes())
                        ? ""
                        : ", " + classes(guarded.size()) + " guarded in all")
                + (libraries.isEmpty() ? "" : ", " + classes(libraries.size()) + " of libraries in the output");
    }

    static String classes(long number) {
        return count(number, "class", "classes");
    }

    static String count(long number, String one, String many) {
        return number + " " + (number == 1 ? one : many);
    }
}
