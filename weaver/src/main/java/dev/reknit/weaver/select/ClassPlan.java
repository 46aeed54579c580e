package dev.reknit.weaver.select;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.replay.JournalChoice;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a class is woven.
 *
 * @param methods the methods to guard, excluding those with errors
 * @param fields the {@code @Redundant} fields
 * @param problems what is wrong with its annotations
 * @param rules the locations of the rules that selected a method
 * @param durable the class's {@code @Checkpointed} annotation; null if it is not durable
 * @param refused the methods that are rewritten to throw, because they would not run as their annotations promise
 * @param replicas the class's {@code @Redundant} annotation; null if its objects have no replicas
 * @param journal the journal mode; null if the class is not durable
 */
public record ClassPlan(
        ClassModel type,
        List<MethodPlan> methods,
        List<FieldPlan> fields,
        List<Problem> problems,
        Set<String> rules,
        @Nullable Applied durable,
        List<RefusedMethod> refused,
        @Nullable Applied replicas,
        @Nullable JournalChoice journal) {
    /** Creates the plan of a class that is not durable. */
    public ClassPlan(
            ClassModel type,
            List<MethodPlan> methods,
            List<FieldPlan> fields,
            List<Problem> problems,
            Set<String> rules) {
        this(type, methods, fields, problems, rules, null, List.of(), null, null);
    }

    /** Creates the plan of a class in which no method is rewritten to throw. */
    public ClassPlan(
            ClassModel type,
            List<MethodPlan> methods,
            List<FieldPlan> fields,
            List<Problem> problems,
            Set<String> rules,
            @Nullable Applied durable) {
        this(type, methods, fields, problems, rules, durable, List.of(), null, null);
    }

    /**
     * A method that is rewritten to throw.
     *
     * @param why the exception's message
     * @param protectsData whether the method would otherwise acknowledge changes that are not saved
     */
    public record RefusedMethod(MethodModel method, String why, boolean protectsData) {
        /** Returns the entry for a method whose policies cannot be applied. The reason ends with the fix. */
        public static RefusedMethod withoutPolicies(ClassModel type, MethodModel method, String reason) {
            String why = type.binaryName() + "." + method.display()
                    + " was not called, since its policies cannot be applied: " + reason;
            return new RefusedMethod(method, why, /* protectsData= */ false);
        }
    }

    /** A field with {@link dev.reknit.Redundant}. */
    public record FieldPlan(FieldModel field, Applied applied) {}

    /** Returns the annotation that makes the class durable, or else its first state policy; null if it has neither. */
    public @Nullable Applied firstStatePolicy() {
        Applied first = durable;
        for (int i = 0; first == null && i < methods.size(); i++) {
            first = methods.get(i).statePolicy();
        }
        return first;
    }

    /** Whether there is nothing to weave. */
    public boolean isEmpty() {
        return methods.isEmpty() && fields.isEmpty() && durable == null && refused.isEmpty();
    }

    /** Returns the plan of a method; empty if the method is not woven. */
    public Optional<MethodPlan> method(String name, String descriptor) {
        for (MethodPlan each : methods) {
            if (each.method().name().equals(name) && each.method().descriptor().equals(descriptor)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Returns the exception message of a method that is rewritten to throw; null for any other method. */
    public @Nullable String refusal(String name, String descriptor) {
        for (RefusedMethod each : refused) {
            if (each.method().name().equals(name) && each.method().descriptor().equals(descriptor)) {
                return each.why();
            }
        }
        return null;
    }

    /** Whether the class is durable and its journaled calls write redo records. */
    public boolean logsEffects() {
        return journal != null && journal.logsEffects();
    }

    /** Returns a copy with additional problems that matter only if calls are replayed. */
    public ClassPlan withReplayProblems(List<Problem> more) {
        if (journal != null && journal.logsEffects()) {
            return new ClassPlan(
                    type, methods, fields, problems, rules, durable, refused, replicas, journal.with(more));
        }
        List<Problem> all = new ArrayList<>(problems);
        all.addAll(more);
        return new ClassPlan(type, methods, fields, all, rules, durable, refused, replicas, journal);
    }

    /** Returns a copy in which a method throws only to protect data. */
    public ClassPlan refusingOnlyForData() {
        List<RefusedMethod> rest =
                refused.stream().filter(RefusedMethod::protectsData).toList();
        return new ClassPlan(type, methods, fields, problems, rules, durable, rest, replicas, journal);
    }

    /** Returns a copy without replicas, and with the errors that explain why. */
    public ClassPlan withoutReplicas(List<Problem> errors) {
        List<Problem> all = new ArrayList<>(problems);
        all.addAll(errors);
        return new ClassPlan(type, methods, fields, all, rules, durable, refused, null, journal);
    }
}
