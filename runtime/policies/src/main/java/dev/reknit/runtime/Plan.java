package dev.reknit.runtime;

import dev.reknit.Bulkhead;
import dev.reknit.CircuitBreaker;
import dev.reknit.RateLimit;
import dev.reknit.Retry;
import dev.reknit.Timeout;
import dev.reknit.runtime.config.Overrides;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.internal.TicketTransfer;
import dev.reknit.runtime.metrics.Counter;
import dev.reknit.runtime.view.PolicyView;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The policies of one method, outermost first. Immutable; a changed configuration makes a new plan.
 *
 * <p>A policy is identified by its index, which is also that of its {@link Layer} in a call. Only the policies that
 * must see every call have an {@link Admission}; a <i>slot</i> is an index among these admissions.
 */
final class Plan {
    static final Plan EMPTY = new Plan(List.of(), Classification.DEFAULT);

    private final List<Policy> policies;
    private final Classification classification;
    private final Map<String, Annotation> annotations;
    private final @Nullable Overrides configured;
    private final @Nullable Guarded method;
    private final List<Admission> admissions = new ArrayList<>();

    private final boolean mayRepeat;
    private final boolean encloses;
    private final boolean awaitsPermits;

    /** For each policy the slot of its admission; -1 if it has none. */
    private final int[] slots;

    /** Creates a plan whose policies have no annotations. */
    Plan(List<Policy> policies, Classification classification) {
        this(policies, classification, Map.of(), null, null);
    }

    /**
     * Creates a plan.
     *
     * @param annotations the effective annotations of the policies, by simple name
     * @param configured the origins of their values; null if all are as written
     * @param method the method that has the annotations; null if there are none
     */
    Plan(
            List<Policy> policies,
            Classification classification,
            Map<String, Annotation> annotations,
            @Nullable Overrides configured,
            @Nullable Guarded method) {
        this.method = method;
        this.policies = List.copyOf(policies);
        this.annotations = annotations;
        this.configured = configured;
        this.classification = classification;
        this.awaitsPermits = configured == null || !configured.followsResilience4j();
        this.mayRepeat = has("Retry") || has("Hedge") || has("Redundant");
        this.encloses = (mayRepeat || has("Timeout")) && !classification.isDeclaredIdempotent();
        this.slots = new int[policies.size()];
        for (int i = 0; i < slots.length; i++) {
            Admission admission = policies.get(i).admission();
            slots[i] = admission == null ? -1 : admissions.size();
            if (admission != null) {
                admissions.add(admission);
            }
        }
    }

    Classification classification() {
        return classification;
    }

    /** Returns whether the method runs unguarded. */
    boolean isEmpty() {
        return policies.isEmpty();
    }

    /** Returns the admissions, outermost first. */
    List<Admission> admissions() {
        return admissions;
    }

    /** Returns the slot of a policy's admission; -1 if it has none. */
    int slot(int policy) {
        return slots[policy];
    }

    /** Returns the transfers of the admissions, by slot; null if a policy needs its layer for a pending attempt. */
    @Nullable
    List<TicketTransfer> transfers() {
        List<TicketTransfer> bySlot = new ArrayList<>();
        for (int i = 0; i < slots.length; i++) {
            TicketTransfer transfer = policies.get(i).transfer();
            if (transfer == null) {
                return null;
            }
            if (slots[i] >= 0) {
                bySlot.add(transfer);
            }
        }
        return bySlot;
    }

    /** Returns the success counters of the policies from an index inward, for a call that skipped their layers. */
    List<Counter> successes(int from) {
        List<Counter> counters = new ArrayList<>();
        for (Policy each : policies.subList(from, policies.size())) {
            counters.addAll(each.successes());
        }
        return counters;
    }

    /** Notifies the policies that the plan takes effect. */
    void activate() {
        for (Policy each : policies) {
            each.activate();
        }
    }

