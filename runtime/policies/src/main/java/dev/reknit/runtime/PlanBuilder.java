package dev.reknit.runtime;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.ResilientParts;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the {@link Plan} of a method from its annotations and the configuration; {@link #build} has the steps. An
 * instance builds one plan.
 *
 * <p>The builder asks {@link Guarded#mentions} before it names an annotation's class, so that unused annotations are
 * not loaded.
 *
 * <p>A <i>guard</i> is a chain of policies around a lambda. A <i>qualifier</i>, {@link Classify} or {@link Idempotent},
 * adds no policy, but changes how the policies judge a call.
 */
final class PlanBuilder {
    private final Guarded method;
    private final @Nullable Class<?> receiverClass;
    private final Environment environment;
    private final PlanContext context;

    /** The settings that override the annotations; null to use them as written. */
    private final @Nullable Overrides settings;

    /**
     * The annotations as configured, by simple name. {@link #create} adds that of each policy, in the order of the
     * factories, and {@link #classification} adds {@link Classify}.
     */
    private final Map<String, Annotation> effective = new LinkedHashMap<>();

    private PlanBuilder(
            Guarded method, @Nullable Class<?> receiverClass, Environment environment, @Nullable Overrides settings) {
        this.method = method;
        this.receiverClass = receiverClass;
        this.environment = environment;
        this.context = context(method, receiverClass, environment);
        this.settings = settings;
    }

    /**
     * Builds a plan, without activating it.
     *
     * @param receiverClass the receiver's class; null for a static method
     * @param settings the settings that override the annotations; null to use them as written
     * @throws IllegalArgumentException if an annotation has a value that is not allowed
     */
    static Plan link(
            Guarded method, @Nullable Class<?> receiverClass, Environment environment, @Nullable Overrides settings) {
        return new PlanBuilder(method, receiverClass, environment, settings).build();
    }

    static PlanContext context(Guarded method, @Nullable Class<?> receiverClass, Environment environment) {
        return new PlanContext(method, method.bean(receiverClass), environment);
    }

    /** Returns whether a method is a workflow or a step, whose outcome a store records. */
    static boolean isRecorded(Guarded method) {
        return isWorkflow(method) || isStep(method);
    }

    private static boolean isWorkflow(Guarded method) {
        return method.mentions("Workflow") && method.annotation(Workflow.class) != null;
    }

    private static boolean isStep(Guarded method) {
        return method.mentions("Step") && method.annotation(Step.class) != null;
    }

    /** Returns whether a policy of a method is a part of {@link Resilient}. */
    static boolean isResilient(Guarded method) {
        if (method.mentions(MetaAnnotations.RESILIENT)) {
            for (Class<? extends Annotation> each : ResilientPolicies.PARTS) {
                Annotation part = method.annotation(each);
                if (part != null && new Explicit(method, part).get().contains(ResilientParts.MARKER)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether {@link Resilient} may repeat a method that no build has checked, but lacks its idempotency. */
    static boolean needsDeclaration(Guarded method, @Nullable Class<?> receiverClass) {
        if (!isResilient(method) || method.annotation(Idempotent.class) != null || HttpOutcomes.showsRequest(method)) {
            return false;
        }
        Environment environment = Environment.current();
        Overrides settings = environment
                .configuration()
                .overrides(method.configuredAs(receiverClass), method.method(), method.bean(receiverClass));
        Plan trial = link(method, receiverClass, environment, settings);
        return trial.classification().needsDeclaration()
                && (trial.has("Hedge")
                        || (trial.annotation("Retry") instanceof Retry retry && retry.maxRetries() != 0));
    }

    /** Returns whether {@link Configured} may select a named configuration, which has to be checked even if empty. */
    static boolean mayNameConfiguration(Guarded method, Class<?> bean) {
        boolean mentioned = method.mentions("Configured");
        for (Class<?> each = bean; !mentioned && each != null; each = each.getSuperclass()) {
            boolean isCovered =
                    method instanceof GuardedMethod && each == method.site().owner();
            mentioned = !isCovered && MetaAnnotations.mentionedBy(each).contains("Configured");
        }
        return mentioned;
    }

    private Plan build() {
        List<PolicyFactory<?>> factories = PolicyFactories.of(method);
        checkWovenAnnotations(factories);
        if (settings != null) {
            selectConfiguration(settings);
        }
        // Create the policies, except those that are left to an overriding method of the receiver's class.
        Set<String> leftToSubclass = method.leftToOverrides(receiverClass);
        Map<String, Policy> byName = createAll(factories, leftToSubclass);
        // Sort them, outermost first.
        List<String> defaultOrder = method.order(List.copyOf(byName.keySet()));
        List<Policy> policies = new ArrayList<>();
        List<Annotation> annotations = new ArrayList<>();
        for (String each : settings == null ? defaultOrder : settings.order(defaultOrder)) {
            policies.add(Objects.requireNonNull(byName.get(each)));
            annotations.add(Objects.requireNonNull(effective.get(each)));
        }
        if (needsIdleCheck()) {
            IdlePolicies.report(method, annotations, environment, settings);
        }
        if (!method.isWoven() && method.mentions(MetaAnnotations.RESILIENT)) {
            reportReplacedAttributes();
        }
        // The remaining steps add internal policies, which are not created by a factory. A method with only @Idempotent
        // needs one, because only a call with a plan can keep its enclosing calls from being retried.
        if (policies.isEmpty() && declaresIdempotency()) {
            policies.add(new IdempotencyCheck());
        }
        Classification classification = policies.isEmpty() ? Classification.DEFAULT : classification();
        addInnerPolicies(policies, classification);
        boolean isRecordedHere = isWorkflow(method) ? !leftToSubclass.contains("Workflow") : isStep(method);
        if (isRecordedHere) {
            addWorkflow(policies);
        }
        return new Plan(policies, classification, effective, settings, method);
    }

    // ---- the policies of annotations

    /** Selects the method's own named configuration, else that of the object's class, else an inherited one. */
    private void selectConfiguration(Overrides settings) {
        boolean mayBeNamed = mayNameConfiguration(method, context.bean());
        Configured selection = mayBeNamed ? method.annotation(Configured.class) : null;
        boolean onMethod = selection != null && method.isOfMethod(Configured.class);
        Configured ofClass = mayBeNamed && !onMethod ? configurationOfBean() : null;
        if (ofClass != null) {
            selection = ofClass;
        }
        Optional<String> problem = settings.select(selection == null ? "" : selection.value(), onMethod);
        if (problem.isPresent()) {
            environment
                    .configuration()
                    .withoutEffect(
                            method.site(),
                            settings,
                            new UnreachedDurations.Found("Configured", "value", problem.get()));
        }
    }

    /** Returns the annotation of the object's class, or else of its nearest superclass that has one; null for none. */
    private @Nullable Configured configurationOfBean() {
        for (Class<?> each = context.bean(); each != null; each = each.getSuperclass()) {
            Configured found = MetaAnnotations.by(each, Configured.class);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Creates the policies. Continues after an invalid setting, so that one exception names all invalid settings. */
    private Map<String, Policy> createAll(List<PolicyFactory<?>> factories, Set<String> skipped) {
        Map<String, Policy> policies = new LinkedHashMap<>();
        List<SettingException> invalid = new ArrayList<>();
        for (PolicyFactory<?> each : factories) {
            String name = each.annotation().getSimpleName();
            try {
                Policy policy = skipped.contains(name) ? null : create(each);
                if (policy != null) {
                    policies.put(name, policy);
                }
            } catch (SettingException wrong) {
                invalid.add(wrong);
            }
        }
        SettingException.throwAny(invalid);
        return policies;
    }

    /** Creates a policy; null if the method lacks its annotation, or the configuration disables it. */
    private <A extends Annotation> @Nullable Policy create(PolicyFactory<A> factory) {
        A written = method.annotation(factory.annotation());
        if (written == null) {
            return null;
        }
        String name = factory.annotation().getSimpleName();
        // A guard may name the settings of another library that its policy takes. The first test keeps the class of
        // guards from being loaded for a woven method.
        String importedInstance = !(method instanceof GuardedMethod) && method instanceof GuardedLambda lambda
                ? lambda.importedName(factory.annotation())
                : null;
        if (settings != null && importedInstance != null) {
            settings.importAs(name, importedInstance);
        }
        A annotation = asConfigured(written);
        if (annotation == null) {
            return null;
        }
        effective.put(name, annotation);
        return factory.create(annotation, context, options(factory.annotation(), written));
    }

    /**
     * Returns the values that a policy needs besides the attributes of its annotation. They come from settings, from
     * being a part of {@link Resilient}, and from the retry. The last apply to the retry and the policies that are
     * created after it, since it must be in {@link #effective}.
     */
    private Map<String, Object> options(Class<? extends Annotation> policy, Annotation written) {
        Map<String, Object> options = settings == null
                ? Map.of()
                : settings.options(written, method.isOfMethod(policy), new Explicit(method, written));
        // The marker is no attribute. Among the explicit names, it shows that the policy is a part of @Resilient.
        if (method.mentions(MetaAnnotations.RESILIENT)
                && new Explicit(method, written).get().contains(ResilientParts.MARKER)) {
            options = new HashMap<>(options);
            options.put(ResilientParts.MARKER, true);
            if (settings != null && !(method instanceof GuardedMethod) && method instanceof GuardedLambda) {
                options.put(PolicyOptions.ADDS_NO_IDLE_METERS, true);
            }
        }
        if (effective.get("Retry") instanceof Retry retry
                && (retry.callTimeout() > 0 || retry.pauseWhenFutile() || retry.abortOn().length > 0)) {
            options = LinkedOptions.of(policy.getSimpleName(), options, retry, effective);
        }
        return options;
    }

    /** Returns an annotation with the configured values applied; null if the configuration disables the annotation. */
    private <A extends Annotation> @Nullable A asConfigured(A written) {
        return settings == null
                ? written
                : settings.apply(written, method.isOfMethod(written.annotationType()), new Explicit(method, written));
    }

    /** Returns the names of the attributes that the code sets in an annotation of a method. */
    static Set<String> explicit(Guarded method, Class<? extends Annotation> type) {
        Annotation written = method.annotation(type);
        return written == null ? Set.of() : new Explicit(method, written).get();
    }

    /** Supplies the names of the attributes that are written in an annotation. */
    private record Explicit(Guarded method, Annotation written) implements Supplier<Set<String>> {
        @Override
        public Set<String> get() {
            if (method instanceof GuardedMethod guarded) {
                return guarded.annotationLookup().explicit(written.annotationType());
            }
            return method instanceof GuardedLambda lambda
                    ? lambda.explicit(written)
                    : SyntheticAnnotation.explicit(written);
        }
    }

    // ---- the classification and the internal policies

    private boolean declaresIdempotency() {
        return method.mentions("Idempotent") && method.annotation(Idempotent.class) != null;
    }

    /** Builds the rules that say which outcomes are failures, and whether the call is idempotent. */
    private Classification classification() {
        Retry retryWithAnswers =
                effective.get("Retry") instanceof Retry retry && retry.answers().length > 0 ? retry : null;
        Classify classify = mayHave("Classify") ? qualifier(Classify.class) : null;
        Idempotent idempotent = mayHave("Idempotent") ? qualifier(Idempotent.class) : null;
        Classification classification =
                Classification.of(method, classify, idempotent, retryWithAnswers, limitsRetryAfter());
        if (classify != null) {
            effective.put("Classify", classify);
        }
        // The woven rollback knows only the classifiers of the code.
        if (classify != null
                && method.annotation(Classify.class) == null
                && (classify.value().length > 0
                        || !classify.failIf().isEmpty()
                        || !classify.retryIf().isEmpty())
                && classification.inspectsResults()
                && (method.annotation(Checkpointed.class) != null || method.annotation(Atomic.class) != null)) {
            throw new IllegalArgumentException(method.site() + " would not be rolled back after a result that only the"
                    + " configuration classifies; put @Classify on the method");
        }
        return classification;
    }

    /** Returns whether {@code maxRetryAfter} limits retries. With {@code awaitRecovery}, its default does not. */
    private boolean limitsRetryAfter() {
        if (!(effective.get("Retry") instanceof Retry retry && retry.awaitRecovery())) {
            return true;
        }
        Classify written = method.annotation(Classify.class);
        return (written != null && new Explicit(method, written).get().contains("maxRetryAfter"))
                || (settings != null && settings.hasSet("Classify", "maxRetryAfter"));
    }

    /** Returns false only if neither the code nor a setting names an annotation. */
    private boolean mayHave(String qualifier) {
        return method.mentions(qualifier) || (settings != null && settings.mayMention(qualifier));
    }

    /**
     * Returns {@link Classify} or {@link Idempotent} as configured; settings alone may supply it. Null if it is absent.
     */
    private <A extends Annotation> @Nullable A qualifier(Class<A> annotation) {
        A written = method.annotation(annotation);
        if (written != null) {
            return asConfigured(written);
        }
        return settings == null ? null : settings.unwritten(annotation);
    }

    /** Adds the faults that a test injects, and the check of results, where they apply. */
    private void addInnerPolicies(List<Policy> policies, Classification classification) {
        Policy faults = environment.faultsFor(context);
        if (faults != null) {
            policies.add(faults);
        }
        if (classification.inspectsResults()) {
            policies.add(new ResultCheck(classification, method.asynchronous()));
        }
    }

    /** Lets the workflow engine add its policies. Without an engine, a step gets none, and a workflow fails. */
    private void addWorkflow(List<Policy> policies) {
        List<WorkflowPolicies> engines =
                Services.of(WorkflowPolicies.class, method.site().owner().getClassLoader());
        if (!engines.isEmpty()) {
            engines.get(0).addTo(policies, method);
        } else if (isWorkflow(method)) {
            throw new IncompleteRuntimeException(
                    "@Workflow on " + method.site() + " needs reknit-workflow. Add it to the dependencies", null);
        }
    }

    // ---- reports of policies without effect

    /**
     * Throws if a policy was woven but a tool has removed its annotation from the class, or if {@link BackedUp} is
     * present but its module is not.
     */
    private void checkWovenAnnotations(List<PolicyFactory<?>> factories) {
        List<String> found = annotatedPolicies(factories);
        List<String> missing = new ArrayList<>(method.woven());
        missing.removeAll(found);
        if (missing.contains("BackedUp") && method.annotation(BackedUp.class) != null) {
            throw new IncompleteRuntimeException(
                    "@BackedUp on " + method.site() + " needs reknit-backup. Add it to the dependencies, and keep its"
                            + " classes if a tool shrinks the jar",
                    null);
        }
        if (!missing.isEmpty() || (found.isEmpty() && method.isWoven() && !declaresIdempotency())) {
            String what = missing.isEmpty() ? "a policy" : "@" + String.join(", @", missing);
            throw new IllegalStateException(
                    what + " was woven around the method, but a shrinker or obfuscator has removed the"
                            + " annotation; configure it to keep annotations (for ProGuard, -keepattributes"
                            + " RuntimeVisibleAnnotations,AnnotationDefault)");
        }
    }

    /** Returns the names of the policies whose annotations the method has, including a workflow's and a step's. */
    private List<String> annotatedPolicies(List<PolicyFactory<?>> factories) {
        List<String> found = new ArrayList<>();
        for (PolicyFactory<?> each : factories) {
            if (method.annotation(each.annotation()) != null) {
                found.add(each.annotation().getSimpleName());
            }
        }
        if (isWorkflow(method)) {
            found.add("Workflow");
        }
        if (isStep(method)) {
            found.add("Step");
        }
        return found;
    }

    /**
     * Returns whether the plan may have policies that can never act, and that the weaver has not reported. The weaver
     * has checked a method's annotations as written, except for the use of its key. A guard (a policy chain around a
     * lambda) has no such check, and always has a key parameter.
     */
    private boolean needsIdleCheck() {
        if (method.keyParameter() >= 0) {
            return true; // A method with a key, or a guard.
        }
        // Settings have changed what the weaver checked, or the weaver has never seen the target.
        return settings != null && (settings.isUsed() || !(method instanceof GuardedMethod));
    }

    /** Reports the attributes of {@link Resilient} that another retry drops. For woven code, the weaver does that. */
    private void reportReplacedAttributes() {
        Resilient resilient = method.annotation(Resilient.class);
        Retry retry = method.annotation(Retry.class);
        if (resilient == null || retry == null) {
            return;
        }
        for (String each : droppedAttributes(resilient, retry)) {
            IdlePolicies.publish(
                    method,
                    environment,
                    settings,
                    new UnreachedDurations.Found(
                            "Retry", each, "is set only in @Resilient, whose retry this one replaces; set it here"));
        }
    }

    /** Returns the attributes for the whole call that {@link Resilient} sets, and the retry does not. */
    private List<String> droppedAttributes(Resilient resilient, Retry retry) {
        List<String> dropped = new ArrayList<>(ResilientParts.OF_WHOLE_CALL);
        dropped.retainAll(SyntheticAnnotation.nonDefault(resilient));
        dropped.removeAll(new Explicit(method, retry).get());
        return dropped;
    }
}
