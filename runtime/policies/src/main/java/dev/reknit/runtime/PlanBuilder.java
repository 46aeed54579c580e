package dev.reknit.runtime;

import dev.reknit.Atomic;
import dev.reknit.BackedUp;
import dev.reknit.Checkpointed;
import dev.reknit.Classify;
import dev.reknit.Configured;
import dev.reknit.Idempotent;
import dev.reknit.Step;
import dev.reknit.Workflow;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.config.Policies;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.config.UnreachedDurations;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.IncompleteRuntimeException;
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds the plan of a method from its annotations. The only place that does. */
final class PlanBuilder {
    private static final List<Class<? extends Annotation>> OF_WORKFLOWS = List.of(Workflow.class, Step.class);

    /** Not set by the class initializer, whose failure would give its reason to the first caller only. */
    private static volatile @Nullable List<PolicyFactory<?>> factories;

    private PlanBuilder() {}

    /**
     * The plan of a method for objects of a class, not yet active.
     *
     * @param type the class of the objects; null for a static method
     * @param configured what its annotations are overridden by
     * @throws IllegalArgumentException if an annotation has a value that is not allowed
     */
    static Plan link(Guarded method, @Nullable Class<?> type, Environment environment, Overrides configured) {
        PlanContext context = context(method, type, environment);
        tellOfMissing(method, environment);
        selectConfiguration(context, configured);
        Set<String> elsewhere = method.leftToOverrides(type);
        Map<String, Policy> policies = new LinkedHashMap<>();
        Map<String, Annotation> inForce = new LinkedHashMap<>();
        List<SettingException> refused = new ArrayList<>();
        for (PolicyFactory<?> each : factories()) {
            String name = each.annotation().getSimpleName();
            try {
                Policy policy = elsewhere.contains(name) ? null : create(each, context, configured, inForce);
                if (policy != null) {
                    policies.put(name, policy);
                }
            } catch (SettingException wrong) {
                refused.add(wrong);
            }
        }
        SettingException.throwAny(refused);
        List<Policy> ordered = new ArrayList<>();
        List<Annotation> annotations = new ArrayList<>();
        for (String each : configured.order(method.order(List.copyOf(policies.keySet())))) {
            ordered.add(Objects.requireNonNull(policies.get(each)));
            annotations.add(Objects.requireNonNull(inForce.get(each)));
        }
        IdlePolicies.tell(method, annotations, environment, configured);
        if (ordered.isEmpty() && method.annotation(Idempotent.class) != null) {
            ordered.add(new IdempotencyCheck());
        }
        Classification classification =
                ordered.isEmpty() ? Classification.DEFAULT : classification(method, configured, inForce);
        Policy faults = environment.faults().around(context);
        if (faults != null) {
            ordered.add(faults);
        }
        if (classification.inspectsResults()) {
            ordered.add(new ResultCheck(classification, method.asynchronous()));
        }
        if (method.annotation(Workflow.class) != null
                ? !elsewhere.contains("Workflow")
                : method.annotation(Step.class) != null) {
            addWorkflow(ordered, method);
        }
        return new Plan(
                ordered,
                classification,
                () -> ordered.stream()
                        .map(each -> {
                            Annotation annotation = inForce.get(each.name());
                            return annotation == null
                                    ? new PolicyView(each.name(), List.of())
                                    : configured.view(annotation);
                        })
                        .toList());
    }

    private static Classification classification(
            Guarded method, Overrides configured, Map<String, Annotation> inForce) {
        Classify written = method.annotation(Classify.class);
        Classify classify = qualifier(Classify.class, method, configured);
        Classification classification =
                Classification.of(method, classify, qualifier(Idempotent.class, method, configured));
        if (classify != null) {
            inForce.put("Classify", classify);
        }
        if (written == null
                && classification.inspectsResults()
                && (method.annotation(Checkpointed.class) != null || method.annotation(Atomic.class) != null)) {
            throw new IllegalArgumentException(method.site() + " would not be rolled back after a result that only the"
                    + " configuration classifies; put @Classify on the method");
        }
        return classification;
    }

    private static <A extends Annotation> @Nullable A qualifier(Class<A> type, Guarded method, Overrides configured) {
        A written = method.annotation(type);
        return written == null
                ? configured.unwritten(type)
                : configured.apply(written, method.isOfMethod(type), () -> explicit(method, written));
    }

    /** Selects the method's own named configuration, else that of the object's class, else an inherited one. */
    private static void selectConfiguration(PlanContext context, Overrides configured) {
        Guarded method = context.method();
        Configured named = method.annotation(Configured.class);
        boolean own = named != null && method.isOfMethod(Configured.class);
        for (Class<?> each = context.bean(); !own && each != null; each = each.getSuperclass()) {
            Configured ofClass = MetaAnnotations.by(each, Configured.class);
            if (ofClass != null) {
                named = ofClass;
                break;
            }
        }
        Optional<String> problem = configured.select(named == null ? "" : named.value(), own);
        if (problem.isPresent()) {
            context.environment()
                    .configuration()
                    .withoutEffect(
                            method.site(),
                            configured,
                            new UnreachedDurations.Found("Configured", "value", problem.get()));
        }
    }

