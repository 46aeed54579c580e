package dev.reknit.weaver;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.report.ClassReport;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.Configured;
import dev.reknit.weaver.select.MethodPlan;
import dev.reknit.weaver.select.StateAdvisories;
import dev.reknit.weaver.track.Reflection;
import dev.reknit.weaver.track.TrackedNest;
import dev.reknit.weaver.track.TrackingDecisions;
import dev.reknit.weaver.track.TrackingRewriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The problems and field roles that change tracking adds to the report of one class.
 *
 * @param nest null if the class is untracked, or was woven earlier
 */
record TrackingFindings(
        TrackingDecisions tracking,
        ClassPlan plan,
        @Nullable TrackedNest nest) {

    /**
     * Returns the problems with classes in a durable object's state that are unwoven, or were woven before the
     * weaver knew that they belong to this state.
     */
    List<Problem> problemsOfStateClasses(byte[] classFile, NestPlans plans) {
        if (plan.durable() == null) {
            return List.of();
        }
        List<TrackingDecisions.Failure> failures =
                tracking.outdatedPartProblems(plan.type(), classFile, nest, plans, plan.logsEffects());
        return failures.stream().map(this::asProblem).toList();
    }

    /** Returns whether a problem of a state class keeps the agent from constructing the durable objects. */
    static boolean isRefusal(Problem problem) {
        return problem.severity() == Problem.Severity.ERROR && problem.code() == WeaveCode.STATE_MODULE_UNWOVEN;
    }

    private Problem asProblem(TrackingDecisions.Failure failure) {
        String className = plan.type().binaryName();
        return failure.severity() == Problem.Severity.WARNING || failure.code() == WeaveCode.STATE_MODULE_UNWOVEN
                ? new Problem(
                        failure.severity(), className, "", "Checkpointed", null, null, failure.why(), failure.code())
                : Problem.at(className, failure.severity(), failure.why());
    }

    /** Returns the warnings that a tracked class may write by reflection. */
    List<Problem> warningsOfClass() {
        if (nest == null) {
            return List.of();
        }
        List<Problem> warnings = new ArrayList<>();
        if (plan.durable() != null) {
            Reflection.warning(plan.type(), nest).ifPresent(warnings::add);
        }
        return warnings;
    }

    /** Returns the warnings about what the user should declare or split. The latter is only a hint. */
    List<Problem> advisories(byte[] classFile, ClassIndex index, boolean hints) {
        List<Problem> found = new ArrayList<>();
        if (nest == null) {
            return found;
        }
        found.addAll(StateAdvisories.of(plan, index, tracking::subtypes, tracking::isCopiedLibrary));
        found.addAll(Configured.unmatchedEphemerals(index));
        for (MethodModel each : hints
                ? TrackingRewriter.withoutUseBarriers(classFile, plan.type(), nest, index)
                : List.<MethodModel>of()) {
            String message =
                    "has too many calls for their writes to be told from those of other threads, so a rollback restores the atomics, queues and library objects that the call has only read; split the method if other threads change such objects";
            found.add(new Problem(
                    Problem.Severity.WARNING,
                    plan.type().binaryName(),
                    each.display(),
                    "",
                    null,
                    null,
                    message,
                    WeaveCode.METHOD_TOO_LONG));
        }
        return found;
    }

    /** Whether the class has {@link #roles} to report: it is woven as state, now or by an earlier run. */
    boolean hasRoles() {
        return nest != null || Application.isWovenAsState(plan.type());
    }

    /** Returns the {@link ClassReport#roles} of the class. */
    List<ClassReport.Role> roles() {
        boolean isDurable = plan.durable() != null;
        // An owner has checkpointed state itself, whereas other tracked classes are only parts of such state.
        boolean isOwner = isDurable || plan.methods().stream().anyMatch(MethodPlan::hasState);
        return tracking.roles(plan.type(), isOwner);
    }
}
