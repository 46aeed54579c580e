package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Finds steps that a workflow passes to other threads, where they would run as ordinary, unrecorded calls. Tasks are
 * not tracked through variables: if a workflow body uses other threads, every task is assumed to run on another thread,
 * unless the next call is known to run the task on the same thread.
 */
record ParallelSteps(Subject subject, WorkflowCalls calls) {
    private static final String STREAMS = "java/util/stream/";
    private static final Pattern HANDOFFS =
            Pattern.compile("execute|submit|invoke.*|schedule.*|fork|start|startVirtualThread|.*Async");
    private static final List<String> THREADS = List.of(
            "java/lang/Thread",
            "java/lang/Thread$Builder",
            "java/util/Timer",
            "java/util/concurrent/Executor",
            "java/util/concurrent/CompletionService",
            "java/util/concurrent/CompletionStage",
            "java/util/concurrent/ForkJoinTask",
            "java/util/concurrent/StructuredTaskScope");
    private static final Set<String> IN_PLACE = Set.of("forEach", "removeIf", "replaceAll", "computeIfAbsent");

    void check(List<Access> body, Problems problems) {
        Access handoff = body.stream().filter(this::isHandoff).findFirst().orElse(null);
        // Tasks of a stream are collected until its pipeline ends, because a later call may make it parallel or
        // sequential.
        Access parallel = null;
        List<Access> pipeline = new ArrayList<>();
        for (Access each : body) {
            Use next = each.next == null ? each.use : each.next.use;
            if (!calls.callbacks(each).isEmpty()) {
                if (parallel != null || next.owner().startsWith(STREAMS)) {
                    pipeline.add(each);
                } else if (handoff != null && !runsInPlace(next)) {
                    report(each, handoff, problems);
                }
            } else if (returnsStream(each.use)) {
                parallel = each.use.name().equals("sequential")
                        ? null
                        : calls.reach(List.of(each)).stream()
                                .filter(ParallelSteps::isParallel)
                                .findFirst()
                                .orElse(parallel);
            }
            if (each.next == null || (each.use.owner().startsWith(STREAMS) && !returnsStream(each.use))) {
                for (Access stage : pipeline) {
                    if (parallel != null) {
                        report(stage, parallel, problems);
                    }
                }
                pipeline.clear();
                parallel = null;
            }
        }
    }

    private static boolean runsInPlace(Use call) {
        return IN_PLACE.contains(call.name()) || call.owner().startsWith("java/util/Optional");
    }

    private static boolean isParallel(Access call) {
        return call.use.name().startsWith("parallel") && returnsStream(call.use);
    }

    private static boolean returnsStream(Use call) {
        return call.descriptor().contains(")L" + STREAMS);
    }

    private boolean isHandoff(Access call) {
        return !call.use.isField()
                && HANDOFFS.matcher(call.use.name()).matches()
                && subject.types().isAny(call.use.owner(), THREADS);
    }

    private void report(Access task, Access handoff, Problems problems) {
        List<Subject> called = new ArrayList<>(calls.callbacks(task));
        calls.reach(List.of(task)).forEach(each -> calls.target(each.use).ifPresent(called::add));
        for (Subject each : called) {
            String call = each.guarded().name() + " on another thread by " + handoff.use.name();
            String remedy = "call it on the body's thread, or move the parallel work into one step";
            if (RecordedMethods.isStep(each)) {
                problems.error(subject, "calls the step " + call + ", where it is not recorded; " + remedy);
            } else if (each.guarded().has(Opcodes.ACC_ABSTRACT) && calls.isOfApplication(each)) {
                problems.warning(
                        WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                        subject,
                        "calls " + call + "; if a step implements it, " + remedy);
            }
        }
    }
}
