package dev.reknit.weaver.select;

import dev.reknit.Classify;
import dev.reknit.Ephemeral;
import dev.reknit.FormerNames;
import dev.reknit.Key;
import dev.reknit.OwnsState;
import dev.reknit.Replicated;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.TenantFields;
import dev.reknit.weaver.check.policy.ReadOnceTypes;
import dev.reknit.weaver.check.registry.Checks;
import dev.reknit.weaver.check.replay.JournalChoice;
import dev.reknit.weaver.check.replay.ReplayCheck;
import dev.reknit.weaver.check.state.LockFreeAlternates;
import dev.reknit.weaver.check.state.OwnsStateCheck;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members of a class are woven, and validates their annotations. The result is a {@link ClassPlan}.
 *
 * <p>An {@link Applied} is one policy annotation with its values and its origin; its {@code guard()} is the kind of
 * policy. A <i>qualifier</i>, such as {@code @Idempotent} or {@code @Classify}, only modifies other policies. A
 * <i>recorded</i> method is a workflow, a step or an undo method. A class annotation also applies to subclasses.
 *
 * <p>{@link #select} handles the class's {@code @Checkpointed} and {@code @Redundant}, then the methods, fields and
 * lambdas, and last the warnings that need the whole plan. Classes that a
 * {@linkplain GeneratedClasses container generated} are skipped. {@link PolicyLookup} finds the policies of each
 * method, which then ends in one of three ways:
 *
 * <ul>
 *   <li>It is <i>guarded</i>: woven with its policies.
 *   <li>It is <i>refused</i>: it is annotated and has an error, so it is rewritten to throw.
 *   <li>It is left unchanged: it has no policy, or only those of rules, which cannot be applied to it.
 * </ul>
 */
public final class Selection {
    private static final int GENERATED = Opcodes.ACC_SYNTHETIC;

    /** The object's lock and the undo log belong to a thread, so they cannot span a suspension. */
    private static final String CANNOT_SUSPEND = "a suspend function cannot keep its object locked while it is"
            + " suspended; make the changes in a function that does not suspend";

    private final ClassModel type;
    private final ClassIndex index;
    /** Whether to compute the costly warnings about call policies. */
    private final boolean hints;
    /** Finds the annotations that apply to a method, including inherited ones. */
    private final Origins origins;

    private final RecordedMethods recorded;
    private final PolicyLookup lookup;
    private final UnappliedAnnotations unapplied;
    private final UndeclaredIdempotency undeclared;

    // The parts of the plan.
    private final List<MethodPlan> methods = new ArrayList<>();

    /** The invalid methods that must fail when called, rather than run without their policies. */
    private final List<ClassPlan.RefusedMethod> refused = new ArrayList<>();

    private final List<ClassPlan.FieldPlan> fields = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();

    // The results of the class's annotations. select() sets them before it looks at any member.

    /** The class's {@code @Checkpointed}; null if it has none, or that annotation has an error. */
    private @Nullable Applied durable;
    /** The policy that {@link #durable} implies for each method; null if {@code durable} is null. */
    private @Nullable Applied impliedPolicy;
    /** The class's {@code @Redundant}; null if it has none, that annotation has an error, or it is not durable. */
    private @Nullable Applied replicas;
    /**
     * Whether the journal holds the calls or their effects; null if the class has no {@code @Checkpointed}, or that
     * annotation fails its first checks. The value is immutable, so {@link #validate} replaces it to add the replay
     * hazards of each method.
     */
    private @Nullable JournalChoice journal;

    private Selection(ClassModel type, ClassIndex index, Rules.ForClass rules, Configured configured, boolean hints) {
        this.hints = hints;
        this.type = type;
        this.index = index;
        this.recorded = new RecordedMethods(type, index);
        this.origins = new Origins(type, index);
        this.lookup = new PolicyLookup(type, index, rules, origins, recorded);
        this.unapplied = new UnappliedAnnotations(type, index, origins);
        this.undeclared = new UndeclaredIdempotency(type, index, configured);
        String failure = rules.failure();
        if (failure != null) {
            problems.add(new Problem(Problem.Severity.ERROR, type.binaryName(), "", "", null, null, failure));
        }
    }

    /**
     * Plans the weaving of a class, and validates its configuration.
     *
     * @param hints whether to search for {@linkplain Problems#wantsHints hints}
     */
    public static ClassPlan select(
            ClassModel type, ClassIndex index, Rules.ForClass rules, Configured configured, boolean hints) {
        Selection selection = new Selection(type, index, rules, configured, hints);
        if (GeneratedClasses.isContainerMade(type.name(), (type.access() & GENERATED) != 0)) {
            selection.problems.addAll(selection.unapplied.ofGeneratedClass());
        } else {
            selection.selectDurability();
            selection.selectReplicas();
            selection.selectMembers();
            selection.selectLambdas();
            selection.checkWholePlan();
        }
        selection.problems.addAll(configured.check(selection.plan(), index));
        return selection.plan();
    }

    private void checkWholePlan() {
        checkInheritedMethods();
        checkStateGaps();
        problems.addAll(UnprefixedAttributes.warnings(plan(), index));
        problems.addAll(InterfaceMethods.warnings(type, index));
        problems.addAll(TenantFields.errors(type, index));
        if (hints) {
            problems.addAll(NestedRetries.warnings(type, methods, index));
            problems.addAll(SharedPolicies.warnings(type, methods, index));
        }
    }

    /** A method that the class lacks cannot be made to throw, so the constructors are refused in its place. */
    private void checkInheritedMethods() {
        UncoveredMethods uncovered = UncoveredMethods.of(type, index, origins);
        problems.addAll(uncovered.errors());
        for (MethodModel each : uncovered.hasInherited() ? type.methods() : List.<MethodModel>of()) {
            if (each.name().equals("<init>")) {
                refused.add(ClassPlan.RefusedMethod.withoutPolicies(type, each, reasonForRefusal(uncovered.errors())));
            }
        }
    }

    private void checkStateGaps() {
        for (Map.Entry<MethodPlan, List<Problem>> each : StateGaps.of(plan(), index)) {
            problems.addAll(each.getValue());
            if (!errorLines(each.getValue()).isEmpty() && methods.remove(each.getKey())) {
                refuse(each.getKey().method(), each.getKey().applied(), each.getValue());
            }
        }
    }

    /** Returns the plan as far as it has been selected. */
    private ClassPlan plan() {
        return new ClassPlan(
                type, methods, fields, List.copyOf(problems), lookup.rulePlaces(), durable, refused, replicas, journal);
    }

    // ---- annotations of the class

    /**
     * Handles {@code @Checkpointed} on the class, which makes its objects durable besides checkpointing its methods.
     */
    private void selectDurability() {
        ClassIndex.OnClass onClass = index.annotation(type, PolicyAnnotation.CHECKPOINTED.descriptor())
                .orElse(null);
        if (onClass == null) {
            return;
        }
        ClassModel owner = onClass.owner();
        Applied classPolicy = Applied.plain(
                PolicyAnnotation.CHECKPOINTED,
                new AnnotationValues(PolicyAnnotation.CHECKPOINTED.annotation(), onClass.annotation()),
                Applied.Source.CLASS,
                owner == type ? null : owner.binaryName());
        Problems found = new Problems();
        AnnotationUse annotationUse = new AnnotationUse(type, null, null, classPolicy.values(), index);
        Checks.check(annotationUse, found);
        warnOfInheritedChanges(annotationUse, found);
        if (!found.hasErrors()) {
            JournalChoice choice = JournalChoice.of(annotationUse, found);
            journal = checkReplay(choice, annotationUse, found);
        }
        problems.addAll(found.all());
        if (!found.hasErrors()) {
            durable = classPolicy;
            impliedPolicy = Durability.ofMethods(classPolicy);
        }
    }

    private void warnOfInheritedChanges(AnnotationUse annotationUse, Problems found) {
        List<String> uncheckpointedMethods =
                InheritedChanges.of(type, PolicyAnnotation.CHECKPOINTED.descriptor(), index);
        if (!uncheckpointedMethods.isEmpty()) {
            found.warning(
                    WeaveCode.WRITE_INHERITED,
                    annotationUse,
                    "inherits " + String.join(", ", uncheckpointedMethods)
                            + ", whose calls are not checkpointed, so that its changes go undetected; annotate the"
                            + " class that it comes from, or override it");
        }
    }

    /**
     * Checks whether the calls of a class or method can be replayed, and returns the choice to continue with. A class
     * that logs calls gets the findings as problems. For a class that logs effects, they become <i>hazards</i> in the
     * returned choice, which the runtime reports if configuration replicates the class and so requires replay.
     */
    private static JournalChoice checkReplay(JournalChoice choice, AnnotationUse annotationUse, Problems found) {
        if (choice.logsEffects()) {
            Problems hazards = new Problems();
            ReplayCheck.check(annotationUse, hazards);
            return choice.with(hazards.all());
        }
        ReplayCheck.check(annotationUse, found);
        return choice;
    }

    /** Handles {@code @Redundant} on the class, which gives each durable object several replicas. */
    private void selectReplicas() {
        ClassIndex.OnClass onClass = index.annotation(type, Marks.REDUNDANT).orElse(null);
        if (onClass != null) {
            Applied applied =
                    PolicyLookup.plainPolicy(PolicyAnnotation.REDUNDANT, onClass.annotation(), Applied.Source.CLASS);
            Problems found = new Problems();
            Checks.check(new AnnotationUse(type, null, null, applied.values(), index), found);
            problems.addAll(found.all());
            replicas = found.hasErrors() || durable == null ? null : applied;
        }
    }

    // ---- methods

    private void selectMembers() {
        Problems found = new Problems();
        recorded.checkImplementations(found);
        problems.addAll(found.all());
        checkMarker(FormerNames.class, type.annotations(), null);
        checkMarker(Ephemeral.class, type.annotations(), null);
        index.annotation(type, Type.getDescriptor(Replicated.class))
                .ifPresent(each -> checkMarker(Replicated.class, List.of(each.annotation()), null));
        for (MethodModel each : type.methods()) {
            selectMethod(each);
        }
        for (FieldModel each : type.fields()) {
            selectField(each);
        }
        checkOwnership();
    }

    private void checkOwnership() {
        AnnotationModel declared = type.annotation(OwnsStateCheck.ANNOTATION).orElse(null);
        if (declared != null) {
            AnnotationUse annotationUse =
                    new AnnotationUse(type, null, null, new AnnotationValues(OwnsState.class, declared), index);
            Problems found = new Problems();
            Checks.check(annotationUse, found);
            if (methods.stream()
                    .noneMatch(each -> each.hasState() && !each.method().isStatic())) {
                OwnsStateCheck.checkWithoutOwnCalls(annotationUse, found);
            }
            problems.addAll(found.all());
        }
        for (FieldModel each : type.fields()) {
            declared = each.annotation(OwnsStateCheck.ANNOTATION).orElse(null);
            if (declared != null && (each.isStatic() || each.hasEphemeralAnnotation())) {
                Problems found = new Problems();
                found.error(
                        new AnnotationUse(type, null, each, new AnnotationValues(OwnsState.class, declared), index),
                        "declares data, but a static or @Ephemeral field is not state; remove one of the two");
                problems.addAll(found.all());
            }
        }
    }

    /**
     * Returns whether a method is declared in the source rather than generated. Compilers copy annotations onto bridges
     * and forwarders, and guarding those as well as their target would multiply the policies.
     */
    private boolean isDeclared(MethodModel method) {
        boolean isAddedByWeaving = type.isWoven() && method.name().startsWith(Marks.PREFIX);
        // Kotlin compiles an inline suspend function twice, and gives the copy this suffix.
        boolean isCopyForInlining = method.name().endsWith("$$forInline");
        return !method.isInitializer()
                && ((method.access() & GENERATED) == 0 || isReified(method))
                && !isCopyForInlining
                && !isAddedByWeaving
                && !Forwarders.contain(type, method);
    }

    /**
     * Returns whether a method is a Kotlin function with a reified type parameter. Kotlin marks such a function as
     * synthetic, although it is declared in the source.
     */
    private boolean isReified(MethodModel method) {
        return method.signature() != null && !type.isWoven() && InlineFunctions.contain(type, method, index);
    }

    private void selectMethod(MethodModel method) {
        if (!isDeclared(method)) {
            return;
        }
        boolean isRefused = refuseIfInvalidOverride(method);
        if (isRefused) {
            return;
        }
        Problems ofRules = new Problems();
        List<Applied> applied = lookup.policiesOf(method, impliedPolicy, ofRules);
        if (PolicyLookup.hasBody(method) && !promisesDurabilityOrAtomicity(new MethodPlan(method, applied))) {
            // An override of a journaled or atomic method must not lose the guarantee on which its callers rely.
            List<Problem> errors = unapplied.ofOverriddenMethod(method);
            if (!errors.isEmpty()) {
                problems.addAll(errors);
                refused.add(Durability.refused(type, method, String.join("; ", errorLines(errors))));
                return;
            }
        }
        if (method.isSuspend()) {
            List<Problem> ofState = unapplied.ofMethod(method, statePolicies(applied), CANNOT_SUSPEND);
            problems.addAll(ofState);
            if (!errorLines(ofState).isEmpty()) {
                refuse(method, applied, ofState);
                return;
            }
            List<Applied> rest = new ArrayList<>(applied);
            rest.removeAll(statePolicies(applied));
            applied = PolicyLookup.withoutUnusedQualifiers(method, rest);
        }
        if (!applied.isEmpty()) {
            addIfWeavable(method, applied, ofRules);
        }
    }

    /** Refuses a method that is an invalid override of a recorded method, and returns whether it did so. */
    private boolean refuseIfInvalidOverride(MethodModel method) {
        Problems found = new Problems();
        if (PolicyLookup.hasBody(method)) {
            recorded.checkOverride(method, found);
        }
        if (found.hasErrors()) {
            problems.addAll(found.all());
            refused.add(Durability.refused(type, method, String.join("; ", errorLines(found.all()))));
        }
        return found.hasErrors();
    }

    private static List<Applied> statePolicies(List<Applied> applied) {
        return applied.stream()
                .filter(each -> each.guard().tier() == PolicyAnnotation.Tier.STATE)
                .toList();
    }

    /** Adds a method if it can be woven at all; otherwise reports its policies as inapplicable. */
    private void addIfWeavable(MethodModel method, List<Applied> applied, Problems ofRules) {
        Optional<String> reason = Refusals.reason(type, method, index);
        reason = reason.isPresent() ? reason : Refusals.ofResult(method, applied, index);
        if (reason.isPresent()) {
            List<Problem> found = unapplied.ofMethod(method, applied, reason.get());
            problems.addAll(found);
            if (!errorLines(found).isEmpty()) {
                refuse(method, applied, found);
            }
        } else {
            addMethod(method, applied, ofRules);
        }
    }

    /**
     * Validates the policies of a method, and guards or refuses it.
     *
     * @param ofRules the problems that arose when the weaving rules were merged with the annotations
     */
    private void addMethod(MethodModel method, List<Applied> applied, Problems ofRules) {
        List<Problem> ofMethod = new ArrayList<>(ofRules.all());
        boolean canGuard = !ofRules.hasErrors();
        for (Applied each : applied) {
            // No further problem is added for this case: validate() reports a missing @Checkpointed on the class, and
            // selectDurability() has reported an invalid one.
            boolean lacksDurableClass = each.guard() == PolicyAnnotation.JOURNALED && durable == null;
            canGuard &= validate(method, each, ofMethod) && !lacksDurableClass;
        }
        Problems ofRepeats = new Problems();
        if (canGuard) {
            undeclared.check(new MethodPlan(method, applied), ofRepeats);
            ofMethod.addAll(ofRepeats.all());
            canGuard = !ofRepeats.hasErrors();
        }
        problems.addAll(ofMethod);
        if (canGuard) {
            warnOfCallerLookups(method, applied.get(0));
            methods.add(planMethod(method, applied));
        } else {
            refuse(method, applied, ofMethod);
        }
    }

    /** Makes a method with errors throw, unless its code asks for no policy. */
    private void refuse(MethodModel method, List<Applied> applied, List<Problem> ofMethod) {
        MethodPlan plan = new MethodPlan(method, applied);
        if (!PolicyLookup.hasBody(method)) {
            return;
        }
        if (promisesDurabilityOrAtomicity(plan) || plan.isRecorded()) {
            refused.add(Durability.refused(type, method, reasonForRefusal(ofMethod)));
        } else if (plan.isAnnotated()) {
            refused.add(ClassPlan.RefusedMethod.withoutPolicies(type, method, reasonForRefusal(ofMethod)));
        }
    }

    /** Checks one policy of a method, adds its problems to {@code ofMethod}, and returns whether it has no error. */
    private boolean validate(MethodModel method, Applied applied, List<Problem> ofMethod) {
        // Hints are optional only for call policies, which form the attempts tier.
        Problems found = new Problems(hints || applied.guard().tier() != PolicyAnnotation.Tier.ATTEMPTS);
        AnnotationUse annotationUse = new AnnotationUse(type, method, null, applied.values(), index);
        Checks.check(annotationUse, found);
        if (journal != null) {
            journal = checkReplay(journal, annotationUse, found);
        }
        for (Problem each : found.all()) {
            ofMethod.add(applied.withRule(each));
        }
        return !found.hasErrors();
    }

    private static boolean promisesDurabilityOrAtomicity(MethodPlan method) {
        return method.isJournaled() || method.isAtomic();
    }

    /** Returns the error messages of a method, or the error messages of its class if the method has none. */
    private String reasonForRefusal(List<Problem> ofMethod) {
        List<String> own = errorLines(ofMethod);
        return String.join("; ", own.isEmpty() ? errorLines(problems) : own);
    }

    private static List<String> errorLines(List<Problem> problems) {
        return problems.stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .toList();
    }

    /**
     * Warns of caller-sensitive code: a woven body is called by its own wrapper, which the JDK reports as the caller.
     */
    private void warnOfCallerLookups(MethodModel method, Applied first) {
        Problems found = new Problems();
        for (String each : method.callerQuestions()) {
            found.warning(
                    WeaveCode.METHOD_CALLER_SENSITIVE,
                    new AnnotationUse(type, method, null, first.values(), index),
                    "finds its own class when it looks up its caller by " + each
                            + "; look it up in a method without policies, and pass the result");
        }
        problems.addAll(found.all());
    }

    /** Plans a valid method. For one with call policies, also adds warnings and the facts that its wrapper needs. */
    private MethodPlan planMethod(MethodModel method, List<Applied> active) {
        MethodPlan plan = new MethodPlan(method, active);
        if (!plan.hasAttempts()) {
            return plan;
        }
        Problems found = new Problems();
        Applied outermost = active.get(0);
        DeferredWork.warn(new AnnotationUse(type, method, null, outermost.values(), index), found);
        for (Problem each : found.all()) {
            problems.add(outermost.withRule(each));
        }
        if (hints) {
            problems.addAll(UnreachablePolicies.warnings(type, method, active, index));
        }
        return new MethodPlan(
                method,
                active,
                DeferredWork.isGuarded(method, index),
                ReadOnceTypes.hasRewindableParameter(method, index),
                lockFreeAlternates(plan));
    }

    /**
     * Returns the alternates of an atomic method that may run without its locks. There are none if the method restores
     * its arguments on failure, because a call without locks does not copy the arguments.
     */
    private List<String> lockFreeAlternates(MethodPlan plan) {
        Applied atomic = plan.applied(PolicyAnnotation.ATOMIC);
        Applied redundant = plan.applied(PolicyAnnotation.REDUNDANT);
        return atomic == null || redundant == null || atomic.values().flag("arguments")
                ? List.of()
                : LockFreeAlternates.of(type, plan.method(), redundant.values().texts("alternates"), index);
    }

    // ---- lambdas

    /** Guards lambdas, whose bodies are synthetic methods of the enclosing class. */
    private void selectLambdas() {
        for (ClassModel.Lambda each : type.lambdas()) {
            List<Applied> applied = origins.findForLambda(each);
            if (!applied.isEmpty()) {
                selectLambda(each, applied);
            }
        }
    }

    private void selectLambda(ClassModel.Lambda lambda, List<Applied> applied) {
        MethodModel body = bodyOf(lambda);
        if (body != null && methods.stream().anyMatch(each -> each.method().equals(body))) {
            return; // The body is already in the plan.
        }
        if (body == null || applied.get(0).guard().isRecorded()) {
            problems.addAll(
                    unapplied.ofLambda(lambda, applied.get(0), lambda.body().name()));
        } else {
            addIfWeavable(body, applied, /* ofRules= */ new Problems());
        }
    }

    /** Returns the body of a lambda, which is a synthetic method of this class; null for a method reference. */
    private @Nullable MethodModel bodyOf(ClassModel.Lambda lambda) {
        MethodModel.Call target = lambda.body();
        if (!target.owner().equals(type.name())) {
            return null;
        }
        return type.method(target.name(), target.descriptor())
                .filter(each -> each.has(GENERATED))
                .orElse(null);
    }

    // ---- fields and marker annotations

    /** Checks the annotations of a field, and plans its policy, which can only be {@code @Redundant}. */
    private void selectField(FieldModel field) {
        checkMarker(FormerNames.class, field.annotations(), field);
        checkMarker(Key.class, field.annotations(), field);
        checkMarker(Classify.class, field.annotations(), field);
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            Optional<AnnotationModel> own = field.annotation(guard.descriptor());
            if (own.isPresent() && guard.onField() && guard.tier() == PolicyAnnotation.Tier.ATTEMPTS) {
                Applied applied = PolicyLookup.plainPolicy(guard, own.get(), Applied.Source.FIELD);
                Problems found = new Problems();
                Checks.check(new AnnotationUse(type, null, field, applied.values(), index), found);
                if (!found.hasErrors()) {
                    undeclared.checkPool(field, applied, found);
                }
                problems.addAll(found.all());
                if (!found.hasErrors()) {
                    fields.add(new ClassPlan.FieldPlan(field, applied));
                } else {
                    refuseUsers(field, String.join("; ", errorLines(found.all())));
                }
                return; // A field has at most one policy.
            }
        }
    }

    /** Makes the methods throw that use the field of an invalid pool, since nothing fills it. */
    private void refuseUsers(FieldModel pool, String reason) {
        CodeUses code = new CodeUses(index);
        CodeUses.Use field = new CodeUses.Use(/* isField= */ true, type.name(), pool.name(), pool.descriptor());
        for (MethodModel each : type.methods()) {
            // A class whose initializer throws would lose its other methods too.
            if (!each.name().equals("<clinit>")
                    && code.of(ReachedCalls.use(type, each)).contains(field)) {
                MethodPlan planned =
                        plan().method(each.name(), each.descriptor()).orElse(null);
                methods.remove(planned);
                refused.add(
                        planned != null && promisesDurabilityOrAtomicity(planned)
                                ? Durability.refused(type, each, reason)
                                : ClassPlan.RefusedMethod.withoutPolicies(type, each, reason));
            }
        }
    }

    /** Checks an annotation that adds no guard of its own, on the class or on a field. */
    private void checkMarker(
            Class<? extends Annotation> mark, List<AnnotationModel> declared, @Nullable FieldModel field) {
        Optional<AnnotationModel> own = AnnotationModel.find(declared, Type.getDescriptor(mark));
        if (own.isPresent()) {
            Problems found = new Problems();
            Checks.check(new AnnotationUse(type, null, field, new AnnotationValues(mark, own.get()), index), found);
            problems.addAll(found.all());
        }
    }
}
