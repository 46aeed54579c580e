package dev.reknit.weaver.select;

import dev.reknit.Retry;
import dev.reknit.runtime.client.Idempotency;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.model.AnnotationValues;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Declarations;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.QualifierLookup.Qualifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Warns where the annotations do not show whether a call is repeated. A method is <i>undeclared</i> if neither
 * {@code @Idempotent} nor a setting declares its idempotency. A <i>pool</i> is a field with a policy, whose interface
 * methods are forwarded to its members. The <i>qualifiers</i> of a method are its {@code @Idempotent} and
 * {@code @Classify}. These undeclared methods get a warning:
 *
 * <ul>
 *   <li>one with {@code HttpFailures} but without a request that the runtime can read, and a SQL or gRPC call with a
 *       repeating policy ({@link #checkRequest}, and {@link #checkPool} for the methods of a pool);
 *   <li>one with a repeating policy that calls a method which may forbid the repetition ({@link #checkCalls});
 *   <li>an HTTP call with {@code @Resilient} but without a classifier ({@link #checkClassifier}).
 * </ul>
 */
final class UndeclaredIdempotency {
    private static final String PROBE = "Ldev/reknit/Probe;";

    private final ClassPlan plan;
    private final ClassModel type;
    private final ClassIndex index;
    private final Configured configured;
    private final QualifierLookup lookup;
    private final Problems problems = new Problems();

    /** Whether the {@code @Resilient} of the class has been reported. One warning serves all its methods. */
    private boolean hasWarnedOfClass;

    /** Created at the first search. */
    private @Nullable ForbiddingCallees callees;

    private UndeclaredIdempotency(ClassPlan plan, ClassIndex index, Configured configured) {
        this.plan = plan;
        this.type = plan.type();
        this.index = index;
        this.configured = configured;
        this.lookup = new QualifierLookup(type, index, configured);
    }

    /** Returns the warnings for the methods and pools of a class. */
    static List<Problem> warnings(ClassPlan plan, ClassIndex index, Configured configured) {
        UndeclaredIdempotency check = new UndeclaredIdempotency(plan, index, configured);
        for (MethodPlan each : plan.methods()) {
            check.checkRequest(each);
            check.checkCalls(each);
            check.checkClassifier(each);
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
        if (classify == null) {
            return;
        }
        Qualifiers qualifiers = lookup.ofPlan(method);
        if (hasUnreadableRequest(method.method(), qualifiers)) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    subject(method, classify.values()),
                    "has no request among its arguments or in its result, so a search of its code would decide whether"
                            + " a call is repeated; add @Idempotent if executing the request twice is safe, as for a GET,"
                            + " and otherwise @Idempotent(false)");
        } else if (repeatingPolicy(method) != null && qualifiers.isUndeclaredSqlOrGrpc()) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    subject(method, classify.values()),
                    "is repeated even if the server has executed the call and only its reply is missing; add @Idempotent"
                            + " if executing the call twice is safe, as for a query, and otherwise @Idempotent(false)");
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
        if (repeating == null || lookup.ofPlan(method).isDeclared()) {
            return;
        }
        if (callees == null) {
            callees = new ForbiddingCallees(plan, index, lookup);
        }
        String callee = callees.findIn(method.method());
        if (callee != null) {
            problems.warning(
                    WeaveCode.REPEAT_MAY_BE_WITHHELD,
                    subject(method, repeating.values()),
                    "calls " + callee + ", which may not be idempotent; once such a call has started, this"
                            + " method is not repeated; add @Idempotent to either method if executing it twice is"
                            + " safe, or move that call out of this method");
        }
    }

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

    private void checkClassifier(MethodPlan method) {
        Applied retry = method.applied(PolicyAnnotation.RETRY);
        if (retry != null) {
            boolean isOnClass = retry.source() == Applied.Source.CLASS;
            warnIfUnclassified(method.method(), retry.values(), isOnClass, lookup.ofPlan(method));
        }
    }

    /** Checks the abstract methods, which have no plan because a proxy guards them. */
    private void checkHttpInterface() {
        for (MethodModel each : type.methods()) {
            Declarations.Found retry =
                    each.has(Opcodes.ACC_ABSTRACT) ? lookup.find(type, each, PolicyAnnotation.RETRY) : null;
            if (retry != null) {
                boolean isOnClass = retry.on() == null; // on() is the method that has the annotation.
                AnnotationValues values = new AnnotationValues(Retry.class, retry.annotation());
                warnIfUnclassified(each, values, isOnClass, lookup.ofDeclaration(type, each));
            }
        }
    }

    private void warnIfUnclassified(
            MethodModel method, AnnotationValues retry, boolean isOnClass, Qualifiers qualifiers) {
        // A retry has presets if it stands for a part of @Resilient.
        if (retry.written().presets() == null || (isOnClass && hasWarnedOfClass)) {
            return;
        }
        boolean isQualified = qualifiers.isDeclared()
                || qualifiers.hasClassifier()
                || configured.sets("Classify", type, method.name());
        if (!isQualified && HttpCalls.areMadeBy(type, method, index, this::isClassified)) {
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
        if (owner == null) {
            return false;
        }
        MethodModel method = owner.method(call.name(), call.descriptor()).orElse(null);
        return method != null && lookup.ofDeclaration(owner, method).hasClassifier();
    }

    private void checkPool(ClassPlan.FieldPlan pool) {
        ClassModel poolInterface = interfaceOf(pool.field());
        if (poolInterface == null) {
            return;
        }
        List<String> unreadable = new ArrayList<>();
        List<String> sqlOrGrpc = new ArrayList<>();
        for (MethodModel each : methods(poolInterface)) {
            if (each.annotation(PROBE).isEmpty()) {
                Qualifiers qualifiers = lookup.ofPoolMethod(pool.field(), poolInterface, each);
                if (hasUnreadableRequest(each, qualifiers)) {
                    unreadable.add(each.display());
                } else if (qualifiers.isUndeclaredSqlOrGrpc()) {
                    sqlOrGrpc.add(each.display());
                }
            }
        }
        if (!sqlOrGrpc.isEmpty()) {
            problems.warning(
                    WeaveCode.IDEMPOTENCY_UNDECLARED,
                    new Subject(type, null, pool.field(), pool.applied().values(), index),
                    "repeats " + String.join(", ", sqlOrGrpc)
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

    private @Nullable ClassModel interfaceOf(FieldModel pool) {
        return index.find(Type.getType(pool.descriptor()).getInternalName()).orElse(null);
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

    private Subject subject(MethodPlan method, AnnotationValues values) {
        return new Subject(type, method.method(), null, values, index);
    }
}
