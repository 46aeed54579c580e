package dev.reknit.weaver.check.workflow;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Finds steps that a workflow passes to other threads, where they would run as ordinary, unrecorded calls.
 *
 * <p>A <i>task</i> is a lambda, a method reference, or a new {@code Runnable} or similar object. It can reach another
 * thread in two ways:
 *
 * <ul>
 *   <li>Through a <i>handoff</i>, such as {@code Executor.execute}. Tasks are not tracked through variables: if a
 *       workflow has any handoff, every task is assumed to run on another thread, unless the next call is known to run
 *       it in place.
 *   <li>Through a parallel stream. The tasks of a stream are judged when its pipeline ends, because a later call may
 *       still make it parallel or sequential.
 * </ul>
 */
record ParallelSteps(AnnotationUse annotationUse, WorkflowCalls calls) {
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

    /** Checks the calls and field accesses of a workflow and of the methods that it reaches, method by method. */
    void check(List<Access> body, Problems problems) {
        Access handoff = body.stream().filter(this::isHandoff).findFirst().orElse(null);
        // The tasks of the current stream pipeline, and the call that has made it parallel; null while it is not.
        List<Access> streamTasks = new ArrayList<>();
        Access parallelCall = null;
        for (Access each : body) {
            if (isTask(each)) {
                Use consumer = consumerOf(each);
                if (parallelCall != null || consumer.owner().startsWith(STREAMS)) {
                    streamTasks.add(each);
                } else if (handoff != null && !runsInPlace(consumer)) {
                    report(each, handoff, problems);
                }
            } else if (returnsStream(each.use)) {
                parallelCall = parallelCallAfter(each, parallelCall);
            }
            if (endsPipeline(each)) {
                if (parallelCall != null) {
                    for (Access task : streamTasks) {
                        report(task, parallelCall, problems);
                    }
                }
                streamTasks.clear();
                parallelCall = null;
            }
        }
    }

    private boolean isTask(Access access) {
        return !calls.callbacks(access).isEmpty();
    }

    /** Returns the access that is taken to receive a task: the next one, or the task itself at the end of a method. */
    private static Use consumerOf(Access task) {
        return task.next == null ? task.use : task.next.use;
    }

    /**
     * Returns the call that makes the result of a call a parallel stream; null if the stream is sequential. That may be
     * the call itself, one inside the application's method that it calls, or the earlier one of the pipeline.
     */
    private @Nullable Access parallelCallAfter(Access streamCall, @Nullable Access earlier) {
        if (streamCall.use.name().equals("sequential")) {
            return null;
        }
        return calls.reach(List.of(streamCall)).stream()
                .filter(ParallelSteps::isParallel)
                .findFirst()
                .orElse(earlier);
    }

    /** Returns whether an access is the terminal operation of a stream, or the last access of its method. */
    private static boolean endsPipeline(Access access) {
        boolean isTerminal = access.use.owner().startsWith(STREAMS) && !returnsStream(access.use);
        return isTerminal || access.next == null;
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
                && annotationUse.types().isAny(call.use.owner(), THREADS);
    }

    /** Reports the steps that a task calls, naming the handoff or parallel call that moves it to another thread. */
    private void report(Access task, Access cause, Problems problems) {
        List<AnnotationUse> called = new ArrayList<>(calls.callbacks(task));
        calls.reach(List.of(task)).forEach(each -> calls.target(each.use).ifPresent(called::add));
        for (AnnotationUse each : called) {
            String call = each.guarded().name() + " on another thread by " + cause.use.name();
            String remedy = "call it on the body's thread, or move the parallel work into one step";
            if (RecordedMethods.isStep(each)) {
                problems.error(annotationUse, "calls the step " + call + ", where it is not recorded; " + remedy);
            } else if (each.guarded().has(Opcodes.ACC_ABSTRACT) && calls.isOfApplication(each)) {
                problems.warning(
                        WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                        annotationUse,
                        "calls " + call + "; if a step implements it, " + remedy);
            }
        }
    }
}