    /** Creates the layers of one call. */
    Layer[] around(Run run, PolicyChain chain, long @Nullable [] tickets) {
        Layer[] layers = new Layer[slots.length];
        for (int i = 0; i < layers.length; i++) {
            layers[i] = policies.get(i).around(run, chain.ticket(i, tickets));
        }
        return layers;
    }

    /**
     * Returns whether a policy is a retry, which drops the outcome when it asks for another attempt. A failover, in
     * contrast, keeps the outcome.
     */
    boolean isRetry(int policy) {
        return policies.get(policy).name().equals("Retry");
    }

    /** Returns whether any policy reuses the arguments after a failed attempt: a retry, a failover or a fallback. */
    boolean callsAgain() {
        for (int i = 0; i < policies.size(); i++) {
            if (callsAgain(i)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the given policy reuses the arguments after a failed attempt. */
    boolean callsAgain(int policy) {
        String name = policies.get(policy).name();
        return name.equals("Retry") || name.equals("Redundant") || name.equals("Fallback");
    }

    /**
     * Returns whether the plan has a policy that must check for nested non-idempotent calls, before it repeats a call
     * or discards a late result.
     */
    boolean encloses() {
        return encloses;
    }

    /** Returns whether the plan has a policy that may make a second attempt. */
    boolean mayRepeat() {
        return mayRepeat;
    }

    /** Returns whether {@code Retry/afterConflict} is set. */
    boolean retriesAfterConflict() {
        return configured != null && configured.isSet("Retry", PolicyOptions.AFTER_CONFLICT);
    }

    /** Returns whether a retry after a rate limit's rejection waits for the next permit. Resilience4j's does not. */
    boolean awaitsPermits() {
        return awaitsPermits;
    }

    /** Returns whether the plan has the policy of an annotation, given by its simple name. */
    boolean has(String annotation) {
        return names().contains(annotation);
    }

    /** Returns the policies with their values, outermost first. */
    List<PolicyView> views() {
        List<PolicyView> views = new ArrayList<>();
        for (String each : names()) {
            Annotation annotation = annotations.get(each);
            if (annotation == null || method == null) {
                views.add(new PolicyView(each, List.of()));
            } else {
                Overrides settings = configured != null
                        ? configured
                        : Overrides.none(method.method(), method.site().owner());
                views.add(settings.view(annotation, PlanBuilder.explicit(method, annotation.annotationType())));
            }
        }
        return List.copyOf(views);
    }

    /** Returns the policies that a setting has disabled. */
    List<PolicyView> disabled() {
        return configured == null ? List.of() : configured.disabled();
    }

    /** Returns the effective annotation of a policy, given by its simple name; null if the plan lacks the policy. */
    @Nullable
    Annotation annotation(String policy) {
        return annotations.get(policy);
    }

    /** Returns the values of the policies' attribute {@code name}, by the prefix of their meters. */
    Map<String, String> givenNames() {
        Map<String, String> names = new HashMap<>();
        for (Map.Entry<String, Annotation> each : annotations.entrySet()) {
            // Select by the key, because a type test would load the annotations of policies that are not in use.
            String name = switch (each.getKey()) {
                case "Retry" -> ((Retry) each.getValue()).name();
                case "Timeout" -> ((Timeout) each.getValue()).name();
                case "CircuitBreaker" -> ((CircuitBreaker) each.getValue()).name();
                case "Bulkhead" -> ((Bulkhead) each.getValue()).name();
                case "RateLimit" -> ((RateLimit) each.getValue()).name();
                default -> "";
            };
            if (!name.isEmpty()) {
                names.put("ft.".concat(each.getKey().toLowerCase(Locale.ROOT)).concat("."), name);
            }
        }
        return names;
    }

    /** Returns the names of the policies, outermost first. */
    List<String> names() {
        List<String> names = new ArrayList<>();
        for (Policy each : policies) {
            names.add(each.name());
        }
        return List.copyOf(names);
    }

    @Override
    public String toString() {
        return names().toString();
    }
}
