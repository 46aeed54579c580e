package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Warns of the calls by which a method may lose the right to be repeated: once a call that is not idempotent has
 * started, the enclosing calls are not retried. Not thread-safe.
 */
final class NonIdempotentCallees {
    private final ClassPlan plan;
    private final ClassModel type;
    private final ClassIndex index;
    private final QualifierLookup lookup;
    private final CodeUses code;

    private NonIdempotentCallees(ClassPlan plan, ClassIndex index, QualifierLookup lookup) {
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.lookup = lookup;
        this.code = new CodeUses(index);
    }

    /** Returns the warnings for the undeclared methods of a class that have a repeating policy. */
    static List<Problem> warnings(ClassPlan plan, ClassIndex index, Configured configured) {
        QualifierLookup lookup = new QualifierLookup(plan.type(), index, configured);
        NonIdempotentCallees callees = new NonIdempotentCallees(plan, index, lookup);
        Problems problems = new Problems();
        for (MethodPlan each : plan.methods()) {
            Applied repeating = each.repeatingPolicy();
            String callee =
                    repeating == null || lookup.ofPlan(each).isDeclared() ? null : callees.findIn(each.method());
            if (repeating != null && callee != null) {
                problems.warning(
                        WeaveCode.REPEAT_MAY_BE_WITHHELD,
                        new AnnotationUse(plan.type(), each.method(), null, repeating.values(), index),
                        "calls " + callee + ", which may not be idempotent; once such a call has started, this"
                                + " method is not repeated; add @Idempotent to either method if executing it twice is"
                                + " safe, or move that call out of this method");
            }
        }
        return problems.all();
    }

    /**
     * Returns the name of a method that may forbid the repetition of its callers, and that the given method calls
     * directly or through the methods and lambdas of its class; null if there is none.
     */
    private @Nullable String findIn(MethodModel caller) {
        // Search this class breadth-first. Calls of other classes are examined afterwards, when all used fields are
        // known.
        Use first = new Use(/* isField= */ false, type.name(), caller.name(), caller.descriptor());
        Set<Use> seen = new HashSet<>(Set.of(first));
        Set<String> usedFields = new HashSet<>();
        List<Use> externalCalls = new ArrayList<>();
        Deque<Use> pending = new ArrayDeque<>(List.of(first));
        for (Use next = pending.poll(); next != null; next = pending.poll()) {
            for (Use each : code.of(next)) {
                if (!seen.add(each)) {
                    continue;
                }
                if (each.isField()) {
                    usedFields.add(each.owner() + "." + each.name());
                } else if (isDeclaredInThisClass(each)) {
                    MethodPlan guarded = guardedPlan(each);
                    if (guarded != null && mayForbidRepeats(guarded.method(), lookup.ofPlan(guarded))) {
                        return guarded.method().display();
                    }
                    pending.add(each);
                } else if (!each.name().equals("<init>") && !each.owner().startsWith("[")) {
                    externalCalls.add(each);
                }
            }
        }
        for (Use each : externalCalls) {
            String callee = nameIfForbidding(each, possiblePools(each, usedFields));
            if (callee != null) {
                return callee;
            }
        }
        return null;
    }

    private boolean isDeclaredInThisClass(Use call) {
        return call.owner().equals(type.name())
                && type.method(call.name(), call.descriptor()).isPresent();
    }

    private @Nullable MethodPlan guardedPlan(Use call) {
        for (MethodPlan each : plan.methods()) {
            if (each.hasAttempts() && OwnCalls.key(each.method()).equals(call.member())) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns the pools that may receive a call. The receiver is unknown, so these are all fields with a policy that
     * have the called type, and that the calling code uses.
     */
    private List<FieldModel> possiblePools(Use call, Set<String> usedFields) {
        List<FieldModel> pools = new ArrayList<>();
        for (ClassPlan.FieldPlan each : plan.fields()) {
            if (usedFields.contains(type.name() + "." + each.field().name())
                    && each.field().descriptor().equals("L" + call.owner() + ";")) {
                pools.add(each.field());
            }
        }
        return pools;
    }

    /** Returns the name of a method of another class if a call of it may forbid repetition; otherwise null. */
    private @Nullable String nameIfForbidding(Use call, List<FieldModel> pools) {
        if (pools.isEmpty() && RawClassFile.isPlatform(call.owner())) {
            return null;
        }
        ClassModel owner = index.find(call.owner()).orElse(null);
        if (owner == null) {
            return null;
        }
        for (ClassModel declaring : lookup.withSupertypes(owner)) {
            MethodModel method =
                    declaring.method(call.name(), call.descriptor()).orElse(null);
            if (method != null) {
                boolean forbids =
                        pools.isEmpty() ? forbidsDirectly(declaring, method) : forbidsThroughAny(pools, owner, method);
                return forbids ? owner.simpleName() + "." + method.display() : null;
            }
        }
        return null;
    }

    private boolean forbidsDirectly(ClassModel declaring, MethodModel method) {
        return mayForbidRepeats(method, lookup.ofDeclaration(declaring, method))
                && lookup.mayBeGuarded(declaring, method);
    }

    private boolean forbidsThroughAny(List<FieldModel> pools, ClassModel poolInterface, MethodModel method) {
        boolean forbids = false;
        for (FieldModel each : pools) {
            forbids |= mayForbidRepeats(method, lookup.ofPoolMethod(each, poolInterface, method));
        }
        return forbids;
    }

    /** Returns whether a call of a method may forbid the repetition of the enclosing calls. */
    private boolean mayForbidRepeats(MethodModel method, Qualifiers qualifiers) {
        return qualifiers.isDeclaredNotIdempotent()
                || (qualifiers.dependsOnRequest() && Requests.ofAnnotations(method, index) != Idempotency.IDEMPOTENT);
    }
}
