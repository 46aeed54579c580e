package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;

/** Finds the steps that a workflow may pass to other threads, where they would run as ordinary, unrecorded calls. */
record ParallelSteps(AnnotationUse annotationUse, WorkflowCalls calls) {
    /** Checks the calls and field accesses of a workflow and of the methods that it reaches. */
    void check(List<Access> body, Problems problems) {
        for (Handoff handoff :
                calls.handoffsIn(body, each -> possibleSteps(each).findAny().isPresent())) {
            if (WorkflowCalls.isMap(handoff.receiver())) {
                continue; // The engine records the steps on the threads of a map.
            }
            handoff.bodies().stream()
                    .flatMap(this::possibleSteps)
                    .distinct()
                    .forEach(each -> report(each, handoff, problems));
        }
    }

    /** Returns the steps that a function calls, and the abstract methods of the application, which steps may implement. */
    private Stream<AnnotationUse> possibleSteps(Use function) {
        List<Access> reached = calls.reach(
                calls.target(function).filter(calls::isFollowed).map(calls::of).orElse(List.of()));
        return Stream.concat(Stream.of(function), reached.stream().map(each -> each.use))
                .flatMap(each -> calls.target(each).stream())
                .filter(each -> RecordedMethods.isStep(each)
                        || (each.guarded().has(Opcodes.ACC_ABSTRACT) && calls.isOfApplication(each)));
    }

    private void report(AnnotationUse callee, Handoff handoff, Problems problems) {
        String call = callee.guarded().name() + " on another thread by " + handoff.destination();
        String remedy = "use Workflows.map, or call it on the body's thread" + handoff.remedy();
        if (RecordedMethods.isStep(callee)) {
            problems.error(annotationUse, "may call the step " + call + ", where it is not recorded; " + remedy);
        } else {
            problems.warning(
                    WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                    annotationUse,
                    "may call " + call + "; if a step implements it, " + remedy);
        }
    }
}