    private static Set<String> explicit(Guarded method, Annotation written) {
        return method instanceof GuardedMethod
                ? Declared.of(method.method(), method.site().owner()).explicit(written.annotationType())
                : SyntheticAnnotation.explicit(written);
    }

    /** A policy that was woven and is not found has not been configured away: somebody changed the class or the runtime. */
    private static void tellOfMissing(Guarded method, Environment environment) {
        List<String> found = new ArrayList<>();
        for (PolicyFactory<?> each : factories()) {
            if (method.annotation(each.annotation()) != null) {
                found.add(each.annotation().getSimpleName());
            }
        }
        for (Class<? extends Annotation> each : OF_WORKFLOWS) {
            if (method.annotation(each) != null) {
                found.add(each.getSimpleName());
            }
        }
        List<String> missing = new ArrayList<>(method.woven());
        missing.removeAll(found);
        if (missing.contains("BackedUp") && method.annotation(BackedUp.class) != null) {
            throw new IncompleteRuntimeException(
                    "@BackedUp on " + method.site() + " needs reknit-backup. Add it to the dependencies, and keep its"
                            + " classes if a tool shrinks the jar",
                    null);
        }
        if (!missing.isEmpty()
                || (found.isEmpty() && method.isWoven() && method.annotation(Idempotent.class) == null)) {
            String what = missing.isEmpty() ? "a policy" : "@" + String.join(", @", missing);
            environment.publish(new Event.PlanFailed(
                    method.site(),
                    new IllegalStateException(
                            what + " was woven around the method, but a shrinker or obfuscator has removed the"
                                    + " annotation; configure it to keep annotations (for ProGuard, -keepattributes"
                                    + " RuntimeVisibleAnnotations,AnnotationDefault)")));
        }
    }

    /** What policies are made for. */
    static PlanContext context(Guarded method, @Nullable Class<?> type, Environment environment) {
        return new PlanContext(method, method.bean(type), environment);
    }

    private static <A extends Annotation> @Nullable Policy create(
            PolicyFactory<A> factory, PlanContext context, Overrides configured, Map<String, Annotation> inForce) {
        A written = context.method().annotation(factory.annotation());
        A annotation = written == null
                ? null
                : configured.apply(
                        written,
                        context.method().isOfMethod(factory.annotation()),
                        () -> explicit(context.method(), written));
        if (annotation == null) {
            return null;
        }
        inForce.put(factory.annotation().getSimpleName(), annotation);
        return factory.create(annotation, context);
    }

    /** The annotations that ask for a policy. */
    static List<Class<? extends Annotation>> annotations() {
        List<Class<? extends Annotation>> annotations = new ArrayList<>();
        for (PolicyFactory<?> each : factories()) {
            annotations.add(each.annotation());
        }
        return annotations;
    }

    /** What can be configured. */
    static Policies configurable() {
        List<Class<? extends Annotation>> all = annotations();
        all.addAll(Policies.QUALIFIERS);
        return Policies.of(all, PlanBuilder::holding);
    }

    private static Optional<Policies.On> holding(Method method, Class<? extends Annotation> annotation) {
        Declared declared = Declared.of(method);
        return declared.annotation(annotation) == null
                ? Optional.empty()
                : Optional.of(declared.isOfMethod(annotation) ? Policies.On.METHOD : Policies.On.CLASS);
    }

    /** The names of the policies that hold for a method. */
    static Set<String> policies(Method method) {
        Declared declared = Declared.of(method);
        Set<String> names = new HashSet<>();
        for (Class<? extends Annotation> each : OF_WORKFLOWS) {
            if (declared.annotation(each) != null) {
                names.add(each.getSimpleName());
            }
        }
        for (PolicyFactory<?> each : factories()) {
            if (declared.annotation(each.annotation()) != null) {
                names.add(each.annotation().getSimpleName());
            }
        }
        return names;
    }

    private static List<PolicyFactory<?>> factories() {
        List<PolicyFactory<?>> known = factories;
        return known != null ? known : loadFactories();
    }

    private static synchronized List<PolicyFactory<?>> loadFactories() {
        List<PolicyFactory<?>> known = factories;
        if (known != null) {
            return known;
        }
        List<PolicyFactory<?>> found = new ArrayList<>(BuiltInPolicy.ALL);
        for (PolicyFactory<?> each : Parts.of(PolicyFactory.class)) {
            found.add(each);
        }
        List<PolicyFactory<?>> ordered = new ArrayList<>();
        for (Position position : Position.values()) {
            for (PolicyFactory<?> each : found) {
                if (each.position() == position) {
                    ordered.add(each);
                }
            }
        }
        known = List.copyOf(ordered);
        factories = known;
        return known;
    }

    private static void addWorkflow(List<Policy> policies, Guarded method) {
        List<WorkflowPolicies> engines =
                Parts.of(WorkflowPolicies.class, method.site().owner().getClassLoader());
        if (!engines.isEmpty()) {
            engines.get(0).addTo(policies, method);
        } else if (method.annotation(Workflow.class) != null) {
            throw new IncompleteRuntimeException(
                    "@Workflow on " + method.site() + " needs reknit-workflow. Add it to the dependencies", null);
        }
    }

    /** Whether a method is a workflow or a step. */
    static boolean isRecorded(Guarded method) {
        return method.annotation(Workflow.class) != null || method.annotation(Step.class) != null;
    }
}
