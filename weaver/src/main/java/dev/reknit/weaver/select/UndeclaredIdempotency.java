package dev.reknit.weaver.select;

import dev.reknit.runtime.client.Idempotency;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.DeferredWork;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.policy.Transactions;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import dev.reknit.weaver.select.ReachedCalls.Search;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Asks for {@code @Idempotent} where a policy may repeat an effect that the runtime cannot see. A method is
 * <i>undeclared</i> if neither that annotation nor a setting declares its idempotency. An undeclared method with a
 * repeating policy, or of a pool, is an error in these cases:
 *
 * <ul>
 *   <li>it is an HTTP call, and neither its arguments nor its annotations show the request;
 *   <li>it has the classifier for SQL or gRPC;
 *   <li>it may start a non-idempotent call on a thread of the application, which marks do not reach.
 * </ul>
 *
 * <p>The last case also applies to a step, which a crash repeats, and to the body of a workflow.
 */
final class UndeclaredIdempotency {
    private static final String PROBE = "Ldev/reknit/Probe;";
    private static final String IF_SAFE =
            " if executing the call twice is safe, as for a GET or a query, and otherwise @Idempotent(false)";

    private final ClassModel type;
    private final ClassIndex index;
    private final QualifierLookup lookup;
    private final Function<String, Set<String>> subtypes;

    /** Created at the first search. */
    private @Nullable ReachedCalls calls;

    UndeclaredIdempotency(
            ClassModel type, ClassIndex index, Configured configured, Function<String, Set<String>> subtypes) {
        this.subtypes = subtypes;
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
        String callee =
                calls().findEffectOnOtherThread(ReachedCalls.use(type, plan.method()), /* isLazy= */ false, search);
        if (callee == null) {
            return;
        }
        Applied recorded = step != null ? step : Objects.requireNonNull(plan.applied(PolicyAnnotation.WORKFLOW));
        AnnotationUse annotationUse = new AnnotationUse(type, plan.method(), null, recorded.values(), index);
        if (step != null) {
            problems.error(
                    annotationUse,
                    "may repeat " + callee + ", which is not idempotent and may start on another thread, after a crash;"
                            + " add @Idempotent(false), or @Idempotent if executing the step twice is safe");
        } else {
            problems.error(
                    annotationUse,
                    "may repeat " + callee + ", which is not idempotent and may start on another thread, in a replay;"
                            + " call it in a @Step with @Idempotent(false)");
        }
    }

    private void checkRepeated(MethodPlan plan, Applied repeating, Problems problems) {
        Qualifiers qualifiers = lookup.ofPlan(plan);
        if (qualifiers.isDeclared()) {
            return;
        }
        MethodModel method = plan.method();
        Use start = ReachedCalls.use(type, method);
        // The annotations of a class also cover its getters.
        if (repeating.source() == Applied.Source.CLASS && !calls().callsAnyMethod(start)) {
            return;
        }
        AnnotationUse annotationUse = new AnnotationUse(type, method, null, repeating.values(), index);
        // A read-only transaction declares that its statements have no effect.
        boolean isQuery = qualifiers.isUndeclaredSql() && Transactions.isReadOnly(annotationUse);
        String risk = isQuery ? null : risk(method, qualifiers, plan.isResilient(), List.of(start));
        if (risk == null) {
            boolean isLazy = !method.isSuspend() && DeferredWork.isGuarded(method, index);
            String callee = calls().findEffectOnOtherThread(start, isLazy, Search.EFFECTS);
            risk = callee == null ? null : callee + ", which is not idempotent and may start on another thread";
        }
        if (risk != null) {
            problems.error(
                    annotationUse,
                    "may repeat " + risk + "; add @Idempotent" + IF_SAFE
                            + ". If that depends on the arguments, override isIdempotent in a Classifier");
        }
    }

