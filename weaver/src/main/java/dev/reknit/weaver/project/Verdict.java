package dev.reknit.weaver.project;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.ModuleDeclaration;
import dev.reknit.weaver.RuntimeFormat;
import dev.reknit.weaver.RuntimePart;
import dev.reknit.weaver.check.Problem;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Logs all problems of a project, then decides whether the build continues. Each instance is used once. */
final class Verdict {
    /** The warnings that never fail a build, not even a strict one, because no warning can be suppressed. */
    private static final Set<WeaveCode> ADVICE = EnumSet.of(
            WeaveCode.RETRY_WITHOUT_ROLLBACK,
            WeaveCode.COMPOSED_ATTRIBUTE_IGNORED,
            WeaveCode.REST_CLIENT_UNGUARDED,
            WeaveCode.STATE_MODULE_UNWOVEN,
            WeaveCode.STATE_CONSTANT_UNEQUAL,
            WeaveCode.STATE_LIBRARY_FIELD,
            WeaveCode.LIBRARY_UNWOVEN,
            WeaveCode.STATE_EMPTY,
            WeaveCode.STATE_BEHIND_SUPERTYPE,
            WeaveCode.STATE_MAY_BE_SERVICE,
            WeaveCode.EPHEMERAL_UNMATCHED,
            WeaveCode.CONSTANT_UNMATCHED,
            WeaveCode.CONSTANT_MAY_CHANGE,
            WeaveCode.STATE_HAS_POOL_INSTANCES,
            WeaveCode.METHOD_TOO_LONG);

    private final WovenProject project;
    private final WeaveOptions options;
    private final BuildTool tool;
    private final List<String> failureReasons = new ArrayList<>();
    private final List<String> loggedWarnings = new ArrayList<>();

    Verdict(WovenProject project, WeaveOptions options, BuildTool tool) {
        this.project = project;
        this.options = options;
        this.tool = tool;
    }

    /** See {@link WovenProject#check}. */
    List<String> check() throws WeaveFailedException {
        checkRuntime();
        List<Problem> errors = project.report().problems(Problem.Severity.ERROR);
        List<Problem> failingWarnings = new ArrayList<>();
        for (Problem each : project.report().problems(Problem.Severity.WARNING)) {
            boolean fails = options.failOnWarning() && !isAdvice(each);
            log(fails, each.line());
            if (fails) {
                failingWarnings.add(each);
            }
        }
        errors.forEach(each -> log(options.failOnError(), each.line()));
        project.failures().forEach((name, cause) -> {
            String line = name + " cannot be woven: " + cause;
            log(options.failOnError(), line);
            tool.debug(line, cause);
        });
        if (options.failOnError()) {
            addFailureReason(errors, project.failures().size(), "error", "");
        }
        addFailureReason(failingWarnings, 0, "warning", ", with failOnWarning");
        if (!failureReasons.isEmpty()) {
            throw new WeaveFailedException(failureReasons);
        }
        return List.copyOf(loggedWarnings);
    }

    /** {@code METHOD_DEFERS_WORK} is advice only for state annotations; for call policies, it fails a strict build. */
    private static boolean isAdvice(Problem warning) {
        return ADVICE.contains(warning.code())
                || (warning.code() == WeaveCode.METHOD_DEFERS_WORK
                        && Set.of("Checkpointed", "Journaled", "Atomic").contains(warning.attribute()));
    }

    private void checkRuntime() {
        RuntimePart needed = project.needed();
        List<RuntimePart> available = project.available();
        if (!project.rewritten().isEmpty() && !available.contains(needed)) {
            // If the project already depends on one part of the runtime, suggest the missing part rather than the whole
            // runtime.
            String missing = (available.isEmpty() ? RuntimePart.ALL : needed).artifact();
            failureReasons.add("woven classes call " + missing + ", which is not on the class path of this project; "
                    + tool.howToAdd(missing));
        }
        if (project.otherRuntime() != null) {
            failureReasons.add(RuntimeFormat.error(project.otherRuntime()));
        }
        ModuleDeclaration module = project.module();
        if (module != null) {
            checkModule(module, needed, available.contains(RuntimePart.ALL) ? RuntimePart.ALL : needed);
        }
    }

    /**
     * Checks the module declaration. Weaving has added a missing {@code requires}, except in a signed or sealed one.
     *
     * @param suggested the part that messages name: the whole runtime if the project depends on it, else {@code needed}
     */
    private void checkModule(ModuleDeclaration module, RuntimePart needed, RuntimePart suggested) {
        if (!module.reads(needed)) {
            failureReasons.add("module " + module.name() + " has woven classes, which call " + suggested.artifact()
                    + ", but does not read it, and is signed or sealed; add to its module-info.java: requires "
                    + suggested.module() + ";");
        }
        project.report().classes().stream()
                .filter(each -> each.durable() != null)
                .map(each -> each.className().substring(0, each.className().lastIndexOf('.')))
                .distinct()
                .filter(each -> !module.opens(each))
                .forEach(
                        each -> failureReasons.add("module " + module.name() + " has durable objects in package " + each
                                + ", which Reknit cannot read; add to its module-info.java: opens " + each + " to "
                                + (module.reads(needed) ? module.openTo() : suggested.module()) + ";"));
    }

    private void log(boolean fails, String line) {
        if (fails) {
            tool.error(line);
        } else {
            loggedWarnings.add(line);
            tool.warn(line);
        }
    }

    private void addFailureReason(List<Problem> problems, int failures, String kind, String why) {
        int number = problems.size() + failures;
        if (number > 0) {
            long classes = failures
                    + problems.stream().map(Problem::className).distinct().count();
            failureReasons.add(WovenProject.count(number, kind, kind + "s") + " in " + WovenProject.classes(classes)
                    + ", listed above" + why);
        }
    }
}
