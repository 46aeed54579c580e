package dev.reknit.weaver.check;

import dev.reknit.runtime.config.Durations;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.HandledCalls;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.WorkflowMethods;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Type;

/** Checks {@link dev.reknit.Workflow}, and that its body can be replayed. */
final class WorkflowCheck implements Check {
    private static final List<String> POLICIES = List.of(
            "Atomic",
            "BackedUp",
            "Bulkhead",
            "Checkpointed",
            "CircuitBreaker",
            "Fallback",
            "Hedge",
            "Journaled",
            "LeaderOnly",
            "Locked",
            "RateLimit",
            "Redundant",
            "Retry",
            "Timeout");

    @Override
    public void check(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        long version = subject.annotation().number("version");
        if (version < 1) {
            problems.error(subject, "version", version, "1 or more", "is out of range");
        }
        String keep = subject.annotation().text("keep");
        if (!isRetention(keep)) {
            problems.error(subject, "keep", keep, "a duration of 1s or more, such as 24h", "is out of range");
        }
        if (method.keys().size() > 1) {
            problems.error(subject, "has several @Key parameters; keep one");
        }
        for (Type each : method.parameters()) {
            StepCheck.checkValue(subject, each, problems);
        }
        if (!subject.hasPolicy(WorkflowMethods.STEP)) {
            StepCheck.checkResult(subject, problems);
            for (String each : POLICIES) {
                if (method.annotation("Ldev/reknit/" + each + ";").isPresent()) {
                    problems.error(
                            subject,
                            "cannot be combined with @" + each
                                    + "; move that to a step, or add @Step to make the method one durable call");
                }
            }
            if (!subject.type().isWoven()) {
                checkBody(subject, problems);
            }
        }
    }

    private static boolean isRetention(String keep) {
        try {
            return Durations.parse(keep, ChronoUnit.MILLIS, "keep") >= 1000;
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static void checkBody(Subject subject, Problems problems) {
        MethodModel method = subject.guarded();
        String owner = subject.type().name();
        CodeUses code = new CodeUses(subject.index());
        Set<String> handled = new HashSet<>();
        CodeUses.read(
                subject.index(),
                owner,
                each -> each.equals(method.name() + method.descriptor()) ? new HandledCalls(null, handled) : null);
        List<Use> uses = new ArrayList<>(code.of(new Use(false, owner, method.name(), method.descriptor())));
        int direct = uses.size();
        for (int i = 0; i < uses.size(); i++) {
            Use use = uses.get(i);
            if (use.isField()) {
                checkField(subject, use, problems);
            } else if (use.owner().equals("dev/reknit/workflow/Workflows")
                    && use.name().equals("sleep")) {
                if (i >= direct || handled.contains(use.name())) {
                    problems.warning(
                            WeaveCode.ATTRIBUTE_INEFFECTIVE,
                            subject,
                            "keeps its thread while it sleeps; call Workflows.sleep in the method itself, outside of try-finally, catch (Throwable), resources and monitors");
                }
            } else if (OtherThreads.isForOthers(use.owner(), use.name())) {
                problems.error(
                        subject,
                        "uses other threads by " + use.name()
                                + ", where steps are not recorded; move that into a step");
            } else if (!Outside.place(use.owner(), use.name()).isEmpty()) {
                problems.warning(
                        WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                        subject,
                        "repeats " + use.name() + " in each replay; move that into a step");
            } else if (use.owner().equals(owner)
                    && subject.type()
                            .method(use.name(), use.descriptor())
                            .filter(each -> !new Subject(
                                            subject.type(), each, null, subject.annotation(), subject.index())
                                    .isStep())
                            .isPresent()) {
                uses.addAll(code.of(use).stream()
                        .filter(each -> !uses.contains(each))
                        .toList());
            }
        }
    }

    private static void checkField(Subject subject, Use field, Problems problems) {
        for (MethodModel step : subject.type().methods()) {
            if (field.owner().equals(subject.type().name())
                    && step.annotation(WorkflowMethods.STEP).isPresent()
                    && step.writes().stream().anyMatch(each -> each.field().equals(field.name()))) {
                problems.warning(
                        WeaveCode.REPLAY_USES_UNSAVED_FIELD,
                        subject,
                        "uses the field " + field.name() + ", which the step " + step.name()
                                + " does not write in a replay; return the value from the step");
            }
        }
    }
}
