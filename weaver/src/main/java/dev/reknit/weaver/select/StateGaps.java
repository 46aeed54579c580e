package dev.reknit.weaver.select;

import dev.reknit.runtime.client.HttpMessages;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Hierarchy;
import dev.reknit.weaver.check.Hierarchy.Located;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Signatures;
import dev.reknit.weaver.check.TypeUse;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.check.state.AtomicCheck;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;

/**
 * Warns of the methods for which a state annotation cannot ensure that a call which returns has applied its changes
 * once, and that a call which fails has applied none. An instance checks one state annotation of one method, for
 * deferred work, for results that count as failed, for retries without a rollback, and for writes by the fallback or by
 * the alternates of {@code @Redundant}. The state annotations are {@code @Checkpointed}, {@code @Journaled} and
 * {@code @Atomic}.
 */
final class StateGaps {
    private static final String ROLL_BACK_FAILED_RESULT = "rollBackFailedResult";

    private final ClassPlan classPlan;
    private final MethodPlan methodPlan;
    private final Applied statePolicy;
    private final AnnotationUse annotationUse;
    private final StateWrites writes;
    private final Problems problems = new Problems();

    private StateGaps(
            ClassPlan classPlan, MethodPlan methodPlan, Applied statePolicy, ClassIndex index, StateWrites writes) {
        this.classPlan = classPlan;
        this.methodPlan = methodPlan;
        this.statePolicy = statePolicy;
        this.annotationUse =
                new AnnotationUse(classPlan.type(), methodPlan.method(), null, statePolicy.values(), index);
        this.writes = writes;
    }

    static List<Problem> warnings(ClassPlan classPlan, ClassIndex index) {
        List<Problem> found = new ArrayList<>();
        StateWrites writes = null;
        ConcurrentWrites concurrent = null;
        for (MethodPlan method : classPlan.methods()) {
            for (Applied each : method.applied()) {
                if (each.guard().tier() == PolicyAnnotation.Tier.STATE) {
                    writes = writes == null ? new StateWrites(index) : writes;
                    concurrent = concurrent == null ? new ConcurrentWrites(classPlan, index, writes) : concurrent;
                    found.addAll(new StateGaps(classPlan, method, each, index, writes).find(concurrent));
                }
            }
        }
        return found;
    }

    private List<Problem> find(ConcurrentWrites concurrent) {
        checkDeferredWork();
        checkFailedResult();
        checkSkippedFailures();
        boolean isJournaledOrAtomic = methodPlan.isJournaled() || methodPlan.isAtomic();
        if (statePolicy.guard() == PolicyAnnotation.CHECKPOINTED && isJournaledOrAtomic) {
            return problems.all(); // The other annotation reports the rest.
        }
        if (statePolicy.guard() != PolicyAnnotation.CHECKPOINTED
                || !statePolicy.values().flag("readOnly")) {
            concurrent.check(methodPlan, annotationUse, problems);
        }
        Applied fallback = methodPlan.applied(PolicyAnnotation.FALLBACK);
        if (fallback != null && classPlan.durable() != null && isJournaledOrAtomic) {
            checkFallback(fallback.values().text("fallbackMethod"));
        }
        Applied redundant = methodPlan.applied(PolicyAnnotation.REDUNDANT);
        if (redundant != null) {
            for (String each : redundant.values().texts("alternates")) {
                checkAlternate(each);
            }
        }
        return problems.all();
    }

    private void checkDeferredWork() {
        if (DeferredWork.returnsTask(methodPlan.method(), annotationUse.index()) && changesState()) {
            problems.warning(
                    WeaveCode.METHOD_DEFERS_WORK,
                    annotationUse,
                    "covers only the call itself: it returns "
                            + methodPlan.method().result().getClassName()
                            + ", whose failure rolls nothing back, and whose later changes are not part of the call;"
                            + " make the changes in an annotated method that returns when they are done, and call"
                            + " that one when the value has arrived");
        }
    }

    /**
     * Returns whether the method changes state. An annotation on the method declares that it does, unless it is
     * read-only. The annotation of a durable class also covers queries, so the code is searched for writes.
     */
    private boolean changesState() {
        if (statePolicy.source() == Applied.Source.CLASS) {
            return writes.changesState(classPlan.type().name(), methodPlan.method());
        }
        return statePolicy.guard() != PolicyAnnotation.CHECKPOINTED
                || !statePolicy.values().flag("readOnly");
    }

