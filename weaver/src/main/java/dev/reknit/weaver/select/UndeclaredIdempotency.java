package dev.reknit.weaver.select;

import dev.reknit.Retry;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.AnnotationModel;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Warns where the annotations do not show whether a call is repeated. A method is <i>undeclared</i> if neither
 * {@code @Idempotent} nor a setting declares its idempotency. A <i>pool</i> is a field with a policy, whose interface
 * methods are forwarded to its members. These undeclared methods get a warning:
 *
 * <ul>
 *   <li>one with {@code HttpFailures} but without a request that the runtime can read, and a SQL or gRPC call with a
 *       repeating policy ({@link #checkRequest}, and {@link #checkPool} for the methods of a pool);
 *   <li>one with a repeating policy that calls a method which may forbid the repetition ({@link #checkCalls});
 *   <li>an HTTP call with {@code @Resilient} but without a classifier ({@link #checkClassifier}).
 * </ul>
 */
final class UndeclaredIdempotency {
    private static final Type HTTP_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/HttpFailures");
    private static final Type SQL_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/SqlFailures");
    private static final Type GRPC_FAILURES = Type.getObjectType("dev/reknit/runtime/classify/GrpcFailures");
    private static final String PROBE = "Ldev/reknit/Probe;";

    private final ClassPlan plan;
    private final ClassModel type;
    private final ClassIndex index;
    private final Configured configured;
    private final Problems problems = new Problems();

    /** Whether the {@code @Resilient} of the class has been reported. One warning serves all its methods. */
    private boolean hasWarnedOfClass;

    /** Finds the members that a method uses; created at the first search. */
    private @Nullable CodeUses code;

    /**
     * The qualifiers that apply to a method.
     *
     * @param idempotent null if there is none; likewise {@code classify}
     * @param isConfigured whether a setting declares the idempotency
     */
    private record Qualifiers(
            @Nullable AnnotationModel idempotent, @Nullable AnnotationModel classify, boolean isConfigured) {
        boolean isDeclared() {
            return idempotent != null || isConfigured;
        }

        boolean isDeclaredNotIdempotent() {
            return idempotent != null
                    && !isConfigured
                    && Boolean.FALSE.equals(idempotent.values().get("value"));
        }

        /** Returns whether the HTTP method of each call decides on its idempotency. */
        boolean dependsOnRequest() {
            return !isDeclared() && has(HTTP_FAILURES);
        }

        /** Returns whether a SQL or gRPC call is idempotent only by default. */
        boolean isAssumedIdempotent() {
            return !isDeclared() && !has(HTTP_FAILURES) && (has(SQL_FAILURES) || has(GRPC_FAILURES));
        }

        boolean hasClassifier() {
            return classify != null && classify.values().get("value") instanceof List<?> all && !all.isEmpty();
        }

        private boolean has(Type classifier) {
            return classify != null
                    && classify.values().get("value") instanceof List<?> classifiers
                    && classifiers.contains(classifier);
        }
    }

    private UndeclaredIdempotency(ClassPlan plan, ClassIndex index, Configured configured) {
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.configured = configured;
    }

    /** Returns the warnings for the methods and pools of a class. */
    static List<Problem> warnings(ClassPlan plan, ClassIndex index, Configured configured) {
        UndeclaredIdempotency check = new UndeclaredIdempotency(plan, index, configured);
        for (MethodPlan each : plan.methods()) {
            check.checkRequest(each);
            check.checkCalls(each);
            Applied retry = each.applied(PolicyAnnotation.RETRY);
            if (retry != null) {
                check.checkClassifier(
                        each.method(),
                        retry.values(),
                        retry.source() == Applied.Source.CLASS,
                        check.plannedQualifiers(each));
            }
        }
        if (plan.type().isInterface()) {
            check.checkHttpInterface();
        }
        for (ClassPlan.FieldPlan each : plan.fields()) {
            check.checkPool(each);
        }
        return check.problems.all();
    }

    private void checkRequest(MethodPlan method) {
        Applied classify = method.applied(PolicyAnnotation.CLASSIFY);
        if (classify != null && hasUnreadableRequest(method.method(), plannedQualifiers(method))) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    subject(method, classify.values()),
                    "has no request among its arguments or in its result, so a search of its code would decide whether"
                            + " a call is repeated; add @Idempotent if executing the request twice is safe, as for a GET,"
                            + " and otherwise @Idempotent(false)");
        } else if (classify != null
                && repeatingPolicy(method) != null
                && plannedQualifiers(method).isAssumedIdempotent()) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    subject(method, classify.values()),
                    "is repeated even if the server has executed the call and only its reply is missing; add @Idempotent"
                            + " if executing the call twice is safe, as for a query, and otherwise @Idempotent(false)");
        }
    }

    /** Checks the abstract methods, which have no plan because a proxy guards them. */
    private void checkHttpInterface() {
        for (MethodModel each : type.methods()) {
            Declarations.Found retry = each.has(Opcodes.ACC_ABSTRACT) ? find(type, each, PolicyAnnotation.RETRY) : null;
            if (retry != null) {
                checkClassifier(
                        each,
                        new AnnotationValues(Retry.class, retry.annotation()),
                        retry.on() == null,
                        declaredQualifiers(type, each));
            }
        }
    }

    private void checkClassifier(MethodModel method, AnnotationValues retry, boolean isOnClass, Qualifiers qualifiers) {
        // A retry has presets if it stands for a part of @Resilient.
        if (retry.written().presets() != null
                && !(isOnClass && hasWarnedOfClass)
                && !qualifiers.isDeclared()
                && !qualifiers.hasClassifier()
                && !configured.sets("Classify", type, method.name())
                && HttpCalls.areMadeBy(type, method, index, this::isClassified)) {
            hasWarnedOfClass |= isOnClass;
            problems.warning(
                    WeaveCode.HTTP_CLASSIFIER_MISSING,
                    new Subject(type, method, null, retry, index),
                    "is part of @Resilient on an HTTP call without a classifier, so it sends even a POST up to five"
                            + " times, and takes an exception for a 404 as a failure of the server; add"
                            + " @Classify(HttpFailures.class)" + (isOnClass ? " to the class" : ""));
        }
    }

    private boolean isClassified(Use call) {
        ClassModel owner = index.find(call.owner()).orElse(null);
        MethodModel method = owner == null
                ? null
                : owner.method(call.name(), call.descriptor()).orElse(null);
        return owner != null
                && method != null
                && declaredQualifiers(owner, method).hasClassifier();
    }

    private void checkPool(ClassPlan.FieldPlan pool) {
        ClassModel poolInterface = interfaceOf(pool.field());
        if (poolInterface == null) {
            return;
        }
        List<String> unreadable = new ArrayList<>();
        List<String> assumed = new ArrayList<>();
        for (MethodModel each : methods(poolInterface)) {
            if (each.annotation(PROBE).isEmpty()) {
                Qualifiers qualifiers = poolQualifiers(pool.field(), poolInterface, each);
                if (hasUnreadableRequest(each, qualifiers)) {
                    unreadable.add(each.display());
                } else if (qualifiers.isAssumedIdempotent()) {
                    assumed.add(each.display());
                }
            }
        }
        if (!assumed.isEmpty()) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    new Subject(type, null, pool.field(), pool.applied().values(), index),
                    "repeats " + String.join(", ", assumed)
                            + " on another member even if only the reply is missing; add @Idempotent to the field or to each"
                            + " such method if executing the call twice is safe, and otherwise @Idempotent(false)");
        }
        if (!unreadable.isEmpty()) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    new Subject(type, null, pool.field(), pool.applied().values(), index),
                    "cannot read the request of " + String.join(", ", unreadable)
                            + ", so a search of the members' code would decide whether a call fails over; add @Idempotent to the"
                            + " field or to each such method if executing the request twice is safe, and otherwise"
                            + " @Idempotent(false)");
        }
    }

    /** Returns whether idempotency depends on an HTTP method that neither the annotations nor the signature reveal. */
    private boolean hasUnreadableRequest(MethodModel method, Qualifiers qualifiers) {
        return qualifiers.dependsOnRequest()
                && Requests.ofAnnotations(method, index) == Idempotency.NO_REQUEST
                && !Requests.areInSignature(method, index);
    }

    private void checkCalls(MethodPlan method) {
        Applied repeating = repeatingPolicy(method);
        String callee =
                repeating == null || plannedQualifiers(method).isDeclared() ? null : forbiddingCallee(method.method());
        if (repeating != null && callee != null) {
            problems.warning(
                    WeaveCode.REPEAT_MAY_BE_WITHHELD,
                    subject(method, repeating.values()),
                    "calls " + callee + ", which may not be idempotent; once such a call has started, this"
                            + " method is not repeated; add @Idempotent to either method if executing it twice is"
                            + " safe, or move that call out of this method");
        }
    }

    // ---- callees that forbid repetition

    /** Returns the outermost policy that may execute the method more than once; null if there is none. */
    private static @Nullable Applied repeatingPolicy(MethodPlan method) {
        for (Applied each : method.applied()) {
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

    /**
     * Returns a method that may forbid the repetition of its callers, and that the given method calls directly or
     * through the methods and lambdas of its class; null if there is none.
     */
    private @Nullable String forbiddingCallee(MethodModel caller) {
        CodeUses uses = code == null ? new CodeUses(index) : code;
        code = uses;
        // Search this class breadth-first. Calls of other classes are examined afterwards, when all used fields are
        // known.
        Use first = new Use(/* isField= */ false, type.name(), caller.name(), caller.descriptor());
        Set<Use> seen = new HashSet<>(Set.of(first));
        Set<String> fields = new HashSet<>();
        List<Use> externalCalls = new ArrayList<>();
        Deque<Use> pending = new ArrayDeque<>(List.of(first));
        for (Use next = pending.poll(); next != null; next = pending.poll()) {
            for (Use each : uses.of(next)) {
                boolean isInThisClass = each.owner().equals(type.name());
                if (!seen.add(each)) {
                    continue;
                }
                if (each.isField()) {
                    fields.add(each.owner() + "." + each.name());
                } else if (isInThisClass
                        && type.method(each.name(), each.descriptor()).isPresent()) {
                    MethodPlan guarded = guardedPlan(each);
                    if (guarded != null && mayForbidRepeats(guarded.method(), plannedQualifiers(guarded))) {
                        return guarded.method().display();
                    }
                    pending.add(each);
                } else if (!each.name().equals("<init>") && !each.owner().startsWith("[")) {
                    externalCalls.add(each);
                }
            }
        }
        for (Use each : externalCalls) {
            String callee = forbiddingExternalCallee(each, fields);
            if (callee != null) {
                return callee;
            }
        }
        return null;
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
     * Returns the name of a method of another class if a call of it may forbid repetition; otherwise null.
     *
     * @param fields the fields that the calling code reads, each with its owner
     */
    private @Nullable String forbiddingExternalCallee(Use call, Set<String> fields) {
        // The receiver is unknown, so any pool of the called type that the code uses may be the receiver.
        List<FieldModel> pools = new ArrayList<>();
        for (ClassPlan.FieldPlan each : plan.fields()) {
            if (fields.contains(type.name() + "." + each.field().name())
                    && each.field().descriptor().equals("L" + call.owner() + ";")) {
                pools.add(each.field());
            }
        }
        ClassModel owner = pools.isEmpty() && RawClassFile.isPlatform(call.owner())
                ? null
                : index.find(call.owner()).orElse(null);
        if (owner == null) {
            return null;
        }
        for (ClassModel declaring : withSupertypes(owner)) {
            MethodModel method =
                    declaring.method(call.name(), call.descriptor()).orElse(null);
            if (method != null) {
                boolean forbids = pools.isEmpty()
                        && mayForbidRepeats(method, declaredQualifiers(declaring, method))
                        && mayBeGuarded(declaring, method);
                for (FieldModel each : pools) {
                    forbids |= mayForbidRepeats(method, poolQualifiers(each, owner, method));
                }
                return forbids ? owner.simpleName() + "." + method.display() : null;
            }
        }
        return null;
    }

    /** Returns whether a call of a method may forbid the repetition of the enclosing calls. */
    private boolean mayForbidRepeats(MethodModel method, Qualifiers qualifiers) {
        return qualifiers.isDeclaredNotIdempotent()
                || (qualifiers.dependsOnRequest() && Requests.ofAnnotations(method, index) != Idempotency.IDEMPOTENT);
    }

    /** Returns whether calls of a method reach the runtime. A pool or a proxy may guard a method of an interface. */
    private boolean mayBeGuarded(ClassModel owner, MethodModel method) {
        Declarations declarations = new Declarations(owner, index);
        for (PolicyAnnotation each : PolicyAnnotation.values()) {
            if (each.tier() == PolicyAnnotation.Tier.ATTEMPTS
                    && declarations.find(method, each.descriptor()).isPresent()) {
                return true;
            }
        }
        return owner.isInterface()
                || method.annotation(PolicyAnnotation.IDEMPOTENT.descriptor()).isPresent();
    }

    // ---- finding qualifiers

    private Qualifiers plannedQualifiers(MethodPlan method) {
        Applied idempotent = method.applied(PolicyAnnotation.IDEMPOTENT);
        Applied classify = method.applied(PolicyAnnotation.CLASSIFY);
        return new Qualifiers(
                idempotent == null ? null : idempotent.values().written(),
                classify == null ? null : classify.values().written(),
                configured.declaresIdempotency(type, method.method().name()));
    }

    private Qualifiers declaredQualifiers(ClassModel owner, MethodModel method) {
        return new Qualifiers(
                annotation(find(owner, method, PolicyAnnotation.IDEMPOTENT)),
                annotation(find(owner, method, PolicyAnnotation.CLASSIFY)),
                configured.declaresIdempotency(owner, method.name()));
    }

    private Qualifiers poolQualifiers(FieldModel pool, ClassModel poolInterface, MethodModel method) {
        return new Qualifiers(
                findPoolQualifier(pool, poolInterface, method, PolicyAnnotation.IDEMPOTENT),
                findPoolQualifier(pool, poolInterface, method, PolicyAnnotation.CLASSIFY),
                configured.declaresIdempotency(type, pool.name())
                        || configured.declaresIdempotency(poolInterface, method.name()));
    }

    /** Finds a qualifier on the interface's method, the field, the interface or the field's class, in that order. */
    private @Nullable AnnotationModel findPoolQualifier(
            FieldModel pool, ClassModel poolInterface, MethodModel method, PolicyAnnotation qualifier) {
        Declarations.Found found = find(poolInterface, method, qualifier);
        if (found != null && found.on() != null) {
            return found.annotation();
        }
        return pool.annotation(qualifier.descriptor())
                .orElse(annotation(
                        found != null ? found : new Declarations(type, index).onClass(qualifier.descriptor())));
    }

    private Declarations.@Nullable Found find(ClassModel owner, MethodModel method, PolicyAnnotation qualifier) {
        Declarations declarations = new Declarations(owner, index);
        return declarations.find(method, qualifier.descriptor()).orElse(declarations.onClass(qualifier.descriptor()));
    }

    private static @Nullable AnnotationModel annotation(Declarations.@Nullable Found found) {
        return found == null ? null : found.annotation();
    }

    private @Nullable ClassModel interfaceOf(FieldModel pool) {
        return index.find(Type.getType(pool.descriptor()).getInternalName()).orElse(null);
    }

    /** Returns the instance methods that an interface declares or inherits from other interfaces. */
    private List<MethodModel> methods(ClassModel poolInterface) {
        List<MethodModel> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (ClassModel each : withSupertypes(poolInterface)) {
            for (MethodModel method : each.isInterface() ? each.methods() : List.<MethodModel>of()) {
                if (!method.isStatic() && !method.has(Opcodes.ACC_PRIVATE) && seen.add(OwnCalls.key(method))) {
                    found.add(method);
                }
            }
        }
        return found;
    }

    /** Returns a type and its supertypes, without the supertypes from the platform, which have no annotations. */
    private List<ClassModel> withSupertypes(ClassModel of) {
        List<ClassModel> all = new ArrayList<>(List.of(of));
        Set<String> seen = new HashSet<>(Set.of(of.name()));
        for (int i = 0; i < all.size(); i++) {
            for (String each : all.get(i).supertypes()) {
                ClassModel found = seen.add(each) && !RawClassFile.isPlatform(each)
                        ? index.find(each).orElse(null)
                        : null;
                if (found != null) {
                    all.add(found);
                }
            }
        }
        return all;
    }

    private Subject subject(MethodPlan method, AnnotationValues values) {
        return new Subject(type, method.method(), null, values, index);
    }
}
