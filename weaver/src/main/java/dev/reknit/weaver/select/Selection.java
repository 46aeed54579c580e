package dev.reknit.weaver.select;

import dev.reknit.Classify;
import dev.reknit.FormerNames;
import dev.reknit.Key;
import dev.reknit.Replicated;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.GeneratedClasses;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.policy.ReadOnceTypes;
import dev.reknit.weaver.check.registry.Checks;
import dev.reknit.weaver.check.replay.JournalChoice;
import dev.reknit.weaver.check.replay.ReplayCheck;
import dev.reknit.weaver.check.replay.ReplayFallback;
import dev.reknit.weaver.check.state.LockFreeAlternates;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members of a class are woven. A member with an invalid annotation is left out, and the plan lists the
 * error. A class annotation also applies to subclasses. Classes that a
 * {@linkplain GeneratedClasses container generated} are skipped.
 */
public final class Selection {
    // select handles the class's @Checkpointed and @Redundant, then the methods, fields and lambdas, and last the
    // warnings that need the whole plan. For a method, policiesOf collects the policies, and addMethod validates them.
    // The method then ends in one of three ways:
    // - It is guarded: it is added to "methods".
    // - It is refused: it has an error and must not run unguarded, so it is added to "refused", and will throw.
    // - It is left unchanged: it has no policy, cannot be woven, or has an error but may run unguarded.
    //
    // An Applied is one policy annotation with its values and its origin, and guard() is its kind. A qualifier, such as
    // @Idempotent or @Classify, only modifies other policies. A recorded method is a workflow, step or undo method.

    private static final int GENERATED = Opcodes.ACC_SYNTHETIC;
    private static final String SKIPPED_AS_GENERATED =
            "not applied: the name or the synthetic flag of the class marks it as generated, and calls"
                    + " are guarded in the class that it extends; if you wrote it, give it a name without $$";

    private final ClassModel type;
    private final ClassIndex index;
    private final Rules.ForClass rules;
    /** Whether to compute the costly warnings about call policies. */
    private final boolean hints;
    /** What an already woven class records about the weaving rules that were applied to it. */
    private final RuleMarks ruleMarks;
    /** The locations of the weaving rules that match the class. */
    private final Set<String> rulePlaces = new TreeSet<>();
    /** Finds the annotations that apply to a method, including inherited ones. */
    private final Origins origins;

    private final RecordedMethods recorded;
    private final List<MethodPlan> methods = new ArrayList<>();

    /** The invalid methods that must fail when called, rather than run without their policies. */
    private final List<ClassPlan.RefusedMethod> refused = new ArrayList<>();

    private final List<ClassPlan.FieldPlan> fields = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    /** The class's valid {@code @Checkpointed}, or null; set by {@link #selectDurability}. */
    private @Nullable Applied durable;
    /** The valid {@code @Redundant} of a durable class, or null; set by {@link #selectReplicas}. */
    private @Nullable Applied replicas;
    /** Whether the journal has the calls or their effects, or null; set by {@link #selectDurability}. */
    private @Nullable JournalChoice journal;

    /** The per-method policy that the class's {@code @Checkpointed} implies; null if there is none. */
    private @Nullable Applied checkpointed;

    private Selection(ClassModel type, ClassIndex index, Rules.ForClass rules, boolean hints) {
        this.hints = hints;
        this.type = type;
        this.index = index;
        this.rules = rules;
        this.recorded = new RecordedMethods(type, index);
        this.origins = new Origins(type, index);
        this.ruleMarks = RuleMarks.of(type);
        this.rulePlaces.addAll(ruleMarks.places());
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
        Selection selection = new Selection(type, index, rules, hints);
        if (GeneratedClasses.isContainerMade(type.name(), (type.access() & GENERATED) != 0)) {
            selection.skipGeneratedClass();
        } else {
            selection.selectDurability();
            selection.selectReplicas();
            selection.selectMembers();
            selection.selectLambdas();
            selection.problems.addAll(StateGaps.warnings(selection.plan(), index));
            selection.problems.addAll(UndeclaredIdempotency.warnings(selection.plan(), index, configured));
            selection.problems.addAll(UnprefixedAttributes.warnings(selection.plan(), index));
            if (hints) {
                selection.problems.addAll(Multiplied.warnings(type, selection.methods, index));
                selection.problems.addAll(SharedPolicies.warnings(type, selection.methods, index));
            }
        }
        selection.problems.addAll(configured.check(selection.plan(), index));
        return selection.plan();
    }