    /** Warns of the exceptions in {@code skipOn} that are retried, so that the changes of the attempts add up. */
    private void checkSkippedFailures() {
        Applied retry = methodPlan.applied(PolicyAnnotation.RETRY);
        if (retry == null || statePolicy.guard() != PolicyAnnotation.CHECKPOINTED) {
            return;
        }
        for (Type each : statePolicy.values().types("skipOn")) {
            if (isRetried(each.getInternalName(), retry.values()) && changesState()) {
                problems.warning(
                        WeaveCode.RETRY_WITHOUT_ROLLBACK,
                        annotationUse,
                        "keeps the changes of an attempt that throws " + each.getClassName()
                                + ", which is in skipOn, and a retry applies them again; list it in the retry's abortOn"
                                + " or answers, unless the method continues from its progress");
            }
        }
    }

    private boolean isRetried(String failure, AnnotationValues retry) {
        Types types = annotationUse.types();
        return (retry.number("maxRetries") != 0 || retry.flag("awaitRecovery"))
                && !annotationUse.declares("Ldev/reknit/Idempotent;", "value", false)
                && !failure.equals("java/lang/InterruptedException")
                && retry.types("retryOn").stream().anyMatch(each -> types.overlap(failure, each.getInternalName()))
                && Stream.concat(retry.types("abortOn").stream(), retry.types("answers").stream())
                        .noneMatch(each -> types.is(failure, each.getInternalName()));
    }

    /** Warns if {@code rollBackFailedResult} is missing where it matters, or is set where it has no effect. */
    private void checkFailedResult() {
        // An annotation on the class is never reported as useless, because it may matter for other methods.
        if (!statePolicy.values().isWritten(ROLL_BACK_FAILED_RESULT)) {
            if (fallsBackWithoutRepeating() && mayFailResult() && changesState()) {
                problems.warning(
                        WeaveCode.FAILED_RESULT_COMMITTED,
                        annotationUse,
                        "keeps the changes of a result that @Classify counts as failed, although @Fallback replaces"
                                + " that result; set " + ROLL_BACK_FAILED_RESULT
                                + " = true, or false if the changes must stay");
            }
        } else if (statePolicy.source() != Applied.Source.CLASS
                && statePolicy.values().flag(ROLL_BACK_FAILED_RESULT)
                && !methodPlan.classifiesResults()) {
            problems.warning(
                    annotationUse,
                    ROLL_BACK_FAILED_RESULT,
                    true,
                    "has no effect unless a policy has a result to @Classify; remove it");
        }
    }

    /** Returns whether a failed result goes straight to the fallback, with no further attempt or alternate. */
    private boolean fallsBackWithoutRepeating() {
        return methodPlan.applied(PolicyAnnotation.FALLBACK) != null
                && methodPlan.applied(PolicyAnnotation.RETRY) == null
                && methodPlan.applied(PolicyAnnotation.REDUNDANT) == null;
    }

    /** Returns whether {@code @Classify} may count a result of the method as a failure. */
    private boolean mayFailResult() {
        Applied applied = methodPlan.applied(PolicyAnnotation.CLASSIFY);
        if (applied == null || !methodPlan.classifiesResults()) {
            return false;
        }
        if (!(Types.boxed(Signatures.result(methodPlan.method())) instanceof TypeUse.Named result)) {
            return true; // The result is an array or a type variable.
        }
        AnnotationValues classify = applied.values();
        for (String attribute : List.of("failIf", "retryIf")) {
            for (Located each : annotationUse.hierarchy().methods(classify.text(attribute))) {
                if (each.method().parameters().length == 1 && mayTest(each.method(), result.name())) {
                    return true;
                }
            }
        }
        return classify.types("value").stream().anyMatch(each -> classifierInspects(each, result.name()));
    }

    /** Returns whether a predicate may be passed a result of the given type, rather than only exceptions. */
    private boolean mayTest(MethodModel predicate, String result) {
        if (!(Types.boxed(Signatures.parameters(predicate).get(0)) instanceof TypeUse.Named tested)) {
            return true;
        }
        Types types = annotationUse.types();
        return !types.is(tested.name(), "java/lang/Throwable")
                && (types.is(result, tested.name()) || types.is(tested.name(), result));
    }

