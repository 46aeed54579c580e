package dev.reknit.weaver.select;

import dev.reknit.Replicated;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Finds the policies of the methods of one class, without validating them. A policy may come from the method's own
 * annotations, from those of its class or a supertype ({@link Origins}), or from weaving rules ({@link RuleMerge}).
 */
final class PolicyLookup {
    private final ClassModel type;
    private final ClassIndex index;
    private final Rules.ForClass rules;
    private final Origins origins;
    private final RecordedMethods recorded;

    /** What an already woven class records about the weaving rules that were applied to it. */
    private final RuleMarks ruleMarks;

    private final Set<String> rulePlaces = new TreeSet<>();

    PolicyLookup(ClassModel type, ClassIndex index, Rules.ForClass rules, Origins origins, RecordedMethods recorded) {
        this.type = type;
        this.index = index;
        this.rules = rules;
        this.origins = origins;
        this.recorded = recorded;
        this.ruleMarks = RuleMarks.of(type);
        this.rulePlaces.addAll(ruleMarks.places());
    }

    /** Returns the locations of the weaving rules that have matched the class so far. */
    Set<String> rulePlaces() {
        return rulePlaces;
    }

    /**
     * Returns the policies of a method: its annotations, merged with those that weaving rules add.
     *
     * @param checkpointed the per-method policy that the class's {@code @Checkpointed} implies; null if there is none
     * @param found receives the problems of the merge
     */
    List<Applied> policiesOf(MethodModel method, @Nullable Applied checkpointed, Problems found) {
        List<Rules.Added> added = fromRules(method);
        List<Applied> applied = new ArrayList<>();
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            Applied annotated = fromAnnotations(guard, method, checkpointed);
            Applied merged = new RuleMerge(guard, type, method, index, found).merge(annotated, added);
            if (merged != null) {
                applied.add(merged);
            }
        }
        return withoutUnusedQualifiers(method, applied);
    }

    private List<Rules.Added> fromRules(MethodModel method) {
        if (!hasBody(method)) {
            return List.of();
        }
        List<Rules.Added> added = rules.of(method);
        for (Rules.Added each : added) {
            rulePlaces.add(each.place());
        }
        return added;
    }

    /** Returns a policy as annotations apply it to a method, before rules are merged; null if they do not. */
    private @Nullable Applied fromAnnotations(
            PolicyAnnotation guard, MethodModel method, @Nullable Applied checkpointed) {
        if (recorded.isReplayed(method) && !origins.isOn(method, guard)) {
            return null; // Policies of the class do not apply to the body of a workflow.
        }
        if (guard == PolicyAnnotation.STEP && !origins.isOn(method, guard)) {
            // An override of a step, or an undo method, is a step without having the annotation itself.
            AnnotationModel step = hasBody(method) ? recorded.step(method) : null;
            return step == null ? null : plainPolicy(guard, step, Applied.Source.METHOD);
        }
        if (guard.tier() == PolicyAnnotation.Tier.QUALIFIER) {
            Applied qualifier = origins.findQualifier(guard, method);
            return qualifier == null ? null : ruleMarks.read(method, qualifier);
        }
        if (guard.tier() == PolicyAnnotation.Tier.STATE && !origins.isOn(method, guard)) {
            // The only state policy that a class implies is @Checkpointed.
            return guard == PolicyAnnotation.CHECKPOINTED && needsCheckpointOfClass(method) ? checkpointed : null;
        }
        Applied found = origins.find(guard, method);
        if (found == null || (found.source() != Applied.Source.METHOD && !isCoveredByClass(method))) {
            return null;
        }
        return ruleMarks.read(method, found);
    }

    /** A method that changes nothing does not need the class's {@code @Checkpointed}, unless it is replicated. */
    private boolean needsCheckpointOfClass(MethodModel method) {
        return isCoveredByClass(method) && (isReplicated() || MutationAnalysis.maybeMadeBy(type, method));
    }

    /**
     * Returns whether the class is {@code @Replicated}, in which case even reads must involve the other cluster
     * members.
     */
    private boolean isReplicated() {
        return index.annotation(type, Type.getDescriptor(Replicated.class)).isPresent();
    }

    /**
     * Drops qualifiers that have no policy to qualify, unless the method is declared not idempotent: enclosing retries
     * must learn of that even so.
     */
    static List<Applied> withoutUnusedQualifiers(MethodModel method, List<Applied> applied) {
        return hasBody(method) && new MethodPlan(method, applied).forbidsRepeats()
                ? applied
                : MethodPlan.effective(applied);
    }

    static Applied plainPolicy(PolicyAnnotation guard, AnnotationModel annotation, Applied.Source source) {
        return Applied.plain(guard, new AnnotationValues(guard.annotation(), annotation), source, null);
    }

    /**
     * Returns whether a class-level annotation applies to a method, which must be a non-private instance method with a
     * body.
     */
    static boolean isCoveredByClass(MethodModel method) {
        return hasBody(method) && !method.isStatic() && !method.has(Opcodes.ACC_PRIVATE);
    }

    static boolean hasBody(MethodModel method) {
        return (method.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0;
    }
}
