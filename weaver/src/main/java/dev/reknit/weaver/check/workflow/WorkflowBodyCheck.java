package dev.reknit.weaver.check.workflow;

import dev.reknit.Backoff;
import dev.reknit.Retry;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.runtime.journal.commands.BodyCalls;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.ExternalResources;
import dev.reknit.weaver.check.MemberAccesses.Access;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Shape;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.Marks;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the body of a workflow, with the methods that it calls, can be replayed. A <i>replay</i> runs the body
 * again to resume a run, but skips the <i>steps</i> that have completed, and uses their recorded results.
 */
final class WorkflowBodyCheck {
    /** The workflow engine releases the thread only for waits that are longer than this limit. */
    private static final int MAX_THREAD_WAIT_SECONDS = 10;

    private static final Set<String> WAITS = Set.of("sleep", "receive", "awaitFirst");
    private static final String CHILD_RUN = "dev/reknit/workflow/ChildRun";
    private static final String API = "dev/reknit/workflow/";
    private static final Set<String> API_TYPES =
            Set.of(WorkflowCalls.WORKFLOWS, API + "WorkflowRun", API + "RunSelection");

    private static final Set<String> OF_OBJECT = Set.of("equals", "hashCode", "toString", "getClass");

    /** The names of the methods that modify one of the JDK's collections, builders or atomics. */
    private static final Pattern MUTATORS =
            Pattern.compile("(add|put|remove|retain|replace|offer|poll|compute|set|getAnd|increment|decrement).*"
                    + "|clear|push|pop|merge|sort|append|insert|.*And[GS]et");

    private final AnnotationUse annotationUse;
    private final Problems problems;
    private final WorkflowCalls calls;
    /** The accesses of the workflow method and of the methods that it reaches. */
    private final List<Access> body;

    WorkflowBodyCheck(AnnotationUse annotationUse, Problems problems) {
        this.annotationUse = annotationUse;
        this.problems = problems;
        calls = new WorkflowCalls(annotationUse);
        body = calls.reach(calls.of(annotationUse));
    }

    void check() {
        new ParallelSteps(annotationUse, calls).check(body, problems);
        new DeferredLambdas(annotationUse, calls).check(body, problems);
        new ServiceArguments(annotationUse, calls, body).check(problems);
        new ScopedReads(annotationUse, calls).check(body, problems);
        checkWaits();
        checkHandlers();
        checkFields();
        checkFailOn();
        checkApiCalls();
        checkCalls();
    }

    /** Warns of a wait that keeps its thread, because a monitor, a {@code finally} or a handler of errors covers it. */
    private void checkWaits() {
        for (Access each :
                calls.reach(body.stream().filter(call -> call.isUnderHandler).toList())) {
            String name = each.use.name();
            boolean awaitsChild = each.use.owner().equals(CHILD_RUN) && name.equals("await");
            boolean waits = awaitsChild || (each.use.owner().equals(WorkflowCalls.WORKFLOWS) && WAITS.contains(name));
            String owner = awaitsChild ? "ChildRun." : "Workflows.";
            if (waits
                    || calls.step(each).filter(WorkflowBodyCheck::hasLongDelay).isPresent()) {
                problems.warning(
                        WeaveCode.ATTRIBUTE_INEFFECTIVE,
                        annotationUse,
                        "keeps its thread during " + (waits ? owner + name : "the retry delays of " + name)
                                + "; call it outside of try-finally, catch (Throwable), resources and monitors");
            }
        }
    }

    /** Returns whether the last delay of a step's retry is so long that the engine would release the thread. */
    private static boolean hasLongDelay(AnnotationUse step) {
        AnnotationValues retry = new Declarations(step.type(), step.index())
                .find(step.guarded(), Type.getDescriptor(Retry.class))
                .map(each -> new AnnotationValues(Retry.class, each.annotation()))
                .filter(each -> Shape.fits(
                        new AnnotationUse(step.type(), step.method(), null, each, step.index()), new Problems()))
                .orElse(null);
        if (retry == null || retry.number("maxRetries") == 0) {
            return false;
        }
        double delay = retry.number("delay");
        Backoff backoff = Backoff.valueOf(retry.constant("backoff"));
        if (backoff != Backoff.FIXED) {
            double factor = switch (backoff) {
                case FIXED -> 1;
                case EXPONENTIAL -> retry.real("factor");
                case FIBONACCI -> (1 + Math.sqrt(5)) / 2; // These delays grow by about the golden ratio.
            };
            long retries = retry.number("maxRetries") < 0 ? Integer.MAX_VALUE : retry.number("maxRetries");
            delay = Math.min(retry.number("maxDelay"), delay * Math.pow(factor, retries - 1));
        }
        Duration unit = ChronoUnit.valueOf(retry.constant("delayUnit")).getDuration();
        return delay * (unit.getSeconds() + unit.getNano() / 1e9) > MAX_THREAD_WAIT_SECONDS;
    }

    /**
     * Warns of a step call whose only handler catches {@code StepFailedException}. Release 965233e2 advised such a
     * handler, but it now runs only for the failures which that release has recorded.
     */
    private void checkHandlers() {
        List<String> onlyStepFailed = List.of("dev/reknit/workflow/StepFailedException");
        for (Access each : calls.reach(
                body.stream().filter(call -> call.caught.equals(onlyStepFailed)).toList())) {
            calls.step(each)
                    .ifPresent(step -> problems.warning(
                            WeaveCode.ATTRIBUTE_INEFFECTIVE,
                            annotationUse,
                            "catches only StepFailedException from the step "
                                    + step.guarded().name()
                                    + ", whose exceptions keep their classes; catch those classes too"));
        }
    }

