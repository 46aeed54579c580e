package dev.reknit.weaver.report;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problem.Severity;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The weave report of a set of classes. Safe for use by several threads; classes that are added while it is read may be
 * missing.
 */
public final class WeaveReport {
    private final Map<String, ClassReport> classes = new ConcurrentSkipListMap<>();

    /** Adds or replaces the report of a class. An empty report removes the class. */
    public void add(ClassReport report) {
        if (report.isEmpty()) {
            classes.remove(report.className());
        } else {
            classes.put(report.className(), report);
        }
    }

    /** Returns the class reports, ordered by class name. */
    public List<ClassReport> classes() {
        return List.copyOf(classes.values());
    }

    /** Returns the problems of a severity, ordered by class. A problem that several classes inherit is listed once. */
    public List<Problem> problems(Severity severity) {
        return classes.values().stream()
                .flatMap(each -> each.problems().stream())
                .filter(each -> each.severity() == severity)
                .distinct()
                .toList();
    }

    /** Returns the totals of the report. */
    public Totals totals() {
        List<ClassReport.Guarded> guards = classes.values().stream()
                .flatMap(each -> each.guards().stream())
                .toList();
        int methods =
                (int) guards.stream().filter(ClassReport.Guarded::isMethod).count();
        return new Totals(
                (int) classes.values().stream()
                        .filter(each -> !each.guards().isEmpty())
                        .count(),
                methods,
                guards.size() - methods,
                (int) refused().distinct().count(),
                problems(Severity.ERROR).size(),
                problems(Severity.WARNING).size());
    }

    private Stream<String> refused() {
        return problems(Severity.ERROR).stream().map(each -> each.className() + "." + each.member());
    }

    /**
     * Returns the human-readable report: plans by class, then refusals, warnings, and a line of totals. The text ends
     * with a line feed.
     */
    public String text() {
        return new TextReport(this).toString();
    }

    /**
     * Returns the machine-readable report: a JSON document, described in {@code docs/reference/weave-report.md}. The
     * text ends with a line feed.
     */
    public String json() {
        return JsonReport.of(this);
    }

    /**
     * The sums of a report.
     *
     * @param classes the number of classes with a guarded member
     * @param methods the number of guarded methods
     * @param fields the number of guarded fields
     * @param refused the number of members, or whole classes, with an error
     * @param errors the number of errors
     * @param warnings the number of warnings
     */
    public record Totals(int classes, int methods, int fields, int refused, int errors, int warnings) {}
}
