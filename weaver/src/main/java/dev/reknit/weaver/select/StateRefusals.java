package dev.reknit.weaver.select;

import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Refuses the valid state methods whose rollback would lose or repeat a change. The runtime cannot see that. */
public final class StateRefusals {
    private StateRefusals() {}

    /**
     * Returns a plan with the errors, in which those methods throw.
     *
     * @param subtypes returns the known direct subtypes of a type; null if they are unknown
     */
    public static ClassPlan checked(
            ClassPlan plan, ClassIndex index, @Nullable Function<String, Set<String>> subtypes) {
        StateWrites writes = new StateWrites(index);
        ConcurrentWrites threads = new ConcurrentWrites(plan, index, writes);
        Problems ofClass = new Problems();
        Applied first = plan.firstStatePolicy();
        if (first != null) {
            AnnotationUse ofType = new AnnotationUse(plan.type(), null, null, first.values(), index);
            SharedServices.checkGiven(ofType, ofClass);
            if (plan.durable() != null) {
                SharedServices.checkSavedMeters(ofType, ofClass);
            }
        }
        if (ofClass.hasErrors() && plan.durable() != null) {
            return Durability.refused(plan, ofClass.all().get(0), index);
        }
        List<MethodPlan> methods = new ArrayList<>();
        List<ClassPlan.RefusedMethod> refused = new ArrayList<>(plan.refused());
        List<Problem> problems = new ArrayList<>(plan.problems());
        problems.addAll(ofClass.all());
        for (MethodPlan method : plan.methods()) {
            Applied state = method.statePolicy();
            List<Problem> errors = new ArrayList<>();
            if (state != null) {
                AnnotationUse annotationUse =
                        new AnnotationUse(plan.type(), method.method(), null, state.values(), index);
                Problems found = new Problems();
                threads.check(method, annotationUse, found);
                new AwaitedTasks(plan, annotationUse, writes, threads.tasksOf(method)).check(found);
                UnrestoredData unrestored = new UnrestoredData(annotationUse, writes);
                unrestored.checkArguments(state, found);
                unrestored.checkTransients(found);
                new LoadedObjects(annotationUse, writes, subtypes).check(method, found);
                problems.addAll(found.all());
                errors.addAll(ofClass.all());
                errors.addAll(found.all());
            }
            if (errors.isEmpty()) {
                methods.add(method);
            } else {
                String reason = errors.stream().map(Problem::line).collect(Collectors.joining("; "));
                refused.add(
                        method.isJournaled() || method.isAtomic()
                                ? Durability.refused(plan.type(), method.method(), reason)
                                : ClassPlan.RefusedMethod.withoutPolicies(plan.type(), method.method(), reason));
            }
        }
        return new ClassPlan(
                plan.type(),
                methods,
                plan.fields(),
                problems,
                plan.rules(),
                plan.durable(),
                refused,
                plan.replicas(),
                plan.journal());
    }
}
