package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Handoffs;
import dev.reknit.weaver.check.Handoffs.Handoff;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.WorkflowMethods;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Follows the calls of a method through the application's classes, to find an <i>effect</i>, a call that is not
 * idempotent, whose repetition the runtime could not prevent. The result decides only whether the build asks for a
 * declaration, and never what a call does. Calls of abstract methods are not followed. Not thread-safe.
 */
final class ReachedCalls {
    /** Limits the class files that are read for one method. The nearest classes come first. */
    private static final int MAX_CLASSES = 50;

    private final ClassIndex index;
    private final QualifierLookup lookup;
    private final Application application;
    private final CodeUses code;
    private final Handoffs handoffs;

    /** The interfaces of the non-idempotent pools that the current search has reached. */
    private final Set<String> pools = new HashSet<>();

    /** The purpose of a search, which determines the methods that it enters. */
    enum Search {
        /** The effects that a policy may repeat. */
        EFFECTS,
        /** The effects of a step. Those of a workflow that it calls belong to another run. */
        EFFECTS_OF_STEP,
        /** The effects of a workflow's body, without those of steps and other workflows. */
        EFFECTS_OF_BODY
    }

    /**
     * An effect that may start on a thread of the application.
     *
     * @param handoff the function that has the effect; null if the callee itself moves its work
     */
    record Effect(Use callee, @Nullable Handoff handoff) {
        /** Returns the object of "may repeat". */
        String describe() {
            return callee.owner().substring(callee.owner().lastIndexOf('/') + 1) + "." + callee.name()
                    + ", which is not idempotent and may start on another thread"
                    + (handoff == null ? "" : " by " + handoff.destination());
        }

        String furtherRemedy() {
            return handoff == null ? "" : handoff.remedy();
        }
    }

    /** A method with the class that declares it. */
    private record Callee(ClassModel owner, MethodModel method) {}

    ReachedCalls(ClassModel type, ClassIndex index, QualifierLookup lookup) {
        this.index = index;
        this.lookup = lookup;
        this.application = Application.of(index, type.name());
        this.code = new CodeUses(index);
        this.handoffs = new Handoffs(index, application);
    }

    static Use use(ClassModel owner, MethodModel method) {
        return new Use(/* isField= */ false, owner.name(), method.name(), method.descriptor());
    }

    /**
     * Returns an effect that a call may start on a thread of the application; null if none is found.
     *
     * @param isLazy whether the call returns a publisher, so that even its direct calls may do their work elsewhere
     */
    @Nullable
    Effect findEffectOnOtherThread(Use start, boolean isLazy, Search search) {
        pools.clear();
        List<Use> entered = new ArrayList<>();
        Set<Use> reached = reachedFrom(start, search, entered);
        reached.remove(start);
        boolean hasEffect = false;
        for (Use each : reached) {
            if (isEffect(each, search)) {
                hasEffect = true;
                Callee callee = resolve(each);
                // The work of a publisher starts on the thread of its subscription, even if the caller blocks.
                if (isLazy || (callee != null && DeferredWork.startsLater(callee.method, index))) {
                    return new Effect(each, /* handoff= */ null);
                }
            }
        }
        return hasEffect ? findHandedOff(reached, entered, search) : null;
    }

    private @Nullable Effect findHandedOff(Set<Use> reached, List<Use> entered, Search search) {
        for (Use each : reached) {
            Use effect = resolve(each) != null && handoffs.isAsync(each) ? effectOf(each, search) : null;
            if (effect != null) {
                return new Effect(effect, /* handoff= */ null);
            }
        }
        return handoffs.in(entered, body -> effectOf(body, search) != null, /* needsOnlyMarks= */ true).stream()
                .map(each ->
                        new Effect(Objects.requireNonNull(effectOf(each.bodies().getFirst(), search)), each))
                .findFirst()
                .orElse(null);
    }

    /** Returns the first effect that a method is or reaches; null if there is none. */
    private @Nullable Use effectOf(Use method, Search search) {
        for (Use each : isRecordedApart(resolve(method), search)
                ? Set.<Use>of()
                : reachedFrom(method, search, new ArrayList<>())) {
            if (isEffect(each, search)) {
                return each;
            }
        }
        return null;
    }