    /** Returns whether a classifier overrides {@code classifyResult} in a way that may apply to the result type. */
    private boolean classifierInspects(Type classifier, String result) {
        List<Located> found = annotationUse
                .index()
                .find(classifier.getInternalName())
                .map(each -> new Hierarchy(each, annotationUse.index()).methods("classifyResult"))
                .orElse(List.of());
        String owner = found.isEmpty() ? "dev/reknit/Classifier" : found.get(0).owner();
        if (owner.equals("dev/reknit/runtime/classify/HttpFailures")) {
            return HttpMessages.typesWithStatus().stream()
                    .anyMatch(each -> annotationUse.types().is(result, each.replace('.', '/')));
        }
        return !owner.equals("dev/reknit/Classifier");
    }

    /** A fallback is not journaled like an alternate, because it must still answer when the store has failed. */
    private void checkFallback(String name) {
        for (Located each : annotationUse.hierarchy().methods(name)) {
            if (writes.changesState(each.owner(), each.method())) {
                problems.warning(
                        WeaveCode.WRITE_NOT_COVERED,
                        annotationUse,
                        "does not cover the fallback " + each.method().display()
                                + ", whose changes a crash can lose after the call has returned; annotate it with @"
                                + statePolicy.values().name() + ", or with @Checkpointed if that loss is acceptable");
            }
        }
    }

    private void checkAlternate(String name) {
        for (Located each : annotationUse.hierarchy().methods(name)) {
            MethodModel alternate = each.method();
            if (!Arrays.equals(alternate.parameters(), methodPlan.method().parameters())) {
                continue; // This is only an overload of the alternate.
            }
            String gap = describeGap(alternate);
            if (!gap.isEmpty() && writes.changesState(each.owner(), alternate)) {
                problems.warning(WeaveCode.WRITE_NOT_COVERED, annotationUse, gap);
            } else if (commitsByItself(alternate) && rejectsResults()) {
                problems.warning(
                        WeaveCode.FAILED_RESULT_COMMITTED,
                        annotationUse,
                        "does not roll back a rejected result of the alternate " + alternate.display()
                                + ", which commits by its own annotation; put @Atomic on this method only, or set "
                                + ROLL_BACK_FAILED_RESULT + " = false on the alternate if its changes must stay");
            }
        }
    }

    /**
     * Returns whether an alternate commits before its result is tested, and does not declare what happens to a failed
     * result. That takes an annotated alternate, and {@code @Atomic} on either of the two methods; in all other cases,
     * the scope of this method encloses the alternate.
     */
    private boolean commitsByItself(MethodModel alternate) {
        boolean hasNoEnclosingScope = methodPlan.isAtomic()
                ? StateWrites.isAnnotated(alternate)
                : alternate.annotation(AtomicCheck.ANNOTATION).isPresent();
        return hasNoEnclosingScope
                && alternate.annotations().stream()
                        .noneMatch(each -> each.values().containsKey(ROLL_BACK_FAILED_RESULT));
    }

    /** Returns whether a policy may treat a returned value as a failure. */
    private boolean rejectsResults() {
        return hasTextValue(PolicyAnnotation.REDUNDANT, "accept")
                || hasTextValue(PolicyAnnotation.RETRY, "on")
                || mayFailResult();
    }

    private boolean hasTextValue(PolicyAnnotation policy, String attribute) {
        Applied applied = methodPlan.applied(policy);
        return applied != null && !applied.values().text(attribute).isEmpty();
    }

    /** Returns the warning for an alternate whose scope is missing or does not suffice; empty if it does. */
    private String describeGap(MethodModel alternate) {
        String name = alternate.display();
        String annotation = statePolicy.values().name();
        if (annotationUse
                .index()
                .annotation(classPlan.type(), "Ldev/reknit/Replicated;")
                .isPresent()) {
            return "does not cover the alternate " + name
                    + " of a replicated object; make its changes in a method with @" + annotation;
        }
        for (MethodPlan each : classPlan.methods()) {
            if (each.method().equals(alternate) && !each.hasState()) {
                if (each.leavesThread()) {
                    return "does not cover the alternate " + name
                            + ", which runs on another thread; make its changes in a method with @" + annotation;
                }
                if (each.applied(PolicyAnnotation.RETRY) != null
                        || each.applied(PolicyAnnotation.FALLBACK) != null
                        || each.applied(PolicyAnnotation.REDUNDANT) != null) {
                    return "does not cover the alternate " + name + ", whose own policies continue after a failure"
                            + " without a rollback; make its changes in a method with @" + annotation;
                }
            }
        }
        return "";
    }
}
