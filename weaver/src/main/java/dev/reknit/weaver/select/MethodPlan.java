package dev.reknit.weaver.select;

import dev.reknit.runtime.PolicyChain;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * How a method is woven. Policies form two tiers: the <i>attempts</i> tier decides whether and how often the body runs,
 * and the <i>state</i> tier rolls back or saves its changes. A <i>qualifier</i>, such as {@code @Classify}, only
 * modifies the policies of the attempts tier. The {@code guard()} of an {@link Applied} is its kind of annotation.
 *
 * @param applied the annotations that take effect, outermost policy first
 * @param deferred whether its result is lazy, such as a publisher, and is guarded when it runs
 * @param readsOnce whether the position of an argument must be recorded for a retry
 * @param lockFree the alternates of an atomic method that need none of its locks
 */
public record MethodPlan(
        MethodModel method, List<Applied> applied, boolean deferred, boolean readsOnce, List<String> lockFree) {
    /** Creates the plan of a method without a deferred result or read-once arguments. */
    public MethodPlan(MethodModel method, List<Applied> applied) {
        this(method, applied, false, false, List.of());
    }

    /** Returns whether the method has a policy in the attempts tier, or restricts the retries of enclosing calls. */
    public boolean hasAttempts() {
        return has(PolicyAnnotation.Tier.ATTEMPTS) || forbidsRepeats();
    }

    /**
     * Returns whether the method, one that it implements, or its type is declared not idempotent. Enclosing retries are
     * informed of this when the method starts.
     */
    boolean forbidsRepeats() {
        Applied declared = applied(PolicyAnnotation.IDEMPOTENT);
        return declared != null && declared.forbidsRepeats() && (!declared.isOfType() || isOperation(method));
    }

    /**
     * Returns whether the {@code @Idempotent(false)} of a type applies to a method without a policy. A private method
     * is only a part of such a call, unless it is the body of a lambda.
     */
    static boolean isOperation(MethodModel method) {
        return !method.isInitializer()
                && !Declarations.isOfObject(method)
                && (!method.has(Opcodes.ACC_PRIVATE) || method.has(Opcodes.ACC_SYNTHETIC));
    }

    /** Returns whether the method has a policy in the state tier. */
    public boolean hasState() {
        return has(PolicyAnnotation.Tier.STATE);
    }

    /** Returns the first policy in the state tier; null if there is none. */
    @Nullable
    Applied statePolicy() {
        for (Applied each : applied) {
            if (each.guard().tier() == PolicyAnnotation.Tier.STATE) {
                return each;
            }
        }
        return null;
    }

    /** Whether its calls are written to a journal. */
    public boolean isJournaled() {
        return values(PolicyAnnotation.JOURNALED) != null;
    }

    /**
     * Returns whether the method is {@code @Atomic}, so that all changes of a call are committed or rolled back
     * together.
     */
    public boolean isAtomic() {
        return values(PolicyAnnotation.ATOMIC) != null;
    }

    /**
     * Returns whether a call that succeeds on its first attempt runs without involving any policy of the attempts tier.
     */
    public boolean hasNoAdmissions() {
        return slots() == 0;
    }

    /**
     * Returns the number of admissions that the woven code enters inline. An admission is the work that a policy does
     * even if the first attempt succeeds. A retry needs one only with certain attributes, but a setting can add those.
     * So it gets a spare slot; or, if this method returns 0, the optional slot of the woven code.
     */
    public int slots() {
        int slots = classifiesResults() ? 1 : 0;
        for (Applied each : applied) {
            if (each.guard().tier() == PolicyAnnotation.Tier.ATTEMPTS && needsAdmission(each)) {
                slots++;
            }
        }
        Applied retry = applied(PolicyAnnotation.RETRY);
        if (slots > 0 && retry != null && !needsAdmission(retry)) {
            slots++;
        }
        // These need the runtime before or after a successful attempt, even if no policy has an admission.
        if (deferred || readsOnce || mayMarkCallers()) {
            slots = Math.max(slots, 1);
        }
        return Math.min(slots, PolicyChain.SLOTS);
    }

    /** Returns whether the code asks for a policy, rather than only rules, which select methods by pattern. */
    public boolean isAnnotated() {
        return applied.stream()
                .anyMatch(each ->
                        each.source() != Applied.Source.RULE && each.guard().tier() != PolicyAnnotation.Tier.QUALIFIER);
    }

    /**
     * Returns whether a call may have to mark the enclosing calls, so that they do not repeat it. Unlike
     * {@link #forbidsRepeats}, this includes a classifier, which decides for each call, and does not give a method an
     * attempts tier on its own.
     */
    private boolean mayMarkCallers() {
        Applied declared = applied(PolicyAnnotation.IDEMPOTENT);
        return declared == null
                ? applied(PolicyAnnotation.CLASSIFY) != null
                : Boolean.FALSE.equals(declared.values().written().values().get("value"));
    }

    /** Whether a policy needs an admission: it has work to do even if the first attempt succeeds. */
    private static boolean needsAdmission(Applied applied) {
        AnnotationValues values = applied.values();
        return switch (applied.guard()) {
            case FALLBACK -> values.isWritten("lastKnownGood");
            case RETRY ->
                values.isWritten("maxDuration")
                        || values.isWritten("callTimeout")
                        || values.isWritten("on")
                        || values.isWritten("budget")
                        || values.isWritten("exposeAttempt");
            case REDUNDANT -> values.isWritten("accept");
            default -> true;
        };
    }

    /** Whether a policy looks at the result. */
    public boolean testsResult() {
        return classifiesResults()
                || hasText(PolicyAnnotation.RETRY, "on")
                || hasText(PolicyAnnotation.REDUNDANT, "accept");
    }

    /** Returns whether the admissions get the result, so that the runtime can classify it. */
    public boolean classifiesResults() {
        // The default classifier of @Resilient inspects only objects.
        return applied(PolicyAnnotation.CLASSIFY) != null
                ? !method.descriptor().endsWith(")V")
                : method.descriptor().endsWith(";") && isResilient();
    }

    /** Returns whether a policy is a part of {@code @Resilient}, which classifies HTTP by default. */
    boolean isResilient() {
        for (Applied each : applied) {
            if (each.values().written().presets() != null) {
                return true;
            }
        }
        return false;
    }

    /** Returns the outermost policy that may execute the method more than once; null if there is none. */
    @Nullable
    Applied repeatingPolicy() {
        for (Applied each : applied) {
            boolean repeats = switch (each.guard()) {
                case RETRY -> each.values().number("maxRetries") != 0;
                case HEDGE, REDUNDANT -> true;
                default -> false;
            };
            if (repeats) {
                return each;
            }
        }
        return null;
    }

    /** Whether attempts run on another thread, which requires a separate method for the body. */
    public boolean leavesThread() {
        AnnotationValues timeout = values(PolicyAnnotation.TIMEOUT);
        return values(PolicyAnnotation.HEDGE) != null
                || (timeout != null && !timeout.constant("mode").equals("INTERRUPT"));
    }

    /** Whether the call may be skipped or run under a lock, which requires a separate method for the body. */
    public boolean mayBeSkipped() {
        return values(PolicyAnnotation.LOCKED) != null
                || values(PolicyAnnotation.LEADER_ONLY) != null
                || values(PolicyAnnotation.BACKED_UP) != null
                || isRecorded();
    }

    /** Whether it is a workflow, a step or an undo method. */
    public boolean isRecorded() {
        return isWorkflow() || values(PolicyAnnotation.STEP) != null;
    }

    /** Whether its calls are runs of a workflow. */
    public boolean isWorkflow() {
        return values(PolicyAnnotation.WORKFLOW) != null;
    }

    /** Whether the state of the arguments is captured, too. */
    public boolean capturesArguments() {
        AnnotationValues checkpointed = values(PolicyAnnotation.CHECKPOINTED);
        return checkpointed != null && checkpointed.flag("arguments");
    }

    /** Drops the qualifiers if there is no policy that they could qualify. */
    static List<Applied> effective(List<Applied> applied) {
        List<Applied> rest = new ArrayList<>();
        for (Applied each : applied) {
            if (each.guard().tier() == PolicyAnnotation.Tier.ATTEMPTS) {
                return applied;
            }
            if (each.guard().tier() == PolicyAnnotation.Tier.STATE) {
                rest.add(each);
            }
        }
        return rest;
    }

    private boolean has(PolicyAnnotation.Tier tier) {
        for (Applied each : applied) {
            if (each.guard().tier() == tier) {
                return true;
            }
        }
        return false;
    }

    private boolean hasText(PolicyAnnotation guard, String attribute) {
        AnnotationValues values = values(guard);
        return values != null && !values.text(attribute).isEmpty();
    }

    private @Nullable AnnotationValues values(PolicyAnnotation guard) {
        Applied found = applied(guard);
        return found == null ? null : found.values();
    }

    /** Returns the effective annotation of the given type, or null if there is none. */
    @Nullable
    Applied applied(PolicyAnnotation guard) {
        for (Applied each : applied) {
            if (each.guard() == guard) {
                return each;
            }
        }
        return null;
    }
}