    /** Rejects a field that the body reads and a step changes, because a replay skips the step. */
    private void checkFields() {
        Set<String> read = fieldsReadByBody();
        for (AnnotationUse step : body.stream()
                .flatMap(each -> calls.step(each).stream())
                .distinct()
                .toList()) {
            for (Access each : calls.reach(calls.of(step))) {
                Access field = changedField(each);
                // Ignore a change that the workflow body also makes, such as a lazy initialization, because a replay
                // repeats that change.
                if (field != null
                        && isOfReceiver(field.use, step)
                        && read.contains(declaration(field.use))
                        && !body.contains(each)) {
                    problems.error(
                            annotationUse,
                            "reads the field " + field.use.name() + ", which the step "
                                    + step.guarded().name()
                                    + " does not change in a replay; return the value from the step");
                }
            }
        }
    }

    /** Returns the {@link #declaration} of each field that the body reads. */
    private Set<String> fieldsReadByBody() {
        // A field that the body only assigns, or modifies without using the result, does not count as read.
        Set<Access> reads = new HashSet<>(body);
        for (Access each : body) {
            if (!each.resultUsed) {
                reads.remove(changedField(each));
            }
        }
        Set<String> read = new HashSet<>();
        reads.stream().filter(each -> each.use.isField()).forEach(each -> read.add(declaration(each.use)));
        return read;
    }

    /** Returns the field that an instruction assigns, or whose collection, builder or atomic it modifies. */
    private static @Nullable Access changedField(Access access) {
        if (access.use.isField()) {
            return access.isWrite() ? access : null;
        }
        String owner = access.use.owner();
        boolean isMutator = (owner.startsWith("java/util/") || owner.startsWith("java/lang/StringBu"))
                && MUTATORS.matcher(access.use.name()).matches();
        return isMutator && access.origin instanceof Access field && field.use.isField() ? field : null;
    }

    /**
     * Returns whether a field belongs to the step's own class or a supertype. Fields of other classes mostly belong to
     * results, which are recorded.
     */
    private boolean isOfReceiver(Use field, AnnotationUse step) {
        return !field.name().startsWith(Marks.PREFIX)
                && annotationUse.types().is(step.type().name(), field.owner());
    }

    /** Identifies a field by its name and its declaring class, whichever subclass an instruction names. */
    private String declaration(Use field) {
        return calls.supertypes(field.owner())
                        .filter(each -> each.field(field.name()).isPresent())
                        .map(ClassModel::name)
                        .findFirst()
                        .orElse(field.owner())
                + "." + field.name();
    }

    /** Rejects a workflow that has undo methods, but does not list the exceptions after which they run. */
    private void checkFailOn() {
        if (annotationUse.annotation().isWritten("failOn")) {
            return;
        }
        body.stream()
                .flatMap(each -> calls.step(each).stream())
                .filter(RecordedMethods::hasUndo)
                .findFirst()
                .ifPresent(step -> problems.error(
                        annotationUse,
                        "undoes " + step.guarded().name() + " only after an exception of failOn; list your business"
                                + " exceptions there, or write failOn = {} if only a cancellation undoes it"));
    }

    /** Rejects the calls of the API that are not recorded in a body, and those in a map that need the body's thread. */
    private void checkApiCalls() {
        List<Access> own = calls.reachDirectly(calls.of(annotationUse), calls::isFollowed);
        apiCalls(own)
                .filter(BodyCalls::isRefused)
                .forEach(each -> problems.error(
                        annotationUse,
                        "calls " + each + " in its body, which each replay would repeat; " + BodyCalls.remedy(each)));
        List<Access> inMaps = own.stream()
                .filter(each -> WorkflowCalls.isMap(each.use))
                .flatMap(WorkflowCalls::lambdasOf)
                .flatMap(each -> calls.target(each.use).filter(calls::isFollowed).stream())
                .flatMap(each -> calls.of(each).stream())
                .toList();
        apiCalls(calls.reachDirectly(inMaps, calls::isFollowed))
                .filter(each -> BodyCalls.all().get(each) == BodyCalls.Rule.RECORDED)
                .forEach(each -> problems.error(
                        annotationUse,
                        "calls " + each + " in the function of a map, which may only call one step; call it before or"
                                + " after the map, or start a child run for each item"));
    }

    private static Stream<String> apiCalls(List<Access> accesses) {
        return accesses.stream()
                .map(each -> each.use)
                .filter(each -> API_TYPES.contains(each.owner()) && !OF_OBJECT.contains(each.name()))
                .map(each -> each.owner().substring(API.length()) + "." + each.name())
                .distinct();
    }

    /** Warns of calls that belong in a step. */
    private void checkCalls() {
        for (Access each : body) {
            // ExternalResources.place names the external resource that a JDK call uses, and is empty if there is none.
            if (!each.use.isField()
                    && !ExternalResources.place(each.use.owner(), each.use.name())
                            .isEmpty()) {
                problems.warning(
                        WeaveCode.REPLAY_REPEATS_SIDE_EFFECT,
                        annotationUse,
                        "repeats " + each.use.name() + " in each replay; move that into a step");
            }
        }
    }
}
