package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;

/** Finds the steps that a workflow may pass to other threads, where they would run as ordinary, unrecorded calls. */
record ParallelSteps(AnnotationUse annotationUse, WorkflowCalls calls) {
    /** The types of Spring AI whose calls are steps on the body's thread. */
    private static final Set<String> MODELS = Set.of(
            "org/springframework/ai/chat/model/ChatModel",
            "org/springframework/ai/chat/client/ChatClient",
            "org/springframework/ai/chat/client/ChatClient$ChatClientRequestSpec",
            "dev/reknit/springai/ResilientChatModel");

    /** Checks the calls and field accesses of a workflow and of the methods that it reaches. */
    void check(List<Access> body, Problems problems) {
        for (Handoff handoff : calls.handoffsIn(
                body, each -> callsModel(each) || possibleSteps(each).findAny().isPresent())) {
            if (WorkflowCalls.isMap(handoff.receiver())) {
                continue; // The engine records the steps on the threads of a map.
            }
            if (handoff.bodies().stream().anyMatch(this::callsModel)) {
                problems.error(
                        annotationUse,
                        "may call a language model on another thread by " + handoff.destination()
                                + ", where the call is not recorded; " + remedy(handoff));
            }
            handoff.bodies().stream()
                    .flatMap(this::possibleSteps)
                    .distinct()
                    .forEach(each -> report(each, handoff, problems));
        }
    }

    /** Returns the steps that a function calls, and the abstract methods of the application, which steps may implement. */
    private Stream<AnnotationUse> possibleSteps(Use function) {
        return uses(function)
                .flatMap(each -> calls.target(each).stream())
                .filter(each -> RecordedMethods.isStep(each)
                        || (each.guarded().has(Opcodes.ACC_ABSTRACT) && calls.isOfApplication(each)));
    }

    private boolean callsModel(Use function) {
        return uses(function).anyMatch(each -> !each.isField() && MODELS.contains(each.owner()));
    }

    /** Returns a function, and the calls and field accesses that it reaches. */
    private Stream<Use> uses(Use function) {
        List<Access> reached = calls.reach(
                calls.target(function).filter(calls::isFollowed).map(calls::of).orElse(List.of()));
        return Stream.concat(Stream.of(function), reached.stream().map(each -> each.use));
    }

    private static String remedy(Handoff handoff) {
        return "use Workflows.map, or call it on the body's thread" + handoff.remedy();
    }

    private void report(AnnotationUse callee, Handoff handoff, Problems problems) {
        String call = callee.guarded().name() + " on another thread by " + handoff.destination();
        String remedy = remedy(handoff);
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