    /**
     * Returns a method and those that it calls, breadth-first. Enters no callee that is declared.
     *
     * @param entered receives the declarations of the methods whose code was read
     */
    private Set<Use> reachedFrom(Use start, Search search, List<Use> entered) {
        Set<Use> reached = new LinkedHashSet<>(List.of(start));
        List<Use> pending = new ArrayList<>(reached);
        Set<String> classes = new HashSet<>();
        for (int i = 0; i < pending.size(); i++) {
            Use call = pending.get(i);
            Callee callee = application.has(call.owner()) ? resolve(call) : null;
            if (callee == null
                    || (classes.size() == MAX_CLASSES && !classes.contains(callee.owner.name()))
                    || isIdempotent(qualifiers(callee))
                    || (i > 0 && (isEffect(call, search) || isRecordedApart(callee, search)))) {
                continue;
            }
            classes.add(callee.owner.name());
            entered.add(use(callee.owner, callee.method));
            for (Use each : code.of(entered.getLast())) {
                List<Use> next = new ArrayList<>(handoffs.bodiesOf(each));
                if (each.isField()) {
                    addIfPool(each);
                } else {
                    next.addFirst(each);
                }
                for (Use method : next) {
                    if (reached.add(method)) {
                        pending.add(method);
                    }
                }
            }
        }
        return reached;
    }

    private void addIfPool(Use field) {
        ClassModel owner = application.has(field.owner()) ? find(field.owner()) : null;
        FieldModel pool = owner == null ? null : owner.field(field.name()).orElse(null);
        if (pool != null && Qualifiers.of(pool).isDeclaredNotIdempotent()) {
            pools.add(field.descriptor());
        }
    }

    private boolean isEffect(Use call, Search search) {
        Callee callee = resolve(call);
        Qualifiers qualifiers = callee == null ? null : qualifiers(callee);
        if (pools.contains("L" + call.owner() + ";") && (qualifiers == null || !qualifiers.isDeclared())) {
            return true;
        }
        if (callee == null || qualifiers == null || isRecordedApart(callee, search)) {
            return false;
        }
        // A workflow takes note only of the calls that are declared.
        boolean mayBeUnsafeRequest = search == Search.EFFECTS
                && !qualifiers.isDeclared()
                && (qualifiers.dependsOnRequest() || lookup.isResilient(callee.owner, callee.method))
                && (Requests.ofAnnotations(callee.method, index) == Idempotency.NOT_IDEMPOTENT
                        || Requests.isAmongParameters(callee.method, index));
        return (qualifiers.isDeclaredNotIdempotent() || mayBeUnsafeRequest)
                && lookup.mayBeGuarded(callee.owner, callee.method);
    }

    private static boolean isRecordedApart(@Nullable Callee callee, Search search) {
        if (callee == null) {
            return false;
        }
        boolean isWorkflow = callee.method.annotation(WorkflowMethods.WORKFLOW).isPresent();
        boolean isStep = callee.method.annotation(WorkflowMethods.STEP).isPresent();
        return search == Search.EFFECTS_OF_BODY ? isWorkflow || isStep : search == Search.EFFECTS_OF_STEP && isWorkflow;
    }

    private static boolean isIdempotent(Qualifiers qualifiers) {
        return qualifiers.isDeclared() && !qualifiers.isDeclaredNotIdempotent();
    }

    private Qualifiers qualifiers(Callee callee) {
        return lookup.ofDeclaration(callee.owner, callee.method);
    }

    /** Finds the declaration of a called method; null for a method of the platform, or one that cannot be read. */
    private @Nullable Callee resolve(Use call) {
        ClassModel owner = find(call.owner());
        for (ClassModel each : owner == null ? List.<ClassModel>of() : QualifierLookup.withSupertypes(owner, index)) {
            MethodModel method = each.method(call.name(), call.descriptor()).orElse(null);
            if (method != null) {
                return new Callee(each, method);
            }
        }
        return null;
    }

    private @Nullable ClassModel find(String type) {
        return type.startsWith("[") || RawClassFile.isPlatform(type)
                ? null
                : index.find(type).orElse(null);
    }

    boolean callsAnyMethod(Use method) {
        for (Use each : code.of(method)) {
            if (!each.isField()) {
                return true;
            }
        }
        return false;
    }
}
