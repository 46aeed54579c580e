package dev.reknit.weaver.select;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Hierarchy.Located;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Types;
import dev.reknit.weaver.check.policy.Transactions;
import dev.reknit.weaver.check.state.AtomicCheck;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Type;

/**
 * Finds the methods for which a state annotation cannot ensure that a call which returns has applied its changes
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

    /** Returns the problems of each state annotation, with its method. */
    static List<Map.Entry<MethodPlan, List<Problem>>> of(ClassPlan classPlan, ClassIndex index) {
        List<Map.Entry<MethodPlan, List<Problem>>> found = new ArrayList<>();
        StateWrites writes = null;
        for (MethodPlan method : classPlan.methods()) {
            for (Applied each : method.applied()) {
                if (each.guard().tier() == PolicyAnnotation.Tier.STATE) {
                    writes = writes == null ? new StateWrites(index) : writes;
                    found.add(Map.entry(method, new StateGaps(classPlan, method, each, index, writes).find()));
                }
            }
        }
        return found;
    }

    private List<Problem> find() {
        checkDeferredWork();
        checkFailedResult();
        checkSkippedFailures();
        boolean isJournaledOrAtomic = methodPlan.isJournaled() || methodPlan.isAtomic();
        if (statePolicy.guard() == PolicyAnnotation.CHECKPOINTED && isJournaledOrAtomic) {
            return problems.all(); // The other annotation reports the rest.
        }
        if (statePolicy.guard() != PolicyAnnotation.CHECKPOINTED
                || !statePolicy.values().flag("readOnly")) {
            if (!isJournaledOrAtomic && classPlan.durable() == null && Transactions.writes(annotationUse)) {
                problems.error(
                        annotationUse,
                        "keeps its changes if the commit of its transaction fails; write @Atomic in its place, with the"
                                + " dependency reknit-jdbc, or move it to a caller outside the transaction");
            }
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
        if (!DeferredWork.returnsTask(methodPlan.method(), annotationUse.index()) || !changesState()) {
            return;
        }
        String message = "covers only the call itself: it returns "
                + methodPlan.method().result().getClassName()
                + ", whose failure rolls nothing back, and whose later changes are not part of the call; make the"
                + " changes in an annotated method that returns when they are done, and call that one when the value"
                + " has arrived";
        if (methodPlan.repeatingPolicy() != null || methodPlan.applied(PolicyAnnotation.FALLBACK) != null) {
            problems.error(annotationUse, message);
        } else {
            problems.warning(WeaveCode.METHOD_DEFERS_WORK, annotationUse, message);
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

    /** Checks that {@code rollBackFailedResult} says what happens to a failed result. */
    private void checkFailedResult() {
        boolean rollsBack = statePolicy.values().flag(ROLL_BACK_FAILED_RESULT);
        if (!methodPlan.classifiesResults()) {
            // An annotation on the class is never reported as useless, because it may matter for other methods.
            if (rollsBack && statePolicy.source() != Applied.Source.CLASS) {
                problems.warning(
                        annotationUse,
                        ROLL_BACK_FAILED_RESULT,
                        true,
                        "has no effect unless a policy has a result to @Classify; remove it");
            }
        } else if (!rollsBack && fallsBackWithoutRepeating() && changesState()) {
            if (statePolicy.values().isWritten(ROLL_BACK_FAILED_RESULT)) {
                problems.error(
                        annotationUse,
                        ROLL_BACK_FAILED_RESULT,
                        false,
                        null,
                        "cannot keep the changes of a result that @Fallback replaces; remove it, or move @Fallback and"
                                + " @Classify to a caller if the changes must stay");
            } else if (isReplicated()) {
                // The members of a cluster execute the calls of its log again, by the rule with which they were logged.
                problems.error(
                        annotationUse,
                        "does not roll back a replicated call whose result @Fallback replaces; set "
                                + ROLL_BACK_FAILED_RESULT + " = true");
            }
        }
    }

    /** Returns whether a failed result goes straight to the fallback, with no further attempt or alternate. */
    private boolean fallsBackWithoutRepeating() {
        return methodPlan.applied(PolicyAnnotation.FALLBACK) != null
                && methodPlan.applied(PolicyAnnotation.RETRY) == null
                && methodPlan.applied(PolicyAnnotation.REDUNDANT) == null;
    }

    private boolean isReplicated() {
        return annotationUse
                .index()
                .annotation(classPlan.type(), "Ldev/reknit/Replicated;")
                .isPresent();
    }

    /** A fallback is not journaled like an alternate, because it must still answer when the store has failed. */
    private void checkFallback(String name) {
        for (Located each : annotationUse.hierarchy().methods(name)) {
            if (writes.changesState(each.owner(), each.method())) {
                problems.error(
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
                problems.error(annotationUse, gap);
            } else if (commitsByItself(alternate) && rejectsResults()) {
                problems.error(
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
                || methodPlan.classifiesResults();
    }

    private boolean hasTextValue(PolicyAnnotation policy, String attribute) {
        Applied applied = methodPlan.applied(policy);
        return applied != null && !applied.values().text(attribute).isEmpty();
    }

    /** Returns the error for an alternate whose scope is missing or does not suffice; empty if it does. */
    private String describeGap(MethodModel alternate) {
        String name = alternate.display();
        String annotation = statePolicy.values().name();
        if (isReplicated()) {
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
