package dev.reknit.weaver.select;

import dev.reknit.weaver.check.JournalChoice;
import dev.reknit.weaver.check.Problem;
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
 * @param methods the methods to guard; those with an error left out
 * @param fields the fields that act as one instance over several
 * @param problems what is wrong with its annotations
 * @param rules the places of the rules that selected a method
 * @param durable what says that its objects outlive the process; null if nothing does
 * @param refused the methods that throw when they are called, since what they change would not be saved though an annotation says so
 * @param replicas what says that its objects have replicas; null if nothing does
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
    /** The plan of a class whose objects end with the process. */
    public ClassPlan(
            ClassModel type,
            List<MethodPlan> methods,
            List<FieldPlan> fields,
            List<Problem> problems,
            Set<String> rules) {
        this(type, methods, fields, problems, rules, null, List.of(), null, null);
    }

    /** The plan of a class of which no method throws. */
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
     * A method that throws.
     *
     * @param why what it says then
     */
    public record RefusedMethod(MethodModel method, String why) {}

    /** A field with {@link dev.reknit.Redundant}. */
    public record FieldPlan(FieldModel field, Applied applied) {}

    /** Whether there is nothing to weave. */
    public boolean isEmpty() {
        return methods.isEmpty() && fields.isEmpty() && durable == null && refused.isEmpty();
    }

    /** How a method is woven; empty if it is not. */
    public Optional<MethodPlan> method(String name, String descriptor) {
        for (MethodPlan each : methods) {
            if (each.method().name().equals(name) && each.method().descriptor().equals(descriptor)) {
                return Optional.of(each);
            }
        }
        return Optional.empty();
    }

    /** Why a method throws when it is called; null if it does not. */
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

    /** The same with more problems, which count only if calls are replayed. */
    public ClassPlan withReplayProblems(List<Problem> more) {
        if (journal != null && journal.logsEffects()) {
            return new ClassPlan(
                    type, methods, fields, problems, rules, durable, refused, replicas, journal.with(more));
        }
        List<Problem> all = new ArrayList<>(problems);
        all.addAll(more);
        return new ClassPlan(type, methods, fields, all, rules, durable, refused, replicas, journal);
    }

    /** The same without replicas, for some errors. */
    public ClassPlan withoutReplicas(List<Problem> errors) {
        List<Problem> all = new ArrayList<>(problems);
        all.addAll(errors);
        return new ClassPlan(type, methods, fields, all, rules, durable, refused, null, journal);
    }
}
