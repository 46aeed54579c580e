package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.policy.Transactions;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import dev.reknit.weaver.select.ReachedCalls.Effect;
import dev.reknit.weaver.select.ReachedCalls.Search;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Asks for {@code @Idempotent} where a policy may repeat an effect that the runtime cannot see. A method is
 * <i>undeclared</i> if neither that annotation nor a setting declares its idempotency. An undeclared method with a
 * repeating policy, or of a pool, is an error in these cases:
 *
 * <ul>
 *   <li>it has {@code @Resilient}, a pool or the classifier for HTTP, and neither its arguments nor its annotations show
 *       a request;
 *   <li>it has the classifier for SQL or gRPC;
 *   <li>it may start a non-idempotent call on a thread of the application, which marks do not reach.
 * </ul>
 *
 * <p>The last case also applies to a step, which a crash repeats, and to the body of a workflow.
 */
final class UndeclaredIdempotency {
    private static final String PROBE = "Ldev/reknit/Probe;";

    private final ClassModel type;
    private final ClassIndex index;
    private final QualifierLookup lookup;

    /** Created at the first search. */
    private @Nullable ReachedCalls calls;

    UndeclaredIdempotency(ClassModel type, ClassIndex index, Configured configured) {
        this.type = type;
        this.index = index;
        this.lookup = new QualifierLookup(type, index, configured);
    }

    /** Checks a method of the class. */
    void check(MethodPlan plan, Problems problems) {
        Applied repeating = plan.repeatingPolicy();
        if (repeating != null) {
            checkRepeated(plan, repeating, problems);
        }
        if (plan.isRecorded() && !problems.hasErrors()) {
            checkRecorded(plan, problems);
        }
    }

    private void checkRecorded(MethodPlan plan, Problems problems) {
        Applied step = plan.applied(PolicyAnnotation.STEP);
        if (step != null && lookup.ofPlan(plan).isDeclared()) {
            return;
        }
        Search search = step != null ? Search.EFFECTS_OF_STEP : Search.EFFECTS_OF_BODY;
        Effect effect =
                calls().findEffectOnOtherThread(ReachedCalls.use(type, plan.method()), /* isLazy= */ false, search);
        if (effect == null) {
            return;
        }
        Applied recorded = step != null ? step : Objects.requireNonNull(plan.applied(PolicyAnnotation.WORKFLOW));
        String remedy = step != null
                ? ", after a crash; add @Idempotent(false), or @Idempotent if executing the step twice is safe"
                : ", in a replay; call it in a @Step with @Idempotent(false)";
        problems.error(
                new AnnotationUse(type, plan.method(), null, recorded.values(), index),
                "may repeat " + effect.describe() + remedy + effect.furtherRemedy());
    }

    private void checkRepeated(MethodPlan plan, Applied repeating, Problems problems) {
        Qualifiers qualifiers = lookup.ofPlan(plan);
        if (qualifiers.isDeclared()) {
            return;
        }
        MethodModel method = plan.method();
        Use start = ReachedCalls.use(type, method);
        // The annotations of a class also cover its getters and its toString, which need no retry.
        if (repeating.source() == Applied.Source.CLASS
                && (Declarations.isOfObject(method) || !calls().callsAnyMethod(start))) {
            return;
        }
        AnnotationUse annotationUse = new AnnotationUse(type, method, null, repeating.values(), index);
        // A read-only transaction declares that its statements have no effect.
        boolean isQuery = qualifiers.isUndeclaredSql() && !plan.isResilient() && Transactions.isReadOnly(annotationUse);
        if (!isQuery && needsDeclaration(method, qualifiers, plan.isResilient())) {
            problems.error(
                    annotationUse,
                    "may repeat a call that has taken effect; add " + declarations(qualifiers)
                            + ". A method with several calls takes @Idempotent(false) unless all are safe to repeat"
                            + (plan.isResilient() ? ", or a plain @Retry in place of @Resilient" : ""));
            return;
        }
        boolean isLazy = !method.isSuspend() && DeferredWork.isGuarded(method, index);
        Effect effect = calls().findEffectOnOtherThread(start, isLazy, Search.EFFECTS);
        if (effect != null) {
            problems.error(
                    annotationUse,
                    "may repeat " + effect.describe() + "; add @Idempotent(false)" + effect.furtherRemedy());
        }
    }

    /** Checks the methods of a pool, and reports them together. */
    void checkPool(FieldModel pool, Applied redundant, Problems problems) {
        ClassModel poolInterface =
                index.find(Type.getType(pool.descriptor()).getInternalName()).orElse(null);
        if (poolInterface == null) {
            return;
        }
        // A vote sends each call to all members, so its strategy declares that this is safe.
        boolean needsRequest = !redundant.values().constant("strategy").equals("VOTE");
        List<String> undeclared = new ArrayList<>();
        String declarations = "";
        for (MethodModel each : methods(poolInterface)) {
            Qualifiers qualifiers = lookup.ofPoolMethod(pool, poolInterface, each);
            if (!qualifiers.isDeclared()
                    && each.annotation(PROBE).isEmpty()
                    && needsDeclaration(each, qualifiers, needsRequest)) {
                undeclared.add(each.display());
                declarations = declarations(qualifiers);
            }
        }
        if (!undeclared.isEmpty()) {
            problems.error(
                    new AnnotationUse(type, null, pool, redundant.values(), index),
                    "may repeat a call of " + String.join(", ", undeclared)
                            + " that has taken effect; add to the field, or to each such method, " + declarations);
        }
    }

    /**
     * Returns whether an undeclared method needs a declaration.
     *
     * @param needsRequest whether the method is repeated only if it shows an idempotent request
     */
    private boolean needsDeclaration(MethodModel method, Qualifiers qualifiers, boolean needsRequest) {
        return qualifiers.isUndeclaredSqlOrGrpc()
                || ((qualifiers.dependsOnRequest() || (needsRequest && !lookup.decidesIdempotency(qualifiers)))
                        && Requests.ofAnnotations(method, index) == Idempotency.NO_REQUEST
                        && !Requests.isAmongParameters(method, index));
    }

    private static String declarations(Qualifiers qualifiers) {
        return "@Idempotent for a read or another call that is safe to repeat, or @Idempotent(false) for a write"
                + (qualifiers.isUndeclaredSql()
                        ? ", with connectsOnce = true in @Classify if it is one transaction, so that a deadlock is"
                                + " still retried"
                        : "");
    }

    /** Returns the instance methods that an interface declares or inherits from other interfaces. */
    private List<MethodModel> methods(ClassModel poolInterface) {
        List<MethodModel> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (ClassModel each : QualifierLookup.withSupertypes(poolInterface, index)) {
            for (MethodModel method : each.isInterface() ? each.methods() : List.<MethodModel>of()) {
                if (!method.hasAny(Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC)
                        && !Declarations.isOfObject(method)
                        && seen.add(OwnCalls.key(method))) {
                    found.add(method);
                }
            }
        }
        return found;
    }

    private ReachedCalls calls() {
        if (calls == null) {
            calls = new ReachedCalls(type, index, lookup);
        }
        return calls;
    }
}
