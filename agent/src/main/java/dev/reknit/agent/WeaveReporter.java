package dev.reknit.agent;

import dev.reknit.agent.log.ApplicationLog;
import dev.reknit.agent.log.WeaveLog;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.WeaveResult;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.report.WeaveReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports the result of weaving each class: to the log, to the weave report if there is one, and to the command that
 * attaches the agent. Thread-safe.
 */
final class WeaveReporter {
    private final ApplicationLog applicationLog;
    private final WeaveLog log;
    private final @Nullable WeaveReport report;
    private final Options options;
    private final RuleFiles rules;
    private final Set<List<String>> reportedDeferrals = ConcurrentHashMap.newKeySet();
    private final Set<String> warnedLocations = ConcurrentHashMap.newKeySet();

    /** The lines for the attaching command; null unless they are being collected. Guarded by {@code this}. */
    private @Nullable List<String> lines;

    private volatile String hint = "";

    /**
     * Creates a reporter.
     *
     * @param report receives each class that has a guard or a problem; null for none
     * @param rules records which rules have selected a method
     */
    WeaveReporter(ApplicationLog applicationLog, @Nullable WeaveReport report, RuleFiles rules, Options options) {
        this.options = options;
        this.rules = rules;
        this.applicationLog = applicationLog;
        this.log = new WeaveLog(applicationLog);
        this.report = report;
    }

    /** Connects the application log, because a class that may publish events is being loaded. */
    void connectLog() {
        applicationLog.listen();
    }

    /** Sets a text that is appended to the weaver's errors from now on. */
    void hint(String text) {
        hint = text;
    }

    /** Reports the problems of a class, and records its matched rules. */
    void reportProblems(ClassLoader loader, WeaveResult weaveResult) {
        if (report != null) {
            report.add(weaveResult.report());
        }
        rules.matched(weaveResult.report().rules());
        if (!weaveResult.alreadyWoven()) {
            for (Problem each : weaveResult.report().problems()) {
                if (each.severity() == Problem.Severity.ERROR) {
                    refused(loader, each.className(), each.line().concat(hint));
                } else {
                    logIfImportant(loader, each, weaveResult.report());
                }
            }
        }
    }

    /**
     * Logs a weaving problem as a warning, but only if it concerns a rule, an annotation that was not applied,
     * idempotency, deferred work or state. Problems with rules are logged because a rule is not written beside the code
     * that it affects.
     */
    private void logIfImportant(ClassLoader loader, Problem problem, ClassReport of) {
        for (String each : of.rules()) {
            if (problem.message().startsWith(each.concat(": contradicts"))
                    || problem.message().startsWith(each.concat(": not applied"))) {
                log.ruleWithoutEffect(loader, each, problem.line());
                addLine("doubtful   ".concat(problem.line()));
                return;
            }
        }
        WeaveCode code = problem.code();
        if (problem.message().startsWith("not applied")
                || isAlwaysLogged(code)
                || isAboutSavedState(problem, of)
                || isFirstDeferral(problem)) {
            String reason = code == null
                    ? problem.line()
                    : code.with(problem.member(), problem.attribute(), problem.line())
                            .text();
            log.doubtful(loader, problem.className(), reason);
            addLine("doubtful   ".concat(problem.line()));
        }
    }

    private static boolean isAlwaysLogged(@Nullable WeaveCode code) {
        return code == WeaveCode.COMPOSED_ATTRIBUTE_IGNORED
                || code == WeaveCode.REST_CLIENT_UNGUARDED
                || code == WeaveCode.STATE_MAY_BE_SERVICE
                || code == WeaveCode.STATE_HAS_POOL_INSTANCES
                || code == WeaveCode.EPHEMERAL_UNMATCHED
                || code == WeaveCode.CONSTANT_UNMATCHED
                || code == WeaveCode.CONSTANT_MAY_CHANGE
                || code == WeaveCode.STATE_CLASS_UNWOVEN;
    }

    /** Selects one warning for each member. The weaver warns of every method of a pool, which may have hundreds. */
    private boolean isFirstDeferral(Problem problem) {
        return problem.code() == WeaveCode.METHOD_DEFERS_WORK
                && reportedDeferrals.add(List.of(problem.className(), problem.member(), problem.attribute()));
    }

    private static boolean isAboutSavedState(Problem problem, ClassReport of) {
        String annotation = problem.attribute();
        return annotation.startsWith("Journaled")
                || annotation.startsWith("Atomic")
                || (annotation.startsWith("Checkpointed") && of.durable() != null);
    }

    /** Logs a warning about a class, given by its internal name, once for each jar or folder. */
    void warn(ClassLoader loader, String name, WeaveCode code, String reason) {
        if (warnedLocations.add(code + " " + Origin.in(loader, name).location())) {
            String className = name.replace('/', '.');
            connectLog();
            log.doubtful(
                    loader,
                    className,
                    code.with("", "", className + ": " + reason).text());
        }
    }

    /** Reports that a class was woven. */
    void woven(ClassLoader loader, ClassReport woven) {
        log.woven(loader, woven.className(), woven.guards().size());
        if (isCollecting()) {
            String members =
                    woven.guards().stream().map(ClassReport.Guarded::member).collect(Collectors.joining(", "));
            addLine("woven      " + woven.className() + ": " + (members.isEmpty() ? "logs its changes" : members));
        }
    }

    /** Reports that a class or member was not woven. */
    void refused(ClassLoader loader, String className, String reason) {
        log.refused(loader, className, reason);
        addLine("not woven  " + (reason.startsWith(className) ? reason : className + ": " + reason));
    }

    /** Records that the application uses SLF4J. */
    void slf4jUsed() {
        log.slf4jUsed();
    }

    private synchronized boolean isCollecting() {
        return lines != null;
    }

    private synchronized void addLine(String line) {
        if (lines != null) {
            lines.add(line);
        }
    }

    /** Starts collecting the result of weaving each class as lines of text, for the command that attaches the agent. */
    synchronized void collectLines() {
        lines = new ArrayList<>();
    }

    /** Stops collecting, and returns the lines. */
    synchronized List<String> lines() {
        List<String> collected = lines == null ? List.of() : lines;
        lines = null;
        return collected;
    }

    /** Reports unused patterns and rules, and publishes the pending events. Called at exit. */
    void end() {
        for (String each : options.unmatched()) {
            log.ruleWithoutEffect(
                    ClassLoader.getSystemClassLoader(),
                    each,
                    "matches no class that was loaded; look for a misspelled name");
        }
        for (Problem each : rules.unmatched()) {
            log.ruleWithoutEffect(ClassLoader.getSystemClassLoader(), each.className(), each.message());
        }
        log.end();
    }
}