    /** Checks the methods of a pool, and reports them together. */
    void checkPool(FieldModel pool, Applied redundant, Problems problems) {
        ClassModel poolInterface =
                index.find(Type.getType(pool.descriptor()).getInternalName()).orElse(null);
        if (poolInterface == null) {
            return;
        }
        List<ClassModel> members = memberClasses(poolInterface);
        List<String> undeclared = new ArrayList<>();
        String firstRisk = null;
        for (MethodModel each : methods(poolInterface)) {
            Qualifiers qualifiers = lookup.ofPoolMethod(pool, poolInterface, each);
            String risk = qualifiers.isDeclared() || each.annotation(PROBE).isPresent()
                    ? null
                    : risk(each, qualifiers, /* impliesHttp= */ true, implementations(poolInterface, each, members));
            if (risk != null) {
                undeclared.add(each.display());
                firstRisk = firstRisk == null ? risk : firstRisk;
            }
        }
        if (firstRisk != null) {
            problems.error(
                    new AnnotationUse(type, null, pool, redundant.values(), index),
                    "may repeat " + firstRisk + ", in " + String.join(", ", undeclared)
                            + "; add @Idempotent to the field or to each such method" + IF_SAFE);
        }
    }

    /**
     * Describes the remote effect that an undeclared method may repeat; null for none.
     *
     * @param impliesHttp whether the method has the default classifier for HTTP
     * @param bodies the known implementations of the method
     */
    private @Nullable String risk(MethodModel method, Qualifiers qualifiers, boolean impliesHttp, List<Use> bodies) {
        if (qualifiers.isUndeclaredSqlOrGrpc()) {
            return "a call that the server has executed, if only its reply is missing";
        }
        boolean readsHttp = qualifiers.dependsOnRequest() || (impliesHttp && !lookup.decidesIdempotency(qualifiers));
        if (!readsHttp
                || Requests.ofAnnotations(method, index) != Idempotency.NO_REQUEST
                || Requests.isAmongParameters(method, index)) {
            return null;
        }
        if (qualifiers.dependsOnRequest() || Requests.returnsResponse(method, index)) {
            return "an HTTP request that is not among the arguments";
        }
        for (Use each : bodies) {
            String client = calls().findHttpRequest(each);
            if (client != null) {
                return "an HTTP request of " + client + " that is not among the arguments";
            }
        }
        return null;
    }

    /**
     * Returns the classes that may be members of a pool: the implementations that this class creates or has in fields.
     */
    private List<ClassModel> memberClasses(ClassModel poolInterface) {
        Set<String> names = calls().createdBy(type);
        for (FieldModel field : type.fields()) {
            String declared = field.signature() != null ? field.signature() : field.descriptor();
            for (String each : declared.split("[<>;]", -1)) {
                names.add(each.substring(each.indexOf('L') + 1));
            }
        }
        List<ClassModel> members = new ArrayList<>();
        for (String each : names) {
            ClassModel found = calls().isOfApplication(each) ? index.find(each).orElse(null) : null;
            if (found != null && index.isSubtype(each, poolInterface.name()).orElse(false)) {
                members.add(found);
            }
        }
        return members;
    }

    /** Returns a method of a pool's interface, and its undeclared implementations in members and in lambdas. */
    private List<Use> implementations(ClassModel poolInterface, MethodModel method, List<ClassModel> members) {
        List<Use> bodies = new ArrayList<>(List.of(ReachedCalls.use(poolInterface, method)));
        for (ClassModel each : members) {
            MethodModel own = each.method(method.name(), method.descriptor()).orElse(null);
            if (own == null || !lookup.ofDeclaration(each, own).isDeclared()) {
                bodies.add(ReachedCalls.use(each, method));
            }
        }
        for (ClassModel.Lambda each : type.lambdas()) {
            if (each.type().equals(poolInterface.name()) && each.name().equals(method.name())) {
                MethodModel.Call body = each.body();
                bodies.add(new Use(/* isField= */ false, body.owner(), body.name(), body.descriptor()));
            }
        }
        return bodies;
    }

    /** Returns the instance methods that an interface declares or inherits from other interfaces. */
    private List<MethodModel> methods(ClassModel poolInterface) {
        List<MethodModel> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (ClassModel each : lookup.withSupertypes(poolInterface)) {
            for (MethodModel method : each.isInterface() ? each.methods() : List.<MethodModel>of()) {
                if (!method.isStatic() && !method.has(Opcodes.ACC_PRIVATE) && seen.add(OwnCalls.key(method))) {
                    found.add(method);
                }
            }
        }
        return found;
    }

    private ReachedCalls calls() {
        if (calls == null) {
            calls = new ReachedCalls(type, index, lookup, subtypes);
        }
        return calls;
    }
}