    /** Returns the plan as far as it has been selected. */
    private ClassPlan plan() {
        return new ClassPlan(
                type, methods, fields, List.copyOf(problems), rulePlaces, durable, refused, replicas, journal);
    }

    // ---- generated classes

    /**
     * Skips a generated class, which may have copies of annotations. Reports a warning, because a handwritten class may
     * have been mistaken for a generated class.
     */
    private void skipGeneratedClass() {
        if (type.name().contains("$Proxy$_$$_Weld") || type.name().contains("$MockitoMock$")) {
            return; // Weld and Mockito copy the annotations into each of their subclasses.
        }
        if (type.interfaces().contains("kotlin/jvm/internal/FunctionAdapter")) {
            warnOfAdapter();
            return;
        }
        List<AnnotationModel> annotations = new ArrayList<>(type.annotations());
        for (MethodModel each : type.methods()) {
            annotations.addAll(each.annotations());
        }
        List<Class<? extends Annotation>> policies = new ArrayList<>(List.of(Resilient.class));
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            policies.add(guard.annotation());
        }
        for (Class<? extends Annotation> policy : policies) {
            Optional<AnnotationModel> found = AnnotationModel.find(annotations, Type.getDescriptor(policy));
            if (found.isPresent()) {
                AnnotationValues values = new AnnotationValues(policy, found.get());
                Problems skipped = new Problems();
                skipped.warning(
                        WeaveCode.ANNOTATION_NOT_APPLIED,
                        new Subject(type, null, null, values, index),
                        SKIPPED_AS_GENERATED);
                problems.addAll(skipped.all());
                return;
            }
        }
    }

    /** Kotlin's counterpart of a method reference: a synthetic class that adapts a function to an interface. */
    private void warnOfAdapter() {
        for (String implemented : type.interfaces()) {
            for (MethodModel each :
                    index.find(implemented).map(ClassModel::methods).orElse(List.of())) {
                MethodModel.Call body = new MethodModel.Call(type.name(), each.name(), each.descriptor(), null);
                ClassModel.Lambda adapter = new ClassModel.Lambda(implemented, each.name(), each.descriptor(), body);
                List<Applied> applied = each.has(Opcodes.ACC_ABSTRACT) ? origins.find(adapter) : List.of();
                if (!applied.isEmpty()) {
                    reportUnguarded(adapter, applied, "a function");
                }
            }
        }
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
        Subject subject = new Subject(type, null, null, classPolicy.values(), index);
        Checks.check(subject, found);
        List<String> uncheckpointedMethods =
                InheritedChanges.of(type, PolicyAnnotation.CHECKPOINTED.descriptor(), index);
        if (!uncheckpointedMethods.isEmpty()) {
            found.warning(
                    WeaveCode.WRITE_INHERITED,
                    subject,
                    "inherits " + String.join(", ", uncheckpointedMethods)
                            + ", whose calls are not checkpointed, so that its changes go undetected; annotate the"
                            + " class that it comes from, or override it");
        }
        if (!found.hasErrors()) {
            journal = JournalChoice.of(subject, journaledMethods(), found);
            checkReplay(subject, found);
        }
        problems.addAll(found.all());
        if (!found.hasErrors()) {
            durable = classPolicy;
            checkpointed = Durability.ofMethods(classPolicy);
        }
    }

    /**
     * Runs the replay checks. If the class logs effects, the findings are kept as hazards for the runtime to report,
     * because configuration can still replicate the class, which requires replay.
     */
    private void checkReplay(Subject subject, Problems found) {
        JournalChoice choice = journal;
        if (choice != null && choice.logsEffects()) {
            Problems hazards = new Problems();
            ReplayCheck.check(subject, hazards);
            journal = choice.with(hazards.all());
        } else if (choice != null) {
            ReplayCheck.check(subject, found);
            if (choice.fallback()) {
                ReplayFallback.check(subject, String.valueOf(choice.reason()), found.all(), found);
            }
        }
    }

    private List<MethodModel> journaledMethods() {
        List<MethodModel> journaled = new ArrayList<>();
        for (MethodModel each : type.methods()) {
            if (isDeclared(each) && new MethodPlan(each, policiesOf(each, new Problems())).isJournaled()) {
                journaled.add(each);
            }
        }
        return journaled;
    }

    private void selectReplicas() {
        ClassIndex.OnClass onClass = index.annotation(type, Marks.REDUNDANT).orElse(null);
        if (onClass != null) {
            Applied applied = plainPolicy(PolicyAnnotation.REDUNDANT, onClass.annotation(), Applied.Source.CLASS);
            Problems found = new Problems();
            Checks.check(new Subject(type, null, null, applied.values(), index), found);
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
        index.annotation(type, Type.getDescriptor(Replicated.class))
                .ifPresent(each -> checkMarker(Replicated.class, List.of(each.annotation()), null));
        for (MethodModel each : type.methods()) {
            selectMethod(each);
        }
        for (FieldModel each : type.fields()) {
            selectField(each);
        }
    }

    /**
     * Returns whether a method is declared in the source rather than generated. Compilers copy annotations onto bridges
     * and forwarders, and guarding those as well as their target would multiply the policies.
     */
    private boolean isDeclared(MethodModel method) {
        boolean isBody = type.isWoven() && method.name().startsWith(Marks.PREFIX);
        return !method.isInitializer()
                && ((method.access() & GENERATED) == 0 || isReified(method))
                && !method.name().endsWith("$$forInline")
                && !isBody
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
        if (!isDeclared(method) || refusesOverride(method)) {
            return;
        }
        Problems found = new Problems();
        List<Applied> applied = policiesOf(method, found);
        warnOfOverride(method, applied);
        if (method.isSuspend()) {
            applied = withoutState(method, applied);
        }
        if (applied.isEmpty() || !isWeavable(method, applied)) {
            return;
        }
        int before = problems.size();
        problems.addAll(found.all());
        addMethod(method, applied, !found.hasErrors(), before);
    }

    /** Refuses a method that is an invalid override of a recorded method, and returns whether it did so. */
    private boolean refusesOverride(MethodModel method) {
        Problems found = new Problems();
        if (hasBody(method)) {
            recorded.checkOverride(method, found);
        }
        if (found.hasErrors()) {
            problems.addAll(found.all());
            refused.add(Durability.refused(type, method, String.join("; ", errorLines(found.all()))));
        }
        return found.hasErrors();
    }

    /**
     * Adds a method to the plan, unless it has an error. An invalid annotation from an interface, abstract method or
     * composed annotation is dropped instead, so that the other policies still apply.
     *
     * @param rulesAreValid whether the weaving rules were merged with the annotations without an error
     * @param before the number of problems that were found before this method was checked
     */
    private void addMethod(MethodModel method, List<Applied> applied, boolean rulesAreValid, int before) {
        boolean canWeave = rulesAreValid;
        List<Applied> active = new ArrayList<>();
        for (Applied each : applied) {
            // @Journaled also needs a class that was accepted as durable.
            boolean isValid = validate(method, each) && (each.guard() != PolicyAnnotation.JOURNALED || durable != null);
            if (isValid) {
                active.add(each);
            }
            canWeave &= isValid || origins.isElsewhere(each);
        }
        active = withoutUnusedQualifiers(method, active);
        if (canWeave && !active.isEmpty()) {
            warnOfCallerLookups(method, active.get(0));
            methods.add(planMethod(method, active));
        } else if (!canWeave
                && (mustNotRunUnwoven(new MethodPlan(method, applied)) || new MethodPlan(method, applied).isRecorded())
                && hasBody(method)) {
            refused.add(Durability.refused(type, method, errorsSince(before)));
        }
    }

    /**
     * Warns if an override lacks the {@code @Journaled} or {@code @Atomic} on which callers of the overridden method
     * rely. An explicit {@code @Checkpointed} on the override counts as intentional.
     */
    private void warnOfOverride(MethodModel method, List<Applied> applied) {
        if (!hasBody(method)
                || mustNotRunUnwoven(new MethodPlan(method, applied))
                || origins.isOn(method, PolicyAnnotation.CHECKPOINTED)) {
            return;
        }
        for (PolicyAnnotation guard : List.of(PolicyAnnotation.JOURNALED, PolicyAnnotation.ATOMIC)) {
            Applied overridden = origins.findOnOverridden(guard, method);
            if (overridden != null) {
                Problems found = new Problems();
                found.warning(
                        WeaveCode.ANNOTATION_NOT_APPLIED,
                        new Subject(type, method, null, overridden.values(), index),
                        "not applied: it is on " + overridden.inheritedFrom()
                                + ", which this overrides, so it does not cover the changes made here; annotate"
                                + " this method, too");
                problems.addAll(found.all());
            }
        }
    }

    /** Returns whether the method promises durability or atomicity, and so must not run unwoven. */
    private static boolean mustNotRunUnwoven(MethodPlan method) {
        return method.isJournaled() || method.isAtomic();
    }

    /**
     * Warns of caller-sensitive code: a woven body is called by its own wrapper, which the JDK reports as the caller.
     */
    private void warnOfCallerLookups(MethodModel method, Applied first) {
        Problems found = new Problems();
        for (String each : method.callerQuestions()) {
            found.warning(
                    WeaveCode.METHOD_CALLER_SENSITIVE,
                    new Subject(type, method, null, first.values(), index),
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
        DeferredWork.warn(new Subject(type, method, null, outermost.values(), index), found);
        for (Problem each : found.all()) {
            problems.add(outermost.rule() == null ? each : each.by(outermost.rule()));
        }
        if (hints) {
            problems.addAll(Unreached.warnings(type, method, active, index));
        }
        return new MethodPlan(
                method,
                active,
                DeferredWork.isGuarded(method, index),
                ReadOnceTypes.isAmongParameters(method, index),
                lockFreeAlternates(plan));
    }

    private List<String> lockFreeAlternates(MethodPlan plan) {
        Applied atomic = plan.applied(PolicyAnnotation.ATOMIC);
        Applied redundant = plan.applied(PolicyAnnotation.REDUNDANT);
        return atomic == null || redundant == null || atomic.values().flag("arguments")
                ? List.of()
                : LockFreeAlternates.of(type, plan.method(), redundant.values().texts("alternates"), index);
    }

    /** Returns the error messages of a method, or the error messages of its class if the method has none. */
    private String errorsSince(int from) {
        List<String> own = errorLines(problems.subList(from, problems.size()));
        return String.join("; ", own.isEmpty() ? errorLines(problems) : own);
    }

    private static List<String> errorLines(List<Problem> problems) {
        return problems.stream()
                .filter(each -> each.severity() == Problem.Severity.ERROR)
                .map(Problem::line)
                .toList();
    }

    /** Checks one policy of a method, records its problems, and returns whether it has no error. */
    private boolean validate(MethodModel method, Applied applied) {
        // Hints are optional only for call policies, which form the attempts tier.
        Problems found = new Problems(hints || applied.guard().tier() != PolicyAnnotation.Tier.ATTEMPTS);
        Subject subject = new Subject(type, method, null, applied.values(), index);
        Checks.check(subject, found);
        checkReplay(subject, found);
        for (Problem each : found.all()) {
            Problem reported = origins.isElsewhere(applied) ? each.asWarning() : each;
            problems.add(applied.rule() == null ? reported : reported.by(applied.rule()));
        }
        return !found.hasErrors();
    }

    // ---- lambdas

    /** Guards lambdas, whose bodies are synthetic methods of the enclosing class. */
    private void selectLambdas() {
        for (ClassModel.Lambda each : type.lambdas()) {
            List<Applied> applied = origins.find(each);
            if (!applied.isEmpty()) {
                selectLambda(each, applied);
            }
        }
    }

    private void selectLambda(ClassModel.Lambda lambda, List<Applied> applied) {
        // Only a synthetic method of this class is a lambda body. Anything else is the target of a method reference.
        MethodModel body = lambda.body().owner().equals(type.name())
                ? type.method(lambda.body().name(), lambda.body().descriptor())
                        .filter(each -> each.has(GENERATED))
                        .orElse(null)
                : null;
        boolean isPlanned =
                body != null && methods.stream().anyMatch(each -> each.method().equals(body));
        if (isPlanned) {
            return;
        }
        if (body == null || applied.get(0).guard().isRecorded()) {
            reportUnguarded(lambda, applied, lambda.body().name());
        } else if (isWeavable(body, applied)) {
            addMethod(body, applied, /* rulesAreValid= */ true, problems.size());
        }
    }

    private void reportUnguarded(ClassModel.Lambda lambda, List<Applied> applied, String target) {
        Problems found = new Problems();
        Subject subject = new Subject(type, null, null, applied.get(0).values(), index);
        String interfaceName = lambda.type().replace('/', '.');
        if (applied.get(0).guard().isRecorded()) {
            found.error(
                    subject,
                    "implements " + interfaceName
                            + " by a lambda or method reference, which has no stable name to record; write a class");
        } else {
            found.warning(
                    WeaveCode.ANNOTATION_NOT_APPLIED,
                    subject,
                    "not applied: " + interfaceName + " asks for it, but is implemented by a reference to " + target
                            + ", which others may call as well; write a lambda that calls it");
        }
        problems.addAll(found.all());
    }

    // ---- finding the policies of a method

    /** Returns the policies of a method: its annotations, merged with those that weaving rules add. */
    private List<Applied> policiesOf(MethodModel method, Problems found) {
        List<Rules.Added> added = fromRules(method);
        List<Applied> applied = new ArrayList<>();
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            Applied merged =
                    new RuleMerge(guard, type, method, index, found).merge(fromAnnotations(guard, method), added);
            if (merged != null) {
                applied.add(merged);
            }
        }
        return withoutUnusedQualifiers(method, applied);
    }

    /**
     * Drops qualifiers that have no policy to qualify, unless the method is declared not idempotent: enclosing retries
     * must learn of that even so.
     */
    private static List<Applied> withoutUnusedQualifiers(MethodModel method, List<Applied> applied) {
        return hasBody(method) && new MethodPlan(method, applied).forbidsRepeats()
                ? applied
                : MethodPlan.effective(applied);
    }

    /** Returns a policy as annotations apply it to a method, before rules are merged; null if they do not. */
    private @Nullable Applied fromAnnotations(PolicyAnnotation guard, MethodModel method) {
        if (recorded.isReplayed(method) && !origins.isOn(method, guard)) {
            return null; // Policies of the class do not apply to a replayed body.
        }
        if (guard == PolicyAnnotation.STEP && !origins.isOn(method, guard)) {
            // A method can be a step without having the annotation itself.
            AnnotationModel step = hasBody(method) ? recorded.step(method) : null;
            return step == null ? null : plainPolicy(guard, step, Applied.Source.METHOD);
        }
        if (guard.tier() == PolicyAnnotation.Tier.QUALIFIER) {
            Applied qualifier = origins.findQualifier(guard, method);
            return qualifier == null ? null : ruleMarks.read(method, qualifier);
        }
        // The only state policy that a class implies is @Checkpointed. Methods that change nothing do not need it,
        // unless the class is replicated.
        if (guard.tier() == PolicyAnnotation.Tier.STATE && !origins.isOn(method, guard)) {
            return isCoveredByClass(method)
                            && guard == PolicyAnnotation.CHECKPOINTED
                            && (isReplicated() || Changes.maybeMadeBy(type, method))
                    ? checkpointed
                    : null;
        }
        // Any other policy. If it comes from the class, it applies only to the methods that a class annotation covers.
        Applied found = origins.find(guard, method);
        return found == null || (found.source() != Applied.Source.METHOD && !isCoveredByClass(method))
                ? null
                : ruleMarks.read(method, found);
    }

    /**
     * Returns whether the class is {@code @Replicated}, in which case even reads must involve the other cluster
     * members.
     */
    private boolean isReplicated() {
        return index.annotation(type, Type.getDescriptor(Replicated.class)).isPresent();
    }

    private static Applied plainPolicy(PolicyAnnotation guard, AnnotationModel annotation, Applied.Source source) {
        return Applied.plain(guard, new AnnotationValues(guard.annotation(), annotation), source, null);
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

    /**
     * Returns whether a class-level annotation applies to a method, which must be a non-private instance method with a
     * body.
     */
    static boolean isCoveredByClass(MethodModel method) {
        return hasBody(method) && !method.isStatic() && !method.has(Opcodes.ACC_PRIVATE);
    }

    private static boolean hasBody(MethodModel method) {
        return (method.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_NATIVE)) == 0;
    }

    /** Returns whether a method can be woven at all; if not, reports its policies as inapplicable. */
    private boolean isWeavable(MethodModel method, List<Applied> applied) {
        Optional<String> reason = Refusals.reason(type, method, index);
        if (reason.isEmpty()) {
            return true;
        }
        reportInapplicable(method, applied, reason.get());
        return false;
    }

    /**
     * Removes the state policies from a suspend function. The object's lock and the undo log belong to a thread, so
     * they cannot span a suspension.
     */
    private List<Applied> withoutState(MethodModel method, List<Applied> applied) {
        List<Applied> rest = new ArrayList<>();
        for (Applied each : applied) {
            if (each.guard().tier() == PolicyAnnotation.Tier.STATE) {
                reportInapplicable(
                        method,
                        List.of(each),
                        "a suspend function cannot keep its object locked while it is suspended;"
                                + " make the changes in a function that does not suspend");
            } else {
                rest.add(each);
            }
        }
        return withoutUnusedQualifiers(method, rest);
    }

    /** Reports policies that cannot apply: as an error if the method itself has them, otherwise as a warning. */
    private void reportInapplicable(MethodModel method, List<Applied> applied, String reason) {
        for (Applied each : applied) {
            Problems found = new Problems();
            Subject subject = new Subject(type, method, null, each.values(), index);
            if (each.source() == Applied.Source.METHOD && !origins.isElsewhere(each)) {
                found.error(subject, reason);
            } else {
                found.warning(WeaveCode.ANNOTATION_NOT_APPLIED, subject, "not applied: " + reason);
            }
            for (Problem problem : found.all()) {
                problems.add(each.rule() == null ? problem : problem.by(each.rule()));
            }
        }
    }

    // ---- fields and marker annotations

    /** Checks an annotation that adds no guard, but affects what is saved. */
    private void checkMarker(
            Class<? extends Annotation> mark, List<AnnotationModel> declared, @Nullable FieldModel field) {
        Optional<AnnotationModel> own = AnnotationModel.find(declared, Type.getDescriptor(mark));
        if (own.isPresent()) {
            Problems found = new Problems();
            Checks.check(new Subject(type, null, field, new AnnotationValues(mark, own.get()), index), found);
            problems.addAll(found.all());
        }
    }

    private void selectField(FieldModel field) {
        checkMarker(FormerNames.class, field.annotations(), field);
        checkMarker(Key.class, field.annotations(), field);
        checkMarker(Classify.class, field.annotations(), field);
        for (PolicyAnnotation guard : PolicyAnnotation.values()) {
            Optional<AnnotationModel> own = field.annotation(guard.descriptor());
            if (own.isPresent() && guard.onField() && guard.tier() == PolicyAnnotation.Tier.ATTEMPTS) {
                Applied applied = plainPolicy(guard, own.get(), Applied.Source.FIELD);
                Problems found = new Problems();
                Checks.check(new Subject(type, null, field, applied.values(), index), found);
                problems.addAll(found.all());
                if (!found.hasErrors()) {
                    fields.add(new ClassPlan.FieldPlan(field, applied));
                }
                return;
            }
        }
    }
}
